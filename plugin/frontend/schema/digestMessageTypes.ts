/** Lets two builds check that they exchange the same messages. */
import { lookUp } from "../../model/lookUp.ts";
import { createHash } from "node:crypto";
import type { Definitions, ProtocolSchema, Schema } from "../../../decorators/schema.ts";

/**
 * Digests the payload types of all handlers. The names of types, comments, `readonly` and the order of properties do
 * not affect the result.
 */
export function digestMessageTypes({ roles, definitions }: ProtocolSchema): string {
  const messages = Object.entries(roles).flatMap(([role, { handlers }]) =>
    Object.entries(handlers).map(([name, { payload }]) => `${role}.${name}(${canonicalText(payload, definitions)})`),
  );
  return createHash("sha256").update(messages.sort().join("\n")).digest("hex").slice(0, 16);
}

/** Prints a schema, then the recursive types that it reaches, numbered in the order of their first use. */
function canonicalText(schema: Schema | undefined, definitions: Definitions): string {
  const reached: string[] = [];
  const print = (root: Schema | undefined): string =>
    JSON.stringify(root ?? null, (_, value: Schema | null) => {
      if (value?.kind === "object")
        return { ...value, properties: value.properties.toSorted((a, b) => (a.name < b.name ? -1 : 1)) };
      if (value?.kind !== "reference") return value;
      if (!reached.includes(value.name)) reached.push(value.name);
      return reached.indexOf(value.name);
    });
  const texts = [print(schema)];
  for (const name of reached) texts.push(print(lookUp(definitions, name)));
  return texts.join(";");
}
