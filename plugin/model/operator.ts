/**
 * The operators of pure terms. In
 *
 *     @On() put(m: { user: string; n: number }) { this.rows.set(`${m.user.trim()}/${hash(m.n % 4)}`, m.n); }
 *
 * the key applies a template to two terms: the library method `.trim`, and the module function `hash` of the
 * operator `%`.
 *
 * An operator without parameters is a string literal, so `term.op === "?:"` tests for it, and a misspelling does not
 * compile. Any other is an object with a `kind`. Compare two unknown operators with {@link sameOperator}.
 */
export type Operator = SimpleOperator | ParameterisedOperator;

export type SimpleOperator =
  | JavaScriptOperator
  | SizeProperty
  | KnownMethod
  | KnownFunction
  | CollectionOperator
  | InterpreterOperator
  | OutcomeOperator;

export type ParameterisedOperator = SyntaxOperator | OtherLibraryCall | ModuleOperator | Identity | AnalysisOperator;

/** Binary operators by increasing precedence. */
export const PRECEDENCE = [
  ["??"],
  ["||"],
  ["&&"],
  ["|"],
  ["^"],
  ["&"],
  ["===", "!==", "==", "!="],
  ["<", ">", "<=", ">="],
  ["<<", ">>", ">>>"],
  ["+", "-"],
  ["*", "/", "%"],
  ["**"],
] as const;

export const PREFIX_OPERATORS = ["!", "-", "+", "~", "typeof"] as const;

export type InfixOperator = (typeof PRECEDENCE)[number][number];
export type PrefixOperator = (typeof PREFIX_OPERATORS)[number];

/** Each means exactly what it means in JavaScript. The number of arguments tells `-a` from `a - b`. */
type JavaScriptOperator =
  | InfixOperator
  | PrefixOperator
  /** `a ? b : c` */
  | "?:"
  /** `a[b]` */
  | "[]"
  /** `a in b` */
  | "in"
  /** `...a`, as an argument of a call */
  | "...";

/** The other properties have the kind `property`. See {@link propertyOperator}. */
type SizeProperty = ".length" | ".size";

type SyntaxOperator =
  /** `texts` are the strings around the holes, without escapes. There is one more text than there are arguments. */
  | { readonly kind: "template"; readonly texts: readonly string[] }
  | { readonly kind: "regexp"; readonly pattern: string; readonly flags: string }
  /** `a.name`, or `a[0]` if the name is a number. */
  | { readonly kind: "property"; readonly name: string };

/** The methods of strings, numbers, bigints and arrays that generated code may call. */
export const PRINTABLE_METHODS = [
  ...([".at", ".charAt", ".charCodeAt", ".codePointAt", ".concat", ".endsWith", ".includes", ".indexOf"] as const),
  ...([".join", ".lastIndexOf", ".normalize", ".padEnd", ".padStart", ".repeat", ".replace", ".replaceAll"] as const),
  ...([".slice", ".split", ".startsWith", ".substring", ".toExponential", ".toFixed", ".toLowerCase"] as const),
  ...([".toPrecision", ".toReversed", ".toString", ".toUpperCase", ".trim", ".trimEnd", ".trimStart"] as const),
] as const;

const KNOWN_METHODS = [...PRINTABLE_METHODS, ".get", ".has", ".some", ".toSorted", ".getTime", ".toISOString"] as const;

export const MATH_FUNCTIONS = [
  ...(["Math.abs", "Math.sign", "Math.max", "Math.min", "Math.ceil", "Math.floor", "Math.round"] as const),
  ...(["Math.trunc", "Math.fround", "Math.clz32", "Math.imul", "Math.pow", "Math.sqrt", "Math.cbrt"] as const),
  ...(["Math.hypot", "Math.exp", "Math.expm1", "Math.log", "Math.log10", "Math.log1p", "Math.log2"] as const),
  ...(["Math.sin", "Math.cos", "Math.tan", "Math.asin", "Math.acos", "Math.atan", "Math.atan2"] as const),
  ...(["Math.sinh", "Math.cosh", "Math.tanh", "Math.asinh", "Math.acosh", "Math.atanh"] as const),
] as const;

/** The built-in functions that generated code may call. */
export const PRINTABLE_FUNCTIONS = [
  ...MATH_FUNCTIONS,
  "BigInt",
  "BigInt.asIntN",
  "BigInt.asUintN",
  "Boolean",
  "JSON.stringify",
  "Number",
  "Number.isInteger",
  "Number.isSafeInteger",
  "Number.parseFloat",
  "Number.parseInt",
  "String",
  "String.fromCharCode",
  "String.fromCodePoint",
  "decodeURIComponent",
  "encodeURIComponent",
  "parseFloat",
  "parseInt",
] as const;

const KNOWN_FUNCTIONS = [
  ...PRINTABLE_FUNCTIONS,
  "Array.isArray",
  "Buffer.byteLength",
  "Date.parse",
  "Number.isFinite",
  "Number.isNaN",
  "Object.hasOwn",
  "isFinite",
  "isNaN",
  "new Date",
  "structuredClone",
] as const;

