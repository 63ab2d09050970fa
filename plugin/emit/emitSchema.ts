import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Protocol } from "../model/protocol.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { filesOf, outputExtension } from "./outputClasses.ts";

/** Emits `schema.ts`. */
export function emitSchema(protocol: Protocol, schema: ProtocolSchema, folder: string): EmittedFile {
  const header = printHeader(filesOf(protocol), [
    ["The types against which the runtime validates messages, configuration and stored state."],
  ]);
  const lines = [
    'import type { ProtocolSchema } from "riven/runtime";',
    "",
    "// prettier-ignore",
    `export const schema: ProtocolSchema = ${printJson(schema, "", LINE_WIDTH / 2)}${hasObjectMember(schema) ? " as const" : ""};`,
  ];
  return { path: `${folder}/schema${outputExtension(protocol)}`, text: `${header}${lines.join("\n")}\n` };
}

/** Tests for a key such as `toString`, under which TypeScript would not infer the literal types of a schema. */
function hasObjectMember(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([name, item]) => name in Object.prototype || hasObjectMember(item));
}

/** Prints JSON with every value on one line if it fits in `width` columns. */
function printJson(value: unknown, indent: string, width: number): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const inner = `${indent}  `;
  const isArray = Array.isArray(value);
  const items = Object.entries(value).flatMap(([name, item]) => {
    const label = isArray ? "" : `${JSON.stringify(name)}: `;
    return item === undefined ? [] : [label + printJson(item, inner, LINE_WIDTH - inner.length - label.length - 1)];
  });
  const [open, close] = isArray ? (["[", "]"] as const) : (["{", "}"] as const);
  const line = `${open}${items.join(", ")}${close}`;
  if (items.length === 0 || (line.length <= width && !line.includes("\n"))) return line;
  return `${open}\n${inner}${items.join(`,\n${inner}`)}\n${indent}${close}`;
}
