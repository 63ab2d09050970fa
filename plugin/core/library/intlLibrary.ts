/**
 * The rows and models of `Intl`. An instance never changes, so each member is a function of the constructor's arguments
 * and its own.
 *
 * Exact, because the locale and the time zone are fixed:
 *
 *     @On() put(m: { at: number }) { this.last = new Intl.DateTimeFormat("en", { timeZone: "UTC" }).format(m.at); }
 *
 * Opaque, because `format` reads the clock if its argument is undefined:
 *
 *     @On() put(m: { at?: number }) { this.last = new Intl.DateTimeFormat("en", { timeZone: "UTC" }).format(m.at); }
 */
import { INTL_CLASSES } from "../../../decorators/constants.ts";
import { anything, is, primitive, takes } from "./operands.ts";
import { english, pure, rows, unless, type NamedRows } from "./pureRows.ts";
import { ITERATOR_KEY, type CallResult, type CallTest, type PureRow } from "./row.ts";

const constructs = (name: string): PureRow =>
  pure({ instance: `Intl.${name}` }, undefined, { local: unless(takes(anything, english)) });

/** `format` is bound to its instance, so another receiver would not describe the call. */
function methods(
  owner: string,
  names: string,
  result: CallResult | readonly CallResult[],
  total?: CallTest,
): NamedRows {
  return rows(`Intl.${owner}.prototype.`, names, pure(result, total, { applies: takes(is(`Intl.${owner}`)) }));
}

const instant = is("number", "Date");

/** Without an instant, these methods read the clock. */
function dateMethods(names: string, result: CallResult): NamedRows {
  const applies = takes(is("Intl.DateTimeFormat"), instant);
  return rows("Intl.DateTimeFormat.prototype.", names, pure(result, undefined, { applies, isUniversal: true }));
}

export const INTL_ROWS: NamedRows = [
  ...rows("", "Intl", { class: "namespace" }),
  ...rows("Intl.", INTL_CLASSES.join(" "), { class: "namespace" }),
  ...INTL_CLASSES.flatMap((name) =>
    rows("new Intl.", name, name === "DateTimeFormat" ? { class: "model" } : constructs(name)),
  ),
  ...rows("$", "dateFormat", constructs("DateTimeFormat")),
  ...dateMethods("format formatRange", "string"),
  ...dateMethods("formatToParts", "parts"),
  ...methods("NumberFormat", "format", "string", takes(anything, primitive)),
  ...methods("NumberFormat", "formatToParts", "parts"),
  ...methods("ListFormat", "format", "string"),
  ...methods("RelativeTimeFormat", "format", "string"),
  ...methods("PluralRules", "select", "string"),
  ...methods("DisplayNames", "of", ["string", "undefined"]),
  ...methods("Segmenter", "segment", { instance: "Intl.Segments" }, takes(anything, primitive)),
  ...methods("Segments", ITERATOR_KEY, "segments", takes(anything)),
  ...rows("Intl.Collator.prototype.", "compare", { class: "model", getter: true }),
  ...rows("$", "collate", pure("number", takes(anything, is("Intl.Collator"), primitive, primitive))),
];

export const INTL_HELPERS: string = `
declare function $dateFormat(locale: unknown, options: unknown): unknown;
declare function $collate(collator: unknown, a: unknown, b: unknown): number;
`;

/** Methods for the object literal of `models.ts`. */
export const INTL_MODELS: string = `
  "new Intl.DateTimeFormat"(locale: unknown, options: { timeZone?: unknown } | undefined) {
    if (typeof options?.timeZone !== "string")
      $refuse("an \`Intl.DateTimeFormat\` that may use the machine's time zone", "pass the option \`timeZone\`", options);
    return $dateFormat(locale, options);
  },
  "Intl.Collator.prototype.compare"(this: unknown) {
    return (a: unknown, b: unknown) => $collate(this, a, b);
  },`;