export type PrintableMethod = (typeof PRINTABLE_METHODS)[number];
export type PrintableFunction = (typeof PRINTABLE_FUNCTIONS)[number];

/** A library method that some pass treats specially. Its first argument is the receiver. */
type KnownMethod = (typeof KNOWN_METHODS)[number];

/** A library function that some pass treats specially. */
type KnownFunction = (typeof KNOWN_FUNCTIONS)[number];

/** A member of the library that no pass tells from the others. To test for one, add it to the lists above. */
type OtherLibraryCall =
  { readonly kind: "method"; readonly name: string } | { readonly kind: "function"; readonly name: string };

/** A function of a module or, without arguments, the value of a module's constant. */
export interface ModuleMember {
  readonly kind: "module";
  readonly file: string;
  readonly name: string;
  /** The module exports the declaration under this name, so generated code can import it. */
  readonly exported: boolean;
}

/** A function of the protocol: a module's declaration, or a result of `pure` that none holds. */
export type ProtocolFunction = ModuleMember | { readonly kind: "anonymousPure"; readonly id: number | undefined };

type ModuleOperator =
  | ProtocolFunction
  /** The result of `f()`. Without arguments, the declaration alone would denote `f` itself. */
  | { readonly kind: "callWithoutArguments"; readonly callee: ProtocolFunction };

/** The collections that a handler builds, and their parts. See comprehension.ts. */
type CollectionOperator = "array" | "set" | "map" | "record" | "entry" | "when" | "each";

/** Functions that the interpreter invents for values that no expression denotes. */
type InterpreterOperator =
  /** The reference to the node with an id. */
  | "node"
  /** Like `node`, for the variable of a loop over all peers. */
  | "each node"
  /** The index at which `push` appends to an array of a length. */
  | "end"
  /** A view of some bytes. */
  | "subarray"
  /** The total of a `Counter`. */
  | "sum"
  /** Adds a list of sizes. They are integers, so their order does not matter. */
  | "sum of sizes"
  /**
   * Adds the elements of a list to a number, one after the other. An element may be such a list itself. The order
   * decides how the sum is rounded.
   */
  | "sum in order"
  /** Returns its operand, which is the length of an array and otherwise unknown. */
  | "unknown length"
  /** The value with which a `GrowMap` creates an entry. */
  | "the start"
  /** The instance of the role. */
  | "this"
  /** An arbitrary value of a type. */
  | "unknown";

/** Constants that stand for an object or for a fact about it, and tests of types. `id` is that of a heap object. */
type Identity =
  | { readonly kind: "handle" | "conversion" | "trusted" | "nameOf"; readonly id: number }
  /** The constant in a variable that a closure has captured during initialisation. */
  | { readonly kind: "captured"; readonly id: number }
  /** A constant with which the constructor has started a timer. */
  | { readonly kind: "timerOperand"; readonly timer: number; readonly operand: number }
  | { readonly kind: "prototypeOf"; readonly id: number | undefined }
  /** A member of the library as a value, such as `Number` in `keys.map(Number)`. */
  | { readonly kind: "libraryValue"; readonly name: string }
  /** The method of a reference that sends a message. */
  | { readonly kind: "sendMethod"; readonly message: string }
  /** An argument of the role's constructor. */
  | { readonly kind: "constructorArgument"; readonly name: string }
  /** Tests whether its argument is among one group of the types that it may have. */
  | { readonly kind: "typeTest"; readonly group: string };

/** Functions that an analysis invents. */
type AnalysisOperator =
  /** Extracts a segment from a compound key of a family. See compoundKeys.ts. */
  | { readonly kind: "segment"; readonly family: string; readonly index: number }
  /** Maps the key of a timer to the routing key of the entry that it belongs to. See ownership.ts. */
  | { readonly kind: "timerOwner"; readonly ownership: string; readonly functions: readonly string[] }
  /** The unknown function that `@Determines` declares. It does not distinguish 0 from -0. */
  | {
      readonly kind: "declared";
      readonly role: string;
      readonly handlers: readonly string[];
      readonly from: readonly string[];
      readonly to: string;
    }
  /** A variable whose value the upstream component has computed and forwarded. */
  | { readonly kind: "forwarded"; readonly name: string }
  /** The value at a write-once location, as a function of its keys. */
  | { readonly kind: "settled"; readonly location: string }
  /** All members that a growing set or map will ever have. */
  | { readonly kind: "members"; readonly location: string }
  /** An effect or a throw site, applied to its operands, in the description of a handler's outcome. */
  | { readonly kind: "effect" | "throw"; readonly id: number };

/** The symbols in which secondIndex.ts describes a handler's outcome, with and without a group of an index. */
type OutcomeOperator =
  "outcome" | "insert" | "the group" | "a group that may be new" | "the members of the empty group";

/** An operator with its arguments, as in a term or a routing key. */
export interface Application {
  readonly op: Operator;
  readonly args: readonly unknown[];
}

/** A table with entries for some operators. See {@link entryFor}. */
export type OperatorTable<T> = { readonly [op in SimpleOperator]?: T };

