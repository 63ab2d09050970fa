/**
 * The intermediate representation: three-address code in structured regions. `frontend/desugar` translates every
 * supported construct into it exactly once, and everything else into an `opaque` instruction.
 *
 * The statement `this.total = m.n + 1` becomes these instructions, in the notation of `print.ts`:
 *
 *     %0 = get this
 *     %1 = const "total"
 *     %2 = get m
 *     %3 = const "n"
 *     %4 = load %2[%3]
 *     %5 = const 1
 *     %6 = binary %4 + %5
 *     store %0[%1] %6
 *
 * An instruction has the semantics of the strict-mode JavaScript in its comment. Any instruction may throw, to the
 * nearest `try` or out of the activation, unless the analysis proves otherwise.
 */
import type { ModuleMember } from "../../model/operator.ts";
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";

/**
 * A temporary of one function. It is assigned once, and is visible to the rest of its region and the regions inside.
 */
export type Temp = number;

/** A `block`, `loop` or `each`, or the body of a function. Labels are unique within a function. */
export type Label = number;

/** A source variable, `this`, or a variable that desugaring introduces. Slots are compared by identity. */
export interface Slot {
  readonly name: string;
  /** False for `const`, for imports, and for functions, classes and enumerations. */
  readonly mutable: boolean;
  /**
   * Set for a variable at the top of a module or namespace, which has one binding in the whole program. The value is
   * the qualified name of its declaration.
   */
  readonly global?: string;
  /** Set together with `global`. Terms denote the variable by it. */
  readonly declaration?: ModuleMember;
  /**
   * Set for a variable that a namespace exports. It is a property of an object, and can change even if it is `const`.
   */
  readonly isProperty?: true;
  /** Tests whether the declared type admits no object. Only diagnostics about unanalysed code rely on it. */
  readonly isPrimitive?: () => boolean;
}

export type Constant = string | number | bigint | boolean | null | undefined;

/** `string` is the conversion of a template's hole, and `numeric` is the conversion that `++` and `--` apply. */
export type UnaryOperator = "!" | "-" | "+" | "~" | "typeof" | "string" | "numeric" | "++" | "--";

export type BinaryOperator =
  | ("+" | "-" | "*" | "/" | "%" | "**" | "&" | "|" | "^" | "<<" | ">>" | ">>>")
  | ("===" | "!==" | "==" | "!=" | "<" | ">" | "<=" | ">=" | "instanceof");

/** A sequence of instructions. If control reaches its end, its value is `result`, or undefined without one. */
export interface Block {
  readonly body: readonly Instruction[];
  readonly result?: Temp;
}

/** The arguments of a call: a list of values, or one fresh array that holds them if the source has a spread. */
export type Arguments = readonly Temp[] | { readonly spread: Temp };

/**
 * `span` is the whole expression or statement that the instruction implements. With `consumes`, it is instead an
 * expression whose value the instruction tests, converts or iterates, so the result is not the value of that
 * expression.
 */
export type Instruction = { readonly span: Span; readonly consumes?: true } & (Computation | Memory | Call | Control);

type Computation =
  | { readonly op: "const"; readonly to: Temp; readonly value: Constant }
  /** `++` and `--` only compute the neighbour of a numeric value. */
  | { readonly op: "unary"; readonly to: Temp; readonly operator: UnaryOperator; readonly operand: Temp }
  | {
      readonly op: "binary";
      readonly to: Temp;
      readonly operator: BinaryOperator;
      readonly left: Temp;
      readonly right: Temp;
    }
  /** Concatenates cooked `texts` and `holes`, which are results of the `string` operator. */
  | { readonly op: "template"; readonly to: Temp; readonly texts: readonly string[]; readonly holes: readonly Temp[] }
  /** Creates a new, uninitialised binding. Closures that were created earlier keep the old one. */
  | { readonly op: "declare"; readonly slot: Slot }
  /** Throws if the binding is uninitialised. */
  | { readonly op: "get"; readonly to: Temp; readonly slot: Slot }
  /** Throws if the binding is uninitialised, unless `initializes` is set. */
  | { readonly op: "set"; readonly slot: Slot; readonly value: Temp; readonly initializes?: true }
  /**
   * A value from outside the program, by its name in the library table: a global (`Math`), an export of a package
   * (`riven#peers`, `node:crypto#createHash`), a whole package (`riven#`), or a helper of the models (`$list`). A
   * property of a package appends its name, and a property of anything else appends a dot and its name.
   */
  | { readonly op: "library"; readonly to: Temp; readonly name: string }
  /** Captures the current bindings. The function is desugared on demand, once. */
  | { readonly op: "closure"; readonly to: Temp; readonly code: () => IrFunction };

