/** Turns the code of a key into closures, which apply the language's own operators and call the library's own functions. */
import type { KeyCode, KeySetting, LocalCode } from "../../../decorators/keyCode.ts";

export interface KeyContext {
  /** The arguments, by the names of the parameters. */
  readonly values: unknown;
  readonly inputs?: { get(name: KeySetting | readonly ["import", string]): unknown };
  /** The element of a list, or the drawn value. */
  readonly chosen?: unknown;
}

/** The variables of a function. `result` is present once it has returned. */
interface Frame {
  readonly variables: unknown[];
  readonly outer: Frame | undefined;
  result?: { readonly value: unknown };
}

export type InterpretedCode = (context: KeyContext, frame?: Frame) => unknown;

type Callable = (this: unknown, ...operands: unknown[]) => unknown;
type Properties = { readonly [name: PropertyKey]: unknown };

/** The value of a part of an optional chain that has ended. */
const ENDED = Symbol("ended");

// The operands may have any type. These annotations only let the operators compile.
const UNARY: { readonly [operator: string]: (operand: number | string) => unknown } = {
  "-": (operand) => -(operand as number),
  "+": (operand) => +operand,
  "~": (operand) => ~operand,
  "!": (operand) => !operand,
  typeof: (operand) => typeof operand,
};
const BINARY: { readonly [operator: string]: (left: number, right: number) => unknown } = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
  "%": (left, right) => left % right,
  "**": (left, right) => left ** right,
  "&": (left, right) => left & right,
  "|": (left, right) => left | right,
  "^": (left, right) => left ^ right,
  "<<": (left, right) => left << right,
  ">>": (left, right) => left >> right,
  ">>>": (left, right) => left >>> right,
  "<": (left, right) => left < right,
  "<=": (left, right) => left <= right,
  ">": (left, right) => left > right,
  ">=": (left, right) => left >= right,
  "===": (left, right) => left === right,
  "!==": (left, right) => left !== right,
  "==": (left, right) => left == right,
  "!=": (left, right) => left != right,
  in: (left, right) => Reflect.has(right as never, left),
};
/** Whether the right side is evaluated. */
const LAZY: { readonly [operator: string]: (left: unknown) => boolean } = {
  "&&": Boolean,
  "||": (left) => !(left as boolean),
  "??": isNullish,
};

export function interpretKey(code: KeyCode): InterpretedCode {
  switch (code[0]) {
    case "literal":
      return () => code[1];
    case "argument":
      return ({ values }) => (Object.hasOwn(values as object, code[1]) ? (values as Properties)[code[1]] : undefined);
    case "global":
      return () => Reflect.get(globalThis, code[1]) as unknown;
    case "module":
      return () => process.getBuiltinModule(code[1]);
    case "import":
    case "field":
    case "constant":
      return ({ inputs }) => inputs?.get(code);
    case "element":
    case "drawn":
      return ({ chosen }) => chosen;
    case "local":
      return (_, frame) => variablesOf(code, frame)[code[2]];
    case "get":
    case "get?": {
      const [object, read] = [interpretKey(code[1]), interpretProperty(code)];
      return (context, frame) => read(object(context, frame), context, frame);
    }
    case "call":
    case "call?":
      return interpretCall(code[1], code.slice(2) as KeyCode[], code[0] === "call?");
    case "new": {
      const [made, operands] = [interpretKey(code[1]), interpretList(code.slice(2) as KeyCode[])];
      return (context, frame): unknown => Reflect.construct(made(context, frame) as Callable, operands(context, frame));
    }
    case "chain":
      return after(code[1], (value) => (value === ENDED ? undefined : value));
    case "spread":
      return interpretKey(code[1]);
    case "array":
      return interpretList(code.slice(1) as KeyCode[]);
    case "object":
      return after(["array", ...(code.slice(1) as KeyCode[])], (entries) => Object.fromEntries(entries as []));
    case "template":
      return after(["array", ...(code.slice(1) as KeyCode[])], (parts) => "".concat(...(parts as string[])));
    case "unary":
      return after(code[2], UNARY[code[1]] as (operand: unknown) => unknown);
    case "binary":
      return interpretBinary(code[1], interpretKey(code[2]), interpretKey(code[3]));
    case "if": {
      const [test, whenTrue, whenFalse] = [interpretKey(code[1]), interpretKey(code[2]), interpretKey(code[3])];
      return (context, frame) => ((test(context, frame) as boolean) ? whenTrue : whenFalse)(context, frame);
    }
    case "function": {
      const body = interpretKey(code[1]);
      return (context, outer) =>
        (...operands: unknown[]): unknown => {
          const frame: Frame = { variables: [operands], outer };
          body(context, frame);
          return frame.result?.value;
        };
    }
    case "set":
      return after(code[2], (value, frame) => (variablesOf(code[1], frame)[code[1][2]] = value));
    case "return":
      return after(code[1], (value, frame) => ((frame as Frame).result = { value }));
    case "throw":
      return after(code[1], (error) => {
        throw error;
      });
    case "block": {
      const statements = (code.slice(1) as KeyCode[]).map(interpretKey);
      return (context, frame) => statements.some((statement) => returns(statement, context, frame));
    }
    case "for": {
      const [test, body] = [interpretKey(code[1]), interpretKey(code[2])];
      return (context, frame) => {
        while (test(context, frame) as boolean) if (returns(body, context, frame)) break;
      };
    }
    case "forOf": {
      const [[, variable], list, body] = [code, interpretKey(code[2]), interpretKey(code[3])];
      return (context, frame) => {
        for (const element of list(context, frame) as Iterable<unknown>) {
          variablesOf(variable, frame)[variable[2]] = element;
          if (returns(body, context, frame)) break;
        }
      };
    }
  }
}