export function entryFor<T>(table: OperatorTable<T>, op: Operator): T | undefined {
  return typeof op === "string" ? table[op] : undefined;
}

export function isOneOf<const T extends SimpleOperator>(op: Operator | undefined, candidates: readonly T[]): op is T {
  return (candidates as readonly unknown[]).includes(op);
}

export function isOfKind<K extends ParameterisedOperator["kind"]>(
  op: Operator,
  kind: K,
): op is ParameterisedOperator & { readonly kind: K } {
  return typeof op !== "string" && op.kind === kind;
}

/** Returns the operator that reads a property. */
export function propertyOperator(name: string): Operator {
  if (name === "length") return ".length";
  return name === "size" ? ".size" : { kind: "property", name };
}

const METHODS_BY_NAME = new Map(KNOWN_METHODS.map((op) => [op.slice(".".length), op]));
const NAMES_OF_METHODS = new Map<Operator, string>([...METHODS_BY_NAME].map(([name, op]) => [op, name]));

/** Returns the operator that calls a method of the library, such as `slice`. */
export function methodOperator(name: string): Operator {
  return METHODS_BY_NAME.get(name) ?? { kind: "method", name };
}

/** Returns the operator that calls a function of the library, such as `Math.max` or `new Date`. */
export function functionOperator(name: string): Operator {
  return KNOWN_FUNCTIONS.find((known) => known === name) ?? { kind: "function", name };
}

/** Inverts {@link propertyOperator}. */
export function propertyName(op: Operator): string | undefined {
  if (op === ".length") return "length";
  if (op === ".size") return "size";
  return isOfKind(op, "property") ? op.name : undefined;
}

/** Inverts {@link methodOperator}. */
export function methodName(op: Operator): string | undefined {
  return isOfKind(op, "method") ? op.name : NAMES_OF_METHODS.get(op);
}

/** Returns the name of the property that an operator reads, or of the method that it calls. */
export function memberName(op: Operator): string | undefined {
  return propertyName(op) ?? methodName(op);
}

export function sameOperator(a: Operator, b: Operator): boolean {
  if (a === b) return true;
  if (typeof a === "string" || typeof b === "string") return false;
  return a.kind === b.kind && parameterisedId(a) === parameterisedId(b);
}

/** Returns a text that identifies the operator of an application, for the keys of maps. Nothing parses it. */
export function operatorId({ op, args }: Application): string {
  const id = typeof op === "string" ? op : parameterisedId(op);
  // The parentheses tell `date.getTime()` from a property of that name.
  const resemblesProperty = args.length === 1 && methodName(op) !== undefined;
  return resemblesProperty && !isOneOf(op, PRINTABLE_METHODS) && op !== ".toSorted" ? `${id}()` : id;
}

/** Like {@link operatorId}, but omits the module of a declaration. */
export function operatorLabel(application: Application): string {
  return isOfKind(application.op, "module") ? application.op.name : operatorId(application);
}

/** Qualifies a declaration by its module, because two modules may use the same name. */
export function qualifiedName({ file, name, exported }: ModuleMember): string {
  return `${file}#${exported ? name : `(${name})`}`;
}

function parameterisedId(op: ParameterisedOperator): string {
  switch (op.kind) {
    case "template":
      return `\`${op.texts.map(escapeTemplate).join("${}")}\``;
    case "regexp":
      return `/${op.pattern}/${op.flags}`;
    case "property":
    case "method":
      return `.${op.name}`;
    case "function":
      return op.name;
    case "module":
      return qualifiedName(op);
    case "anonymousPure":
      return `pure ${String(op.id)}`;
    case "callWithoutArguments":
      return `${parameterisedId(op.callee)}()`;
    case "handle":
    case "trusted":
    case "captured":
    case "effect":
    case "throw":
      return `${op.kind} ${String(op.id)}`;
    case "conversion":
      return `method ${String(op.id)}`;
    case "nameOf":
      return `name of ${String(op.id)}`;
    case "prototypeOf":
      return `prototype ${String(op.id)}`;
    case "timerOperand":
      return `timer ${String(op.timer)} ${String(op.operand)}`;
    case "libraryValue":
      return `library ${op.name}`;
    case "sendMethod":
      return `send ${op.message}`;
    case "constructorArgument":
      return `argument ${op.name}`;
    case "typeTest":
      return `is ${op.group}`;
    case "segment":
      return `segment ${String(op.index)} of (${op.family})`;
    case "timerOwner":
      return `${op.ownership} (${op.functions.join()}) of`;
    case "declared":
      return `the declared ${op.to} of ${op.role}.${op.handlers.join("|")} for ${op.from.join()}`;
    case "forwarded":
      return `the ${op.name} that was forwarded`;
    case "settled":
      return `the settled ${op.location}`;
    case "members":
      return `the members of ${op.location}`;
  }
}

/**
 * Escapes text for use in a template literal. The result is one well-formed line, which no indentation or encoding
 * changes.
 */
export function escapeTemplate(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\.|[`${]/g, (match) => (match === '\\"' ? '"' : match.padStart(2, "\\")));
}