type Memory =
  /** `{}` or `[]`. A record's prototype defaults to `Object.prototype`. */
  | { readonly op: "alloc"; readonly to: Temp; readonly kind: "record" | "array"; readonly prototype?: Temp }
  | { readonly op: "regexp"; readonly to: Temp; readonly pattern: string; readonly flags: string }
  /**
   * `object[key]`. If it finds a getter, `this` is `receiver`, which defaults to `object`.
   * `isPath` marks a member of the library that the code spells out, such as `Date.now`.
   */
  | {
      readonly op: "load";
      readonly to: Temp;
      readonly object: Temp;
      readonly key: Temp;
      readonly receiver?: Temp;
      readonly isPath?: true;
    }
  /**
   * `object[key] = value`. The hint has no effect on execution. `update` marks `++`, `--`, `+=` and `-=` whose result
   * is unused, and `default` marks `??=`.
   */
  | {
      readonly op: "store";
      readonly object: Temp;
      readonly key: Temp;
      readonly value: Temp;
      readonly hint?: "update" | "default";
    }
  /**
   * Creates an own property without running setters. The methods and accessors of a class are `hidden`: not enumerable.
   */
  | { readonly op: "define"; readonly object: Temp; readonly key: Temp; readonly value: Temp; readonly hidden?: true }
  /** Defines both halves of an accessor property at once. */
  | {
      readonly op: "accessor";
      readonly object: Temp;
      readonly key: Temp;
      readonly getter?: Temp;
      readonly setter?: Temp;
      readonly hidden?: true;
    }
  /** Appends to an array that an `alloc` of the same expression has created. */
  | { readonly op: "append"; readonly array: Temp; readonly value: Temp }
  /** Defines the own enumerable properties of `source` on `object`, except those under the keys `except`. */
  | { readonly op: "spread"; readonly object: Temp; readonly source: Temp; readonly except: readonly Temp[] }
  | { readonly op: "delete"; readonly to: Temp; readonly object: Temp; readonly key: Temp }
  /** `key in object` */
  | { readonly op: "has"; readonly to: Temp; readonly object: Temp; readonly key: Temp }
  /**
   * Turns a closure into a class: sets its `prototype` property, the `constructor` property of that object and, with a
   * `base`, the prototypes of both.
   */
  | { readonly op: "class"; readonly constructs: Temp; readonly prototype: Temp; readonly base?: Temp };

/** Separates the name of a private member from the position of its class, in its key. */
export const PRIVATE_MEMBER = "\ud800";

/** Tests for the key of a `#` field that has no name at run time. The key `#` only marks a class with such methods. */
export function isUnnamedField(key: string): boolean {
  return key.indexOf(PRIVATE_MEMBER) > "#".length;
}

/**
 * Ends the key of a private member whose class may be evaluated several times. Each evaluation has its own member, but
 * all share the key.
 */
export const REPEATED_CLASS = "\ud801";

/** Starts the key of a class's method that is named by a well-known symbol, such as `Symbol.iterator`. */
export const WELL_KNOWN = "\ud802";

