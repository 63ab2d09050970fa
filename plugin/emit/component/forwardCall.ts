/** Prints both ends of a forward: the call that replaces a moved statement, and the method that receives the call. */
import type { Operand } from "../../model/effect.ts";
import { LINE_WIDTH } from "../text/emittedFile.ts";
import { printForwardProperties, printCapturedValues, type ForwardShape } from "../forwardShape.ts";
import { beginsLine, indentationAt, lineStart } from "../text/layout.ts";
import type { Edit } from "../text/pieceWriter.ts";
import type { IncomingSlice, OutgoingSlice } from "./selectCode.ts";
import type { SourceText } from "../text/sourceText.ts";
import { propertiesOf } from "../text/typeLiteral.ts";

/**
 * Returns the edits that turn a moved statement into a call to its forward. Hoisted expressions stay in place, so that
 * the source map still covers them.
 *
 * @param field The field that refers to the receiving component.
 */
export function callEdits(moved: OutgoingSlice, field: string, { text }: SourceText): readonly Edit[] {
  const { shape, start, end } = moved;
  const hoisted = hoistedOnce(shape);
  const values = printCapturedValues(shape);
  const codeOf = ({ span }: Operand): string => text.slice(span.start, span.end);
  const labelOf = (name: string, operand: Operand): string => (codeOf(operand) === name ? "" : `${name}: `);
  const pieces = [...values, ...hoisted.map(({ name, operand }) => labelOf(name, operand) + codeOf(operand))];
  const begin = `this.${field}.${shape.forward.name}(`;
  const finish = endsStatement(shape, text) ? ");" : ")";
  if (pieces.length === 0) return [{ start, end, text: `${begin}${shape.sender === undefined ? "" : "{}"}${finish}` }];

  const indentation = indentationAt(text, start);
  const column = beginsLine(text, start) ? indentation.length : start - lineStart(text, start);
  const wide = column + `${begin}{ ${pieces.join(", ")} }${finish}`.length > LINE_WIDTH;
  const [open, between, close] = wide
    ? [`{\n${indentation}  `, `,\n${indentation}  `, `,\n${indentation}}`]
    : ["{ ", ", ", " }"];

  const edits: Edit[] = [];
  let before = begin + open + values.map((value) => value + between).join("");
  if (hoisted.length === 0) before = before.slice(0, -between.length);
  let at = start;
  for (const { name, operand } of hoisted) {
    edits.push({ start: at, end: operand.span.start, text: before + labelOf(name, operand) });
    [at, before] = [operand.span.end, between];
  }
  edits.push({ start: at, end, text: `${hoisted.length === 0 ? before : ""}${close}${finish}` });
  return edits;
}

/** Lists the hoisted expressions in source order. Equal expressions share a name and are evaluated once. */
function hoistedOnce({ forward }: ForwardShape): ForwardShape["forward"]["hoisted"] {
  const sorted = [...forward.hoisted].sort((a, b) => a.operand.span.start - b.operand.span.start);
  return sorted.filter(({ name }, i) => sorted.findIndex((other) => other.name === name) === i);
}

/** Tests whether the call needs a semicolon because the replaced text ended a statement. */
function endsStatement({ forward: { region } }: ForwardShape, text: string): boolean {
  if (/[;}]$/.test(text.slice(region.start, region.end))) return true;
  return !/^\s*[;),\]]/.test(text.slice(region.end));
}

/** Prints the comment and signature of the receiving method, through the opening brace. */
export function printMethodHead({ shape, sender }: IncomingSlice, forwarder: string, indentation: string): string {
  const { forward, values, nodes } = shape;
  const used = [
    ...values.filter((value) => value.used).map(({ name }) => name),
    ...nodes.map(({ idName }) => idName),
    ...hoistedOnce(shape).map(({ name }) => name),
  ];
  const properties = printForwardProperties(shape);
  const pattern = used.length === 0 ? "_" : `{ ${used.join(", ")} }`;
  const inner = `${indentation}  `;
  const payload = printAnnotated(
    `${pattern}: `,
    properties.length === 0 ? "object" : `{ ${properties.join("; ")} }`,
    inner,
  );
  const from = sender === undefined ? [] : [`${sender.name}: ${sender.type}`];
  const isEmpty = properties.length === 0 && shape.sender === undefined;
  const parameters = isEmpty ? [] : [payload, ...from];
  const line = `${indentation}${forward.name}(${parameters.join(", ")}): void {`;
  const origin = sender === undefined ? "" : ` \`${sender.name}\` is the sender of the original message.`;
  const comment = `${indentation}/** Continues \`${forwarder}.${forward.handler}\`.${origin} */\n`;
  if (line.length <= LINE_WIDTH) return comment + line;
  const lines = parameters.map((parameter) => `${inner}${parameter},\n`).join("");
  return `${comment}${indentation}${forward.name}(\n${lines}${indentation}): void {`;
}

/** Prints `label` and a type. An object type that does not fit on the line gets one line per property. */
function printAnnotated(label: string, type: string, indentation: string): string {
  const properties = indentation.length + label.length + type.length < LINE_WIDTH ? undefined : propertiesOf(type);
  if (properties === undefined) return label + type;
  const inner = `${indentation}  `;
  const lines = [...properties.values()].map((property) => {
    const typeStart = property.search(/(?<=:\s*)\S/);
    return `${inner}${printAnnotated(property.slice(0, typeStart), property.slice(typeStart), inner)};\n`;
  });
  return `${label}{\n${lines.join("")}${indentation}}`;
}

/** Prints the statements that resolve captured node ids to references. */
export function printMethodPrologue({ nodes }: ForwardShape, indentation: string): string {
  return nodes
    .map(({ name, idName, field }) => `const ${name} = this.${field}.at(${idName});\n${indentation}`)
    .join("");
}

/** Returns the edits that turn a moved statement into a method body: they substitute hoisted values and reindent. */
export function bodyEdits(slice: IncomingSlice, source: SourceText, indentation: string): readonly Edit[] {
  const { text } = source;
  const names = slice.shape.forward.hoisted.map(({ name, operand: { span } }) => {
    // Write `{ slot }` rather than `{ slot: slot }`.
    const key = /(?<=[{,]\s*)([\w$]+): $/.exec(text.slice(slice.start, span.start));
    const isShorthand = key?.[1] === name && /^\s*[,}]/.test(text.slice(span.end));
    return { start: span.start - (isShorthand ? key[0].length : 0), end: span.end, text: name };
  });
  return [...names, ...indentEdits(slice, source, indentation)];
}

export function needsSemicolon({ shape: { forward }, start, end }: IncomingSlice, { text }: SourceText): boolean {
  return start !== end && !/[;}]$/.test(text.slice(forward.region.start, forward.region.end));
}

/** Reindents every line after the first. */
function indentEdits(
  { start, end }: IncomingSlice,
  { text, tokens }: SourceText,
  indentation: string,
): readonly Edit[] {
  const old = indentationAt(text, start);
  const edits: Edit[] = [];
  for (let line = text.indexOf("\n", start) + 1; line > 0 && line < end; line = text.indexOf("\n", line) + 1) {
    const frozen = tokens.some(
      ({ kind, ...token }) => kind === "template" && token.start < line && line <= token.end - 1,
    );
    const present = indentationAt(text, line);
    if (frozen || /^[ \t]*\r?\n/.test(text.slice(line))) continue; // white space in a template literal is content
    const next = present.startsWith(old) ? indentation + present.slice(old.length) : indentation;
    if (next !== present) edits.push({ start: line, end: line + present.length, text: next });
  }
  return edits;
}
