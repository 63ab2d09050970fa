/**
 * Prints the IR for contributors. `%3` is a temporary, `L1` is a label, and any other name is a slot. The expression
 * `m.id` prints as:
 *
 *     %0 = get m
 *     %1 = const "id"
 *     %2 = load %0[%1]
 */
import { printReason } from "../../plugin/model/reason.ts";
import type { Arguments, IrFunction, Constant, Instruction, Block, Temp } from "../../plugin/core/ir/ir.ts";

/** Prints a function, with the functions that it creates. */
export function printCode(code: IrFunction): string {
  return codeLines(code, "").join("\n");
}

function codeLines(
  { isAsync, kind, name, parameters, rest, label, region }: IrFunction,
  prefix: string,
): readonly string[] {
  const names = [...parameters.map((slot) => slot.name), ...(rest === undefined ? [] : [`...${rest.name}`])];
  return regionLines(`${prefix}${isAsync ? "async " : ""}${kind} ${name}(${names.join(", ")}) L${label}`, region);
}

function regionLines(head: string, { body, result }: Block): readonly string[] {
  const lines = [...body.flatMap(instructionLines), ...(result === undefined ? [] : [`result %${result}`])];
  return [`${head}:`, ...lines.map((line) => `  ${line}`)];
}

function instructionLines(step: Instruction): readonly string[] {
  const head = "to" in step ? `%${step.to} = ${step.op}` : step.op;
  const line = (...words: readonly (string | false | undefined)[]): string =>
    [head, ...words].filter(Boolean).join(" ");
  switch (step.op) {
    case "const":
      return [line(printConstant(step.value))];
    case "unary":
      return [line(step.operator, temp(step.operand))];
    case "binary":
      return [line(temp(step.left), step.operator, temp(step.right))];
    case "template":
      return [line(...step.texts.flatMap((text, i) => [printConstant(text), temp(step.holes[i])]))];
    case "declare":
    case "get":
      return [line(step.slot.name)];
    case "set":
      return [line(step.slot.name, temp(step.value), step.initializes && "initializes")];
    case "library":
      return [line(step.name)];
    case "closure":
      return codeLines(step.code(), `${head} `);
    case "alloc":
      return [line(step.kind, named("prototype", step.prototype))];
    case "regexp":
      return [line(`/${step.pattern}/${step.flags}`)];
    case "load":
      return [line(member(step), named("receiver", step.receiver), step.isPath && "path")];
    case "store":
      return [line(member(step), temp(step.value), step.hint)];
    case "define":
      return [line(member(step), temp(step.value), step.hidden && "hidden")];
    case "accessor":
      return [line(member(step), named("getter", step.getter), named("setter", step.setter), step.hidden && "hidden")];
    case "append":
      return [line(temp(step.array), temp(step.value))];
    case "spread":
      return [line(temp(step.object), temp(step.source), step.except.length > 0 && `except ${list(step.except)}`)];
    case "delete":
    case "has":
      return [line(member(step))];
    case "class":
      return [line(temp(step.constructs), named("prototype", step.prototype), named("base", step.base))];
    case "call":
      return [line(application(step), named("receiver", step.receiver), step.awaited && "awaited")];
    case "construct":
      return [line(application(step), named("target", step.target))];
    case "await":
    case "yield":
    case "throw":
      return [line(temp(step.value))];
    case "opaque":
      return [line(printConstant(printReason(step.why)), list(step.values), ...step.mentions.map(({ name }) => name))];
    case "block":
      return regionLines(line(`L${step.label}`), step.region);
    case "if": {
      const hasOtherwise = step.otherwise.body.length > 0 || step.otherwise.result !== undefined;
      const otherwise = hasOtherwise ? regionLines("otherwise", step.otherwise) : [];
      return [...regionLines(line(temp(step.test), step.ofLoop && "of loop"), step.then), ...otherwise];
    }
    case "loop":
      return regionLines(line(`L${step.label}`, step.terminates && "terminates"), step.region);
    case "each":
      return regionLines(line(`L${step.label}`, temp(step.item), "of", temp(step.iterable)), step.region);
    case "br":
      return [line(`L${step.label}`, temp(step.value))];
    case "try":
      return [...regionLines(head, step.region), ...regionLines(`catch %${step.caught}`, step.handler)];
    case "statement":
      return regionLines(line(`at line ${step.span.line}`, step.yields && "yields"), step);
  }
}

function temp(operand: Temp | undefined): string | undefined {
  return operand === undefined ? undefined : `%${operand}`;
}

function named(name: string, operand: Temp | undefined): string | undefined {
  return operand === undefined ? undefined : `${name} %${operand}`;
}

function list(args: Arguments): string {
  return "spread" in args ? `(...%${args.spread})` : `(${args.map(temp).join(", ")})`;
}

function member({ object, key }: { readonly object: Temp; readonly key: Temp }): string {
  return `%${object}[%${key}]`;
}

function application({ callee, args }: { readonly callee: Temp; readonly args: Arguments }): string {
  return `%${callee}${list(args)}`;
}

function printConstant(value: Constant): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${String(value)}n`;
  return Object.is(value, -0) ? "-0" : String(value);
}
