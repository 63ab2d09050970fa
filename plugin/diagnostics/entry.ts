import type { Example } from "./examples/example.ts";
import type { Severity } from "./diagnostic.ts";
import type { Scenario } from "./scenario.ts";

export type Group = "language" | "decoupling" | "partitioning" | "plan";

/** Everything about one kind of diagnostic. Declared once; documentation pages and every door read it from here. */
export interface DiagnosticEntry {
  /** Kebab case, stable, for people: `state-without-key`. */
  readonly name: string;
  readonly severity: Severity;
  readonly group: Group;
  /** One line: what the diagnostic says. */
  readonly title: string;
  /** Why it is so: what would go wrong. Markdown, a paragraph or two. */
  readonly explanation: string;
  /** What to do. Markdown. */
  readonly help: string;
  /** What may happen, written by hand: where it takes no rewrite to go wrong, or no run of the refused one can be recorded. */
  readonly scenario?: Scenario;
  /** Why no run of the refused rewrite shows that it is wrong, where none does. Markdown. */
  readonly notShown?: string;
  /** A small protocol that gets the diagnostic, and one that does not. */
  readonly example: Example;
}
