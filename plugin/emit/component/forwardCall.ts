/** Prints both ends of a forward: the call that replaces a moved statement, and the method that receives the call. */
import { ts } from "ts-morph";
import { indentationAt, lineStart } from "../../loader/lines.ts";
import { freshName } from "../../analysis/slicing/freshNames.ts";
import { printCapturedValues, type ForwardShape } from "../forwardShape.ts";
import { LINE_WIDTH } from "../text/emittedFile.ts";
import { beginsLine } from "../text/layout.ts";
import { printAccess } from "../text/names.ts";
import { insertAt, type Replacement } from "../text/pieceWriter.ts";
import { findNodes, rangeOf } from "../text/ranges.ts";
import { propertiesOf } from "../text/typeSyntax.ts";
import type { MovedText } from "./slices.ts";

/**
 * Returns the edits that turn a moved statement into a call to its forward. Hoisted expressions stay in place, so that
 * the source map still covers them.
 *
 * @param field The field that refers to the receiving component.
 */
export function callEdits(moved: MovedText, field: string): readonly Replacement[] {
  if (moved.signature !== undefined) return replaceCut(moved, field);
  const { answer } = moved;
  return [
    ...replaceStatements(moved, field),
    ...(answer === undefined ? [] : [insertAt(answer, answer.start, answer.name), { ...answer, text: "" }]),
  ];
}

function replaceStatements(moved: MovedText, field: string): readonly Replacement[] {
  const { shape, file, start, end, last } = moved;
  const { text } = file;
  const { yields } = shape.forward;
  const ofAnswer = hoistedOnce(moved).filter(({ node }) => node.end > end);
  const hoisted = hoistedOnce(moved)
    .filter((operand) => !ofAnswer.includes(operand))
    .map(({ name, node }) => {
      const isSequence = ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.CommaToken;
      const label = ts.isIdentifier(node) && node.text === name ? "" : `${name}: `;
      return { node, before: isSequence ? `${label}(` : label, after: isSequence ? ")" : "" };
    });
  const values = [
    ...printCapturedValues(shape),
    ...printProbe(moved),
    ...ofAnswer.map(({ name, node }) => `${name}: ${node.getText()}`),
  ];
  const pieces = [...values, ...hoisted.map(({ node, before, after }) => before + node.getText() + after)];
  const begin = `${printResultUse(yields)}this.${field}.${shape.forward.name}(`;
  const isStatement = ts.isStatement(last) || ts.isBlock(last);
  // The placeholder stands for a value of any type.
  const cast = yields === undefined ? "" : " as never";
  const finish = `)${cast}${isStatement ? ";" : ""}`;
  if (pieces.length === 0)
    return [{ file, start, end, text: `${begin}${shape.sender === undefined ? "" : "{}"}${finish}` }];

  const indentation = indentationAt(text, start);
  const column = beginsLine(text, start) ? indentation.length : start - lineStart(text, start);
  const wide = column + `${begin}{ ${pieces.join(", ")} }${finish}`.length > LINE_WIDTH;
  const [open, between, close] = wide
    ? [`{\n${indentation}  `, `,\n${indentation}  `, `,\n${indentation}}`]
    : ["{ ", ", ", " }"];

  const edits: Replacement[] = [];
  let [at, pending] = [start, begin + open + values.join(between)];
  for (const [i, { node, before, after }] of hoisted.entries()) {
    const separator = i + values.length > 0 ? between : "";
    edits.push({ file, start: at, end: node.getStart(), text: pending + separator + before });
    [at, pending] = [node.end, after];
  }
  return [...edits, { file, start: at, end, text: pending + close + finish }];
}

/** The operands of a cut are paths that cannot throw, so they need no place in the source map. */
function replaceCut(moved: MovedText, field: string): readonly Replacement[] {
  const { shape, file, start, end } = moved;
  const { forward, sender } = shape;
  const paths = moved.hoisted.map(({ name, node }) => (name === node.getText() ? name : `${name}: ${node.getText()}`));
  const values = [...printCapturedValues(shape), ...paths];
  const locals = values.length > 0 ? `{ ${values.join(", ")} }` : sender && "{}";
  return [{ file, start, end, text: `return this.${field}.${forward.name}(${locals ?? ""});` }];
}

function printProbe({ shape, hoisted }: MovedText): readonly string[] {
  const { probe } = shape.forward;
  if (probe === undefined) return [];
  const operand = hoisted.find(({ name }) => name === probe.carrier)?.node;
  const object = operand === undefined ? probe.carrier : `(${operand.getText()})`;
  return [`${probe.name}: void ${printAccess(`${object}!`, probe.property)}`];
}

/** Equal expressions share a name and are evaluated once. */
function hoistedOnce({ hoisted }: MovedText): MovedText["hoisted"] {
  return hoisted.filter(({ name }, i) => hoisted.findIndex((other) => other.name === name) === i);
}

