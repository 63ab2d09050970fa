/**
 * A predictor is the part of a handler that leads to its pure calls, with helpers inlined and tests of the state
 * omitted. It is a guess: no proof relies on it, because the runtime compares the operands.
 */
import type { Span } from "./span.ts";

/** Source text, in which a number stands for the name of the line with that index. */
export type Text = readonly (string | number)[];

/** A top-level declaration, as generated code reaches it. */
export interface TopLevelName {
  readonly name: string;
  /** A path relative to the project root, or a module of Node such as `node:crypto`. */
  readonly file: string;
  /** The export that is the declaration or, if `isExported` is false, by which the loader finds its module. */
  readonly exportName: string;
  readonly isExported: boolean;
}

export interface Line {
  /** `node` is `this`, `input` is a parameter of the handler, and `parameter` is one of a callback. */
  readonly kind: "node" | "input" | "parameter" | "import" | "const" | "if" | "for";
  /** The preferred name of the variable that the line declares. */
  readonly name: string;
  /** The value of a constant, or the text in the parentheses of `if` and `for`. */
  readonly text: Text;
  /** The index of the enclosing `if` or `for`. */
  readonly within?: number | undefined;
  readonly imported?: TopLevelName;
  /** The pure functions that the line calls on operands from the message. */
  readonly calls?: readonly string[];
}

/** A top-level constant that `pure` or `injective` initialises. */
export interface PureDeclaration extends TopLevelName {
  /** The top-level values that it reads, on which two processes must agree. */
  readonly captures: readonly TopLevelName[];
  /** A place that shows why its result may differ between processes even so. */
  readonly unstableAt?: Span;
}

/** The top-level values that a pure function reads, as far as the processes of a node may disagree on them. */
export interface PureInputs {
  readonly name: string;
  /** The declarations of constants that come from unknown code, and that the processes therefore compare. */
  readonly compared: readonly Span[];
  /** The origin of a value that is drawn, or that the processes cannot compare. */
  readonly differsAt?: Span;
}

export interface Predictions {
  /** The pure functions that the role's message handlers reach, whether or not their operands can be predicted. */
  readonly functions: readonly PureDeclaration[];
  readonly predictors: readonly { readonly message: string; readonly lines: readonly Line[] }[];
}

/** Lists the indexes of the lines that the calls of some functions need, in order. */
export function linesFor(lines: readonly Line[], functions: readonly string[]): readonly number[] {
  const needed = new Set(lines.flatMap(({ calls = [] }, i) => (calls.some((one) => functions.includes(one)) ? i : [])));
  for (const index of needed) {
    const { text = [], within } = lines[index] ?? {};
    for (const piece of [...text, within]) if (typeof piece === "number") needed.add(piece);
  }
  return [...needed].sort((a, b) => a - b);
}

/** Lists the functions of which a call can be predicted, for one message or for any. */
export function predictedFunctions(predictions: Predictions | undefined, only?: string): readonly string[] {
  const predictors = predictions?.predictors.filter(({ message }) => message === (only ?? message)) ?? [];
  return [...new Set(predictors.flatMap(({ lines }) => lines.flatMap(({ calls = [] }) => calls)))];
}
