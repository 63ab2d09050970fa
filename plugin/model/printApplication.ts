import {
  escapeTemplate,
  isOneOf,
  methodName,
  operatorId,
  operatorLabel,
  PRECEDENCE,
  type InfixOperator,
  type Operator,
} from "./operator.ts";
import { pureForm } from "./pureForm.ts";

/** An expression, and the precedence of its outermost operator. */
export interface Printed {
  readonly text: string;
  readonly binds: number;
}

const LOOSE = -1;
const UNARY = PRECEDENCE.length;
const TIGHT = UNARY + 1;

/** Wraps an expression that never needs parentheses. */
export function tight(text: string): Printed {
  return { text, binds: TIGHT };
}

/** Wraps an expression that needs parentheses as an operand. */
export function loose(text: string): Printed {
  return { text, binds: LOOSE };
}

export function printLiteral(value: string | number | boolean | undefined): Printed {
  if (typeof value === "string") return tight(JSON.stringify(value));
  return { text: Object.is(value, -0) ? "-0" : String(value), binds: UNARY };
}

/**
 * Prints a pure function and its arguments in TypeScript syntax, with parentheses only where precedence requires them.
 *
 * @param declared Returns the expression that refers to a declaration of a module.
 */
export function printApplication(
  op: Operator,
  args: readonly Printed[],
  declared: (file: string, name: string) => string = (_, own) => own,
): Printed {
  const arg = (i: number, atLeast: number): string => {
    const { text, binds } = args[i] ?? tight("undefined");
    return binds >= atLeast ? text : `(${text})`;
  };
  const list = (from: number): string =>
    args
      .slice(from)
      .map(({ text }) => text)
      .join(", ");
  const form = pureForm({ op, args });
  switch (form?.kind) {
    case "template": {
      const [opening = "", ...texts] = form.texts.map(escapeTemplate);
      const holes = texts.map((text, i) => `\${${arg(i, LOOSE)}}${text}`);
      return tight(`\`${opening}${holes.join("")}\``);
    }
    case "binary": {
      const level = PRECEDENCE.findIndex((operators) => isOneOf(form.operator, operators));
      const [left, right] = operandPrecedence(form.operator, level);
      return { text: `${arg(0, left)} ${form.operator} ${arg(1, right)}`, binds: level };
    }
    case "prefix":
      return { text: `${form.operator}${form.operator === "typeof" ? " " : ""}${arg(0, TIGHT)}`, binds: UNARY };
    case "conditional":
      return loose(`${arg(0, 0)} ? ${arg(1, 0)} : ${arg(2, 0)}`);
    case "element":
      return tight(`${arg(0, TIGHT)}[${arg(1, LOOSE)}]`);
    case "tuple":
      return tight(`[${list(0)}]`);
    case "pattern":
      return tight(operatorId({ op, args }));
    case "method":
      return tight(`${arg(0, TIGHT)}${form.name}(${list(1)})`);
    case "property":
      return tight(/^\d/.test(form.name) ? `${arg(0, TIGHT)}[${form.name}]` : `${arg(0, TIGHT)}.${form.name}`);
    case "language":
      return tight(`${form.name}(${list(0)})`);
    case "module": {
      const reference = declared(form.file, form.name);
      return tight(args.length === 0 ? reference : `${reference}(${list(0)})`);
    }
    case undefined: {
      const method = methodName(op);
      if (method !== undefined) return tight(`${arg(0, TIGHT)}.${method}(${list(1)})`);
      return tight(`${operatorLabel({ op, args })}(${list(0)})`);
    }
  }
}

function operandPrecedence(operator: InfixOperator, level: number): readonly [number, number] {
  // JavaScript forbids mixing `??` with `||` or `&&`, and a unary operator before `**`, without parentheses.
  if (operator === "??") return [level + 3, level + 3];
  return operator === "**" ? [TIGHT, UNARY] : [level, level + 1];
}