export interface MethodHead {
  readonly slice: MovedText;
  /** The original sender, if the code that runs here uses it. */
  readonly sender: ForwardShape["sender"];
  /** The class that sends the forward. */
  readonly forwarder: string;
  /** The type parameters of the original method that the slice needs. */
  readonly typeParameters: readonly string[];
  /** Translates a type to the names of the generated file. */
  readonly typeText: (text: string) => string;
}

/** Prints the comment and signature of the receiving method, through the opening brace. */
export function printMethodHead(head: MethodHead, indentation: string): string {
  const { slice, sender, forwarder, typeParameters, typeText } = head;
  const { shape } = slice;
  const { forward, values, nodes } = shape;
  const used = [
    ...values.filter((value) => value.used).map(({ name }) => name),
    ...nodes.map(({ idName }) => idName),
    ...hoistedOnce(slice).map(({ name }) => name),
  ];
  const properties = slice.properties;
  const taken = new Set(findNodes([slice], ts.isIdentifier).map(({ text }) => text));
  const pattern = used.length === 0 ? freshName(["_", "__"], taken) : `{ ${used.join(", ")} }`;
  const inner = `${indentation}  `;
  const type = properties.length === 0 ? "object" : typeText(`{ ${properties.join("; ")} }`);
  const from = sender === undefined ? [] : [`${sender.name}: ${typeText(sender.type)}`];
  const isEmpty = properties.length === 0 && shape.sender === undefined;
  const parameters = isEmpty ? [] : [printAnnotated(`${pattern}: `, type, inner), ...from];
  const { isAsync, result: written } = slice.signature ?? {
    isAsync: false,
    result: forward.yields ? undefined : "void",
  };
  const result = written === undefined ? "" : `: ${typeText(written)}`;
  const name = `${isAsync ? "async " : ""}${forward.name}${typeParameters.length === 0 ? "" : `<${typeParameters.join(", ")}>`}`;
  const line = `${indentation}${name}(${parameters.join(", ")})${result} {`;
  const origin = sender === undefined ? "" : ` \`${sender.name}\` is the sender of the original message.`;
  const comment = `${indentation}/** Continues \`${forwarder}.${forward.handler}\`.${origin}${describeResult(slice)} */\n`;
  if (line.length <= LINE_WIDTH) return comment + line;
  const lines = parameters.map((parameter) => `${inner}${parameter},\n`).join("");
  return `${comment}${indentation}${name}(\n${lines}${indentation})${result} {`;
}

function describeResult({ shape }: MovedText): string {
  const { handOff, yields } = shape.forward;
  return (handOff?.replies ?? yields) === undefined ? "" : " The result goes to the asker.";
}

/** Prints `label` and a type. An object type that does not fit on the line gets one line per property. */
function printAnnotated(label: string, type: string, indentation: string): string {
  const properties = indentation.length + label.length + type.length < LINE_WIDTH ? undefined : propertiesOf(type);
  if (properties === undefined) return label + type;
  const inner = `${indentation}  `;
  const lines = [...properties.values()].map(
    (property) => `${inner}${printAnnotated(property.label, property.type, inner)};\n`,
  );
  return `${label}{\n${lines.join("")}${indentation}}`;
}

/** Prints what precedes the call of a forward whose placeholder the code returns, or keeps for a later answer. */
function printResultUse(yields: MovedText["shape"]["forward"]["yields"]): string {
  if (yields?.kind === "outcome") return "return ";
  return yields?.kind === "later" ? `const ${yields.name} = ` : "";
}

/** Prints the statements that resolve captured node ids to references. */
export function printMethodPrologue({ nodes }: ForwardShape, indentation: string): string {
  return nodes
    .map(({ name, idName, field }) => `const ${name} = this.${field}.at(${idName});\n${indentation}`)
    .join("");
}

/** Returns the edits that replace the hoisted expressions of a moved statement with their names. */
export function hoistEdits({ hoisted }: MovedText): readonly Replacement[] {
  return hoisted.flatMap(({ name, node }) => {
    const { parent } = node;
    const range = rangeOf(node);
    // In `x of[...this.list]`, the name would join the keyword.
    const space = (at: number): string => (/\p{ID_Continue}/u.test(range.file.text.charAt(at)) ? " " : "");
    // TypeScript rejects a bare name before a comma operator.
    const text = precedesComma(node) ? `void ${name}` : name;
    const value = { ...range, text: space(range.start - 1) + text + space(range.end) };
    if (ts.isShorthandPropertyAssignment(parent))
      return parent.name.text === name ? [] : [insertAt(range, range.start, `${parent.name.text}: `), value];
    // Write `{ slot }` rather than `{ slot: slot }`.
    const isShorthand = ts.isPropertyAssignment(parent) && ts.isIdentifier(parent.name) && parent.name.text === name;
    return isShorthand ? [{ ...rangeOf(parent), end: range.start, text: "" }, value] : [value];
  });
}

function precedesComma(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isParenthesizedExpression(parent)) return precedesComma(parent);
  return (
    ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.CommaToken && parent.left === node
  );
}