function isNullish(value: unknown): boolean {
  return value === undefined || value === null;
}

function returns(statement: InterpretedCode, context: KeyContext, frame: Frame | undefined): boolean {
  statement(context, frame);
  return frame?.result !== undefined;
}

function variablesOf([, depth]: LocalCode, innermost: Frame | undefined): unknown[] {
  let frame = innermost as Frame;
  for (let step = 0; step < depth; step++) frame = frame.outer as Frame;
  return frame.variables;
}

function after(code: KeyCode, use: (value: unknown, frame: Frame | undefined) => unknown): InterpretedCode {
  const operand = interpretKey(code);
  return (context, frame) => use(operand(context, frame), frame);
}

function interpretBinary(operator: string, left: InterpretedCode, right: InterpretedCode): InterpretedCode {
  const continues = LAZY[operator];
  const apply = BINARY[operator] as (left: unknown, right: unknown) => unknown;
  if (continues === undefined) return (context, frame) => apply(left(context, frame), right(context, frame));
  return (context, frame) => {
    const first = left(context, frame);
    return continues(first) ? right(context, frame) : first;
  };
}

function interpretList(codes: readonly KeyCode[]): (context: KeyContext, frame?: Frame) => unknown[] {
  const parts = codes.map((code) => ({ part: interpretKey(code), isSpread: code[0] === "spread" }));
  return (context, frame) => {
    const list: unknown[] = [];
    for (const { part, isSpread } of parts)
      if (isSpread) for (const element of part(context, frame) as Iterable<unknown>) list.push(element);
      else list.push(part(context, frame));
    return list;
  };
}

function interpretProperty([kind, , named]: readonly ["get" | "get?", KeyCode, KeyCode]): (
  object: unknown,
  context: KeyContext,
  frame?: Frame,
) => unknown {
  const name = interpretKey(named);
  return (object, context, frame) =>
    object === ENDED || (kind === "get?" && isNullish(object))
      ? ENDED
      : (object as Properties)[name(context, frame) as PropertyKey];
}

function interpretCall(callee: KeyCode, given: readonly KeyCode[], isOptional: boolean): InterpretedCode {
  const isMethod = callee[0] === "get" || callee[0] === "get?";
  const [first, operands] = [interpretKey(isMethod ? callee[1] : callee), interpretList(given)];
  const read = isMethod ? interpretProperty(callee) : undefined;
  return (context, frame) => {
    const value = first(context, frame);
    const target = read === undefined ? value : read(value, context, frame);
    if (target === ENDED || (isOptional && isNullish(target))) return ENDED;
    return Reflect.apply(target as Callable, read && value, operands(context, frame));
  };
}
