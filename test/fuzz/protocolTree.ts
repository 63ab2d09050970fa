/**
 * A protocol as plain data, which the fuzzer generates, prints and shrinks.
 *
 * Terms and statements are TypeScript with holes: `#0`, `#1`, … stand for `args`, and `{{0}}`, `{{1}}`, … for `blocks`.
 * The generator can therefore express any idiom in one line. The shrinker need not understand the code, because the
 * type checker rejects invalid candidates.
 */
export type Type = "string" | "number" | "boolean" | "strings";

export interface Term {
  readonly type: Type;
  readonly code: string;
  readonly args?: readonly Term[];
}

export interface Statement {
  readonly code: string;
  readonly args?: readonly Term[];
  readonly blocks?: readonly (readonly Statement[])[];
}

export interface Column {
  readonly name: string;
  readonly type: Type;
}

export interface Field {
  readonly name: string;
  /** The text between the name and the semicolon: `= new Map<string, number>()`, `: string = ""`. */
  readonly code: string;
  readonly readonly: boolean;
  readonly durable: boolean;
}

/** A `@Determines` assumption: messages that agree on `from` also agree on `to`. */
export interface Assumption {
  readonly from: string;
  readonly to: string;
}

export type Trigger =
  | {
      readonly kind: "message";
      readonly columns: readonly Column[];
      readonly senders: readonly string[];
      readonly assumption?: Assumption | undefined;
      readonly fifo?: boolean | undefined;
    }
  | { readonly kind: "every" | "start" | "recover" }
  /** A one-shot timer, with its key. */
  | { readonly kind: "after"; readonly timer: string; readonly key: Column };

export interface Handler {
  readonly name: string;
  readonly trigger: Trigger;
  readonly body: readonly Statement[];
}

/** A private method. */
export interface Helper {
  readonly name: string;
  readonly parameters: readonly Column[];
  readonly returns: Type | "void";
  readonly body: readonly Statement[];
}

export interface Role {
  readonly name: string;
  readonly nodes: number;
  readonly fields: readonly Field[];
  readonly handlers: readonly Handler[];
  readonly helpers: readonly Helper[];
}

/** A reply, and the client's reaction to it. */
export interface Answer {
  readonly name: string;
  readonly columns: readonly Column[];
  readonly then: readonly Statement[];
  /** The reply completes the operation that it names. */
  readonly completes: boolean;
}

export interface ProtocolTree {
  readonly roles: readonly Role[];
  readonly answers: readonly Answer[];
  /** The requests that a client cycles through, one per operation. */
  readonly requests: readonly (readonly Statement[])[];
  readonly simulation: Simulation;
}

/** The size of simulated runs. */
export interface Simulation {
  readonly clients: number;
  /** The number of operations per client. */
  readonly operations: number;
  readonly faults: boolean;
}
