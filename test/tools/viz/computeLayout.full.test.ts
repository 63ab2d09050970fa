import { computeLayout } from "../../../tools/viz/layout/computeLayout.ts";
import type { Box, Layout } from "../../../tools/viz/layout/layout.ts";
import type { Picture } from "../../../tools/viz/picture/picture.ts";
import { pictureOf } from "./pictureOf.ts";

let picture: Picture;
beforeAll(() => {
  picture = pictureOf("rset/partial");
});

test("gives a coordinator its own card and routes replicated messages through it", () => {
  const provided = picture.cards.filter((card) => card.provided).map(({ id }) => id);
  expect(provided).toEqual(["Replica.coordinator"]);
  const through = picture.messages.filter(({ from }) => from === "Replica.coordinator");
  expect(through.length).toBeGreaterThan(0);
  for (const { name, to } of through) {
    expect(to).toBe("Replica.main");
    expect(picture.messages).toContainEqual(
      expect.objectContaining({ name, to: "Replica.coordinator", when: "after" }),
    );
  }
});

test.each(["before", "after"] as const)(
  "%s: places cards and labels within bounds and without overlap",
  async (view) => {
    const layout = (await computeLayout(picture))[view];
    const boxes = boxesOf(layout);
    expect(boxes.length).toBeGreaterThan(2);
    const overlapping = boxes.flatMap(([name, box], index) =>
      boxes.slice(index + 1).flatMap(([other, second]) => (overlap(box, second) ? [`${name} and ${other}`] : [])),
    );
    expect(overlapping).toEqual([]);
    const outside = boxes.filter(
      ([, { x, y, width, height }]) => x < 0 || y < 0 || x + width > layout.width || y + height > layout.height,
    );
    expect(outside).toEqual([]);
  },
);

function boxesOf({ cards, lines }: Layout): readonly (readonly [string, Box])[] {
  return [...Object.entries(cards), ...lines.map(({ ends, label }) => [ends.join(" - "), label] as const)];
}

function overlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}
