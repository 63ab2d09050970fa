/** The state of a partial evaluation: the values that are known so far, and the lines that compute them. */
import type { ts } from "ts-morph";
import type { Line, Text } from "../../model/predictor.ts";
import type { Callee, CallGraph } from "./callGraph.ts";

/** Undefined stands for a value that the front cannot compute. */
export type Value =
  /** `isPath` is true for a name or a chain of properties, which may be repeated and needs no parentheses. */
  | { readonly kind: "known"; readonly text: Text; readonly isPath: boolean }
  /** An object with unknown parts. `rest` supplies the properties that are not listed. */
  | { readonly kind: "record"; readonly fields: Map<string, Value>; readonly rest?: Value }
  | { readonly kind: "closure"; readonly callee: Callee; readonly self: Value }
  | { readonly kind: "pure"; readonly name: string; readonly text: Text }
  | undefined;

export interface Surroundings {
  readonly graph: CallGraph;
  readonly root: string;
  /** Tests for a field or a variable whose value may differ from the initial one. */
  readonly isState: (declaration: ts.Declaration) => boolean;
  /** Finds the properties that lead from the node to a constant helper of the class that declares a method. */
  readonly pathToOwner: (method: Callee) => readonly string[] | undefined;
  /** Executes a function's body, and returns its result. */
  readonly inline: (run: PartialRun, callee: Callee, self: Value, operands: readonly Value[]) => Value;
}

export class PartialRun {
  readonly lines: Line[] = [];
  /** The index of the enclosing `if` or `for`. */
  within: number | undefined;
  /** The locals, and the fields that a test has found equal to a known value. No function is active twice. */
  variables = new Map<ts.Node, Value>();
  readonly frames: { readonly callee: Callee; readonly self: Value; readonly results: Value[] }[] = [];
  /** The latest value of each expression. */
  readonly evaluated = new Map<ts.Node, Value>();
  inlined = 0;
  readonly node: Value;
  readonly #fromMessage = new Set<string | number>();
  readonly #byContent = new Map<string, number>();

  constructor(readonly surroundings: Surroundings) {
    this.node = path(this.add({ kind: "node", name: "this", text: [] }));
  }

  /** Appends a line, unless an equal constant or import is in scope, and returns its index. */
  add(line: Line): number {
    const content = JSON.stringify([line.kind, line.text, line.imported]);
    const equal = this.#byContent.get(content);
    if (equal !== undefined && this.#isInScope(equal)) return equal;
    const index = this.lines.push(line.text.length === 0 ? line : { ...line, within: this.within }) - 1;
    if (line.kind === "const" || line.kind === "import") this.#byContent.set(content, index);
    if (line.kind === "input" || this.usesMessage(line.text)) this.#fromMessage.add(index);
    if (line.kind === "if" || line.kind === "for") this.within = index;
    return index;
  }

  usesMessage(text: Text): boolean {
    return text.some((piece) => this.#fromMessage.has(piece));
  }

  /** Gives a name to a value, unless it is as short as `m.id`. */
  named(name: string, value: Value): Value {
    if (value?.kind !== "known" || (value.isPath && value.text.length <= 2)) return value;
    return path(this.add({ kind: "const", name, text: value.text }));
  }

  /** Forgets a value that needs a constant of a block that has ended. */
  visible(value: Value): Value {
    const isHidden =
      value?.kind === "known" && value.text.some((one) => typeof one === "number" && !this.#isInScope(one));
    return isHidden ? undefined : value;
  }

  #isInScope(index: number): boolean {
    const line = this.lines[index];
    const block = line?.kind === "for" ? index : line?.within;
    let open = this.within;
    while (open !== undefined && open !== block) open = this.lines[open]?.within;
    return open === block;
  }

  /** Restricts the lines that follow to the messages that meet a condition, if it is known. */
  guard(condition: Value): void {
    if (condition?.kind === "known") this.add({ kind: "if", name: "", text: condition.text });
  }

  /** Opens a loop whose header is known, and returns its variable. */
  loop(name: string, header: (variable: Value) => Value): Value {
    const text = header(path(this.lines.length));
    return text?.kind === "known" ? path(this.add({ kind: "for", name, text: text.text })) : undefined;
  }

  /**
   * Runs alternatives from the same start, and keeps what those that complete agree on.
   *
   * @param branches Each returns false if it always leaves, as by `return`.
   */
  fork(...branches: readonly (() => boolean)[]): boolean {
    const { within, variables } = this;
    const [first, ...others] = branches.flatMap((branch) => {
      [this.within, this.variables] = [within, new Map(variables)];
      return branch() ? [{ within: this.within, variables: this.variables }] : [];
    });
    const isAgreed = ([name, value]: [ts.Node, Value]): boolean =>
      others.every((one) => one.variables.get(name) === value);
    this.within = first !== undefined && others.length === 0 ? first.within : within;
    this.variables = new Map([...(first?.variables ?? variables)].filter(isAgreed));
    return first !== undefined;
  }

  /** Runs code that may also be skipped. */
  perhaps(code: () => unknown): void {
    const run = (): boolean => {
      code();
      return true;
    };
    this.fork(run, () => true);
  }
}

export function path(...text: Text): Value {
  return { kind: "known", text, isPath: true };
}

/** Concatenates text and values. The result is known if all of those are. */
export function join(...parts: readonly (string | Value)[]): Value {
  const text: (string | number)[] = [];
  for (const part of parts) {
    if (typeof part === "string") text.push(part);
    else if (part?.kind === "known") text.push(...part.text);
    else return undefined;
  }
  return { kind: "known", text, isPath: false };
}

export function separated(values: readonly Value[], separator = ", "): Value {
  return join(...values.flatMap((value, i) => (i === 0 ? [value] : [separator, value])));
}

export function parenthesized(value: Value): Value {
  return value?.kind === "known" && !value.isPath ? join("(", value, ")") : value;
}

export function propertyOf(object: Value, name: string, dot = "."): Value {
  if (object?.kind === "record")
    return object.fields.has(name) ? object.fields.get(name) : propertyOf(object.rest, name);
  if (object?.kind !== "known" || /^#[\w$]+$/.test(name)) return undefined;
  const access = /^[a-z_$][\w$]*$/i.test(name) ? dot + name : `[${/^\d$/.test(name) ? name : JSON.stringify(name)}]`;
  return { ...object, text: [...object.text, access] };
}
