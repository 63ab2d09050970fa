/** The light and dark colour schemes. Text has a contrast ratio of at least 4.5 in both. */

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

/** Each decoupling rule has a colour. Partitioning has none, because it appears as a stack of cards. */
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
  "hand-off decoupling": "functional",
  "computing ahead": "functional",
  "monotonic decoupling": "monotonic",
  // Both rules forward without waiting, and park messages.
  "hand-over decoupling": "monotonic",
  "state machine decoupling": "machine",
  "stage decoupling": "machine",
  "asymmetric decoupling": "asymmetric",
};

/** The colour name and CSS class of a rule, or `plain` for code that no rule moved. */
export type Mark = RuleColour | "plain";

export function markOf(rule: string | null): Mark {
  return (rule === null ? undefined : RULES[rule]) ?? "plain";
}

/** Prints a palette as CSS custom properties, such as `--ink:#1b2430`. */
export function properties(palette: Palette): string {
  return Object.entries(palette)
    .map(([name, value]) => `--${name}:${value}`)
    .join(";");
}

/** Substitutes colours into a style sheet, for viewers that do not support custom properties. */
export function filledIn(css: string, palette: Palette): string {
  return css.replace(/var\(--([a-z-]+)\)/g, (whole, name: string) =>
    name in palette ? palette[name as Colour] : whole,
  );
}