type Call =
  /** `this` is `receiver`, or undefined without one. */
  | {
      readonly op: "call";
      readonly to: Temp;
      readonly callee: Temp;
      readonly receiver?: Temp;
      readonly args: Arguments;
      /** The only use of the result is an `await` that follows at once. */
      readonly awaited?: true;
      /** Tests whether the declared result may hold a function. Only diagnostics about unanalysed code rely on it. */
      readonly returnsCode?: () => boolean;
    }
  /** Suspends an `async` function. */
  | { readonly op: "await"; readonly to: Temp; readonly value: Temp }
  /** Suspends a generator. A loop resumes it without a value. */
  | { readonly op: "yield"; readonly value: Temp }
  /** `Reflect.construct(callee, args, target ?? callee)`. `super(...)` passes its `new.target`. */
  | {
      readonly op: "construct";
      readonly returnsCode?: () => boolean;
      readonly to: Temp;
      readonly callee: Temp;
      readonly args: Arguments;
      readonly target?: Temp;
    }
  /**
   * A construct without a translation. It may do anything with `values` and with the variables that it `mentions`,
   * including assigning them. `why` is a noun phrase for diagnostics, such as "a dynamic import".
   */
  | {
      readonly op: "opaque";
      readonly to: Temp;
      readonly why: Reason;
      readonly values: readonly Temp[];
      readonly mentions: readonly Slot[];
      /** The members of the library that the construct names. @defaultValue none */
      readonly libraries?: readonly string[];
    };

type Control =
  /** A `br` to the label ends the block, with the value of the `br`. */
  | { readonly op: "block"; readonly to: Temp; readonly label: Label; readonly region: Block }
  /**
   * Runs `then` if `test` is truthy. `span` is that of the condition. `ofLoop` marks the condition of a `while`, `do`
   * or `for`, whose `then` is empty and whose `otherwise` leaves the loop.
   */
  | {
      readonly op: "if";
      readonly to: Temp;
      readonly test: Temp;
      readonly then: Block;
      readonly otherwise: Block;
      readonly ofLoop?: true;
    }
  /**
   * Repeats its region until a `br` leaves it. A `br` to its own label starts the next iteration. `terminates` is set
   * if the loop provably counts to a bound.
   */
  | { readonly op: "loop"; readonly label: Label; readonly region: Block; readonly terminates: boolean }
  /**
   * `for (item of iterable)`. `span` is that of the iterated expression. A `br` to the label starts the next iteration.
   */
  | {
      readonly op: "each";
      readonly label: Label;
      readonly iterable: Temp;
      readonly item: Temp;
      readonly region: Block;
    }
  /** Leaves the regions up to the label. `span` is that of the `return`, `break` or `continue`. */
  | { readonly op: "br"; readonly label: Label; readonly value?: Temp }
  /** Runs `handler` if `region` throws, with the exception in `caught`. `finally` is desugared. */
  | { readonly op: "try"; readonly region: Block; readonly caught: Temp; readonly handler: Block }
  | { readonly op: "throw"; readonly value: Temp }
  /**
   * Delimits a source statement, which is the unit of slicing. It is not a scope: its temporaries stay visible. `uses`
   * lists the local variables that occur anywhere in the statement and are declared outside it. `yields` marks an
   * operand, whose value is used outside.
   */
  | {
      readonly op: "statement";
      readonly body: readonly Instruction[];
      readonly uses: readonly Slot[];
      readonly yields?: true;
    };

/**
 * A function. A call copies the captured bindings, declares and initialises the slots below, and runs `region`. A `br`
 * to `label` returns. Defaults and patterns of parameters are instructions in the region.
 */
export interface IrFunction {
  /** For diagnostics. */
  readonly name: string;
  readonly span: Span;
  /** A `base` constructor receives a new object as `this`. A `derived` one initialises `self` from `super(...)`. */
  readonly kind: "arrow" | "function" | "method" | "base" | "derived";
  readonly isAsync?: true;
  readonly isGenerator?: true;
  /** `this`. An arrow function captures it instead. */
  readonly self?: Slot;
  /** `new.target`, in a constructor. */
  readonly target?: Slot;
  /** Excludes TypeScript's `this` parameter. */
  readonly parameters: readonly Slot[];
  /** Receives the remaining arguments as a fresh array. */
  readonly rest?: Slot;
  readonly label: Label;
  readonly region: Block;
  /** The variables, global ones included, that occur anywhere in the function and are declared outside it. */
  readonly mentions: readonly Slot[];
}

/** A whole program. */
export interface IrProgram {
  /** The top-level code of each module, in the order of evaluation. Global slots need no `declare`. */
  readonly modules: readonly IrFunction[];
  /** Returns the model of a library member whose row has the class `model`. */
  readonly model: (name: string) => IrFunction;
}

/** The name in the library of any variable of the environment. */
export const ENVIRONMENT = "process.env";

/** The `file` of the spans in models. */
export const LIBRARY_FILE = "<library>";
