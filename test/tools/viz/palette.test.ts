/** Checks the WCAG 2.2 contrast ratios: 4.5 for text and 3 for meaningful graphics. */
import { DARK, LIGHT, type Colour, type Palette } from "../../../tools/viz/page/palette.ts";

const GROUNDS: readonly Colour[] = ["page", "panel", "card", "region"];
const TEXT: readonly Colour[] = ["ink", "dim", "accent"];
const SIGNS: readonly Colour[] = ["edge", "independent", "functional", "monotonic", "machine", "asymmetric", "wrong"];

test.each([
  ["light", LIGHT],
  ["dark", DARK],
])("%s: every colour has enough contrast with its background", (_, palette) => {
  const weak = GROUNDS.flatMap((ground) =>
    [...TEXT.map((colour) => [colour, 4.5] as const), ...SIGNS.map((colour) => [colour, 3] as const)]
      .filter(([colour, least]) => contrast(palette, colour, ground) < least)
      .map(([colour]) => `${colour} on ${ground}: ${contrast(palette, colour, ground).toFixed(2)}`),
  );
  expect(weak).toEqual([]);
});

function contrast(palette: Palette, a: Colour, b: Colour): number {
  const [darker = 0, lighter = 0] = [luminance(palette[a]), luminance(palette[b])].sort((x, y) => x - y);
  return (lighter + 0.05) / (darker + 0.05);
}

function luminance(colour: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) => {
    const part = parseInt(colour.slice(at, at + 2), 16) / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
