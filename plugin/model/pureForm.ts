/**
 * Classifies pure terms by the syntax in which generated code writes them. A sender can compute the key
 * `m.path.split("/")[0]`, which is a `property` of a `method`. It cannot compute the total of a `Counter`, whose
 * operator the interpreter has invented, and which therefore has no form.
 */
import {
  isOneOf,
  PRECEDENCE,
  PREFIX_OPERATORS,
  PRINTABLE_FUNCTIONS,
  PRINTABLE_METHODS,
  propertyName,
  type Application,
  type InfixOperator,
  type ModuleMember,
  type PrefixOperator,
  type PrintableFunction,
  type PrintableMethod,
  type SimpleOperator,
} from "./operator.ts";

export type PureForm =
  /** `` `${a}/${b}` `` */
  | { readonly kind: "template"; readonly texts: readonly string[] }
  /** `a + b` */
  | { readonly kind: "binary"; readonly operator: InfixOperator }
  /** `-a` */
  | { readonly kind: "prefix"; readonly operator: PrefixOperator }
  /** `a ? b : c` */
  | { readonly kind: "conditional" }
  /** `a[b]` */
  | { readonly kind: "element" }
  /** `[a, b]` */
  | { readonly kind: "tuple" }
  /** `/\s+/g` */
  | { readonly kind: "pattern" }
  /** `a.slice(b)` */
  | { readonly kind: "method"; readonly name: PrintableMethod }
  /** `a.length`, `a[0]` */
  | { readonly kind: "property"; readonly name: string }
  /** `Math.floor(a)` */
  | { readonly kind: "language"; readonly name: PrintableFunction }
  /** `hash(a)`, `LIMIT` */
  | ModuleMember;

const INFIX_OPERATORS = PRECEDENCE.flat();

/** Returns undefined if generated code cannot write the application. */
export function pureForm({ op, args }: Application): PureForm | undefined {
  const property = propertyName(op);
  if (property !== undefined)
    return /^[\p{ID_Continue}$]+$/u.test(property) ? { kind: "property", name: property } : undefined;
  if (typeof op === "string") return formOfSimple(op, args.length);
  if (op.kind === "regexp") return { kind: "pattern" };
  return op.kind === "template" || op.kind === "module" ? op : undefined;
}

function formOfSimple(op: SimpleOperator, arity: number): PureForm | undefined {
  if (op === "array") return { kind: "tuple" };
  if (arity === 0) return undefined;
  if (arity === 1 && isOneOf(op, PREFIX_OPERATORS)) return { kind: "prefix", operator: op };
  if (arity === 2 && isOneOf(op, INFIX_OPERATORS)) return { kind: "binary", operator: op };
  if (arity === 2 && op === "[]") return { kind: "element" };
  if (arity === 3 && op === "?:") return { kind: "conditional" };
  if (isOneOf(op, PRINTABLE_METHODS)) return { kind: "method", name: op };
  return isOneOf(op, PRINTABLE_FUNCTIONS) ? { kind: "language", name: op } : undefined;
}

/** The global names that a printed term may use. */
export const GLOBALS: readonly string[] = [
  "Infinity",
  "NaN",
  ...new Set(PRINTABLE_FUNCTIONS.map((name) => name.replace(/\..*/, ""))),
];
