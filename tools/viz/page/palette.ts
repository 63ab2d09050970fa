/** Colours, for light pages and for dark ones. Text has a contrast of at least 4.5 on what it stands on, in both. */

export type Colour =
  | "page"
  | "panel"
  | "card"
  | "region"
  | "ink"
  | "dim"
  | "line"
  | "edge"
  | "accent"
  | "wrong"
  | "wrong-tint"
  | "changed"
  | RuleColour;

/** One for each rule that lets code move. Partitioning has none: it shows as a stack of cards. */
export type RuleColour = "independent" | "functional" | "monotonic" | "machine" | "asymmetric";

export type Palette = { readonly [C in Colour]: string };

export const LIGHT: Palette = {
  page: "#f6f7f9",
  panel: "#ffffff",
  card: "#ffffff",
  region: "#eaedf2",
  ink: "#1b2430",
  dim: "#5a6675",
  line: "#d5dae2",
  edge: "#7a8797",
  accent: "#1d4ed8",
  wrong: "#b42318",
  "wrong-tint": "#fdf1ef",
  changed: "#fff3c4",
  independent: "#2563c9",
  functional: "#0d7a70",
  monotonic: "#4b7a12",
  machine: "#ad5700",
  asymmetric: "#a6329b",
};

export const DARK: Palette = {
  page: "#12161c",
  panel: "#1a2028",
  card: "#222a34",
  region: "#191f27",
  ink: "#e4e9f0",
  dim: "#9ba8b8",
  line: "#36414f",
  edge: "#77869a",
  accent: "#8ab4ff",
  wrong: "#ff9488",
  "wrong-tint": "#33201f",
  changed: "#4a3f14",
  independent: "#7eaeff",
  functional: "#4fcdbd",
  monotonic: "#a5d25a",
  machine: "#f5ae58",
  asymmetric: "#ea94df",
};

const RULES: { readonly [rule: string]: RuleColour } = {
  "mutually independent decoupling": "independent",
  "functional decoupling": "functional",
  "monotonic decoupling": "monotonic",
  "state machine decoupling": "machine",
  "asymmetric decoupling": "asymmetric",
};

/** What marks the work of a rule: the name of a colour, and of a class; `plain` for what no rule has moved. */
export type Mark = RuleColour | "plain";

export function markOf(rule: string | null): Mark {
  return (rule === null ? undefined : RULES[rule]) ?? "plain";
}

/** As custom properties: `--ink: #1b2430; ...` */
export function properties(palette: Palette): string {
  return Object.entries(palette)
    .map(([name, value]) => `--${name}:${value}`)
    .join(";");
}

/** Style rules with the colours filled in, for viewers that know no custom properties. */
export function filledIn(css: string, palette: Palette): string {
  return css.replace(/var\(--([a-z-]+)\)/g, (whole, name: string) =>
    name in palette ? palette[name as Colour] : whole,
  );
}
