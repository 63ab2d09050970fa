/** The diagnostic model. It has no editor types, because the CLI, the editors and the bundlers all render it. */
import type { Span } from "../model/span.ts";
import type { UnorderedMessages } from "../model/unorderedMessages.ts";
import { catalog, type Code, type Severity } from "./catalog.ts";

export type { Severity };

/** A secondary span of a diagnostic, with its label. */
export interface Related {
  readonly message: string;
  readonly span: Span;
  /** Its position, from 1, on the path from the cause to the place where it blocks a rule. Absent if it is not on it. */
  readonly step?: number | undefined;
}

/** Replaces the text of a span. An empty span inserts. */
export interface Edit {
  readonly span: Span;
  readonly newText: string;
}

/** A source change that removes a diagnostic. */
export interface Fix {
  readonly title: string;
  /** The edits do not overlap. */
  readonly edits: readonly Edit[];
  /** Set if the fix declares an assumption that the compiler cannot check. `--fix` skips such fixes. */
  readonly addsAssumption?: true;
  /** Set if the fix only adds or removes a disabling comment, or gives up a partitioning. `--fix` skips such fixes. */
  readonly suppresses?: true;
  /** Set if the plan is then refused for the order of its messages, a verdict that the present refusal hides. */
  readonly revealsOrder?: true;
  /** The component of the plan whose move the fix makes legal. Its refusal hides the verdicts on the later steps. */
  readonly decouples?: Span | undefined;
  /** The class that the fix puts under other rules. It is offered only if the class then has no error. */
  readonly clears?: Span;
  /** Replaces the help of the diagnostic, which has not been tried, if this is its best fix. */
  readonly help?: string;
}

/** An edit of a plan that may remove a refusal. `separate` adds an unpartitioned component. */
export type PlanEdit =
  | { readonly kind: "hold" | "any-order" | "partition"; readonly component: string }
  | { readonly kind: "move"; readonly component: string; readonly moves: readonly string[] }
  | { readonly kind: "separate"; readonly component: string; readonly moves: readonly string[] };

/** An error, warning or hint about a protocol, its plan or its project. */
export interface Diagnostic {
  readonly code: Code;
  readonly severity: Severity;
  /** The headline: at most 100 characters. It quotes identifiers, never truncated code. */
  readonly message: string;
  readonly span: Span;
  /** The text beside the underlined span. The catalog supplies a default. */
  readonly label?: string | undefined;
  /** The position of `span` on the path that `related` continues. See {@link Related.step}. */
  readonly step?: number | undefined;
  /** The reasons why other rules refused the same step. Only `--verbose` and JSON show them. */
  readonly otherRefusals?: readonly Related[] | undefined;
  /** Other relevant spans, such as the code that `span` conflicts with. */
  readonly related: readonly Related[];
  /** The failure scenario, in the protocol's own names. Each element is rendered as one note. May be empty. */
  readonly scenario: readonly string[];
  /** Says what to change. The catalog supplies a default. */
  readonly help: string | undefined;
  /** Untested alternatives to the help. The planner tries them, and adds those that work to the help. */
  readonly planEdits?: readonly PlanEdit[] | undefined;
  /** For a refusal of the order of messages, the entries that the `network` of the whole plan lacks. */
  readonly undeclared?: readonly UnorderedMessages[] | undefined;
  /** The offered fixes, best first. */
  readonly fixes: readonly Fix[];
}

/**
 * Tests whether `--fix` may apply a fix. Only the author can decide to add an assumption or to suppress a diagnostic.
 */
export function isAutomatic({ addsAssumption, suppresses }: Fix): boolean {
  return addsAssumption !== true && suppresses !== true;
}

/** Returns the label of a diagnostic, or the default for its code. */
export function labelOf({ code, label }: Diagnostic): string {
  return label ?? catalog[code].label;
}

/** Begins the label of a place with its number, if it lies on a path: "(2) `log` now holds the same array". */
export function numbered(step: number | undefined, label: string): string {
  return step === undefined ? label : `(${String(step)}) ${label}`;
}

/** Lists the places that a diagnostic shows, with their labels. A path reads from its first step, wherever the error is marked. */
export function placesOf(diagnostic: Diagnostic): readonly (Related & { readonly isMarked: boolean })[] {
  const { span, step, related } = diagnostic;
  const locations = [
    { span, step, message: labelOf(diagnostic), isMarked: true },
    ...related.map((other) => ({ ...other, isMarked: false })),
  ];
  const rank = (location: Related): number => location.step ?? Number.MAX_SAFE_INTEGER;
  if (step !== undefined) locations.sort((first, second) => rank(first) - rank(second));
  return locations.map((location) => ({ ...location, message: numbered(location.step, location.message) }));
}

/** Returns the help of a diagnostic, or the default for its code. */
export function helpOf({ code, help }: Diagnostic): string {
  return help ?? catalog[code].help;
}

export function isError({ severity }: Pick<Diagnostic, "severity">): boolean {
  return severity === "error";
}
