/** Finds the discriminated union in the type of a payload, and narrows the type to each of its variants. */
import type { Definitions, ObjectSchema, Schema } from "../../../decorators/schema.ts";
import { alternativesOf } from "../../../decorators/schemaTests.ts";
import type { Variant } from "../../model/protocol.ts";

export interface PayloadVariant {
  /** `receive:deliver`. The label is the name of an enum member, or else the value. */
  readonly name: string;
  readonly variant: Variant;
  readonly input: Schema;
}

/** Each variant costs one analysis of the handler. */
const MAX_VARIANTS = 128;
const MAX_ENVELOPES = 3;

/**
 * Lists the variants of a message, or none if it has no discriminated union. The union is the payload itself or a
 * required property of an envelope, and the outermost one counts.
 */
export function variantsOf(message: string, payload: Schema, definitions: Definitions): readonly PayloadVariant[] {
  const tagsOf = ({ properties }: ObjectSchema, name: string): readonly Tag[] => {
    const property = properties.find((declared) => declared.name === name);
    const members =
      property === undefined || property.optional === true ? [] : alternativesOf(property.schema, definitions);
    return members.every(isTag) ? members : [];
  };

  function split(members: readonly ObjectSchema[], name: string): readonly Narrowed[] {
    if (members.some((member) => tagsOf(member, name).length === 0)) return [];
    const tags = new Map(members.flatMap((member) => tagsOf(member, name)).map((tag) => [tag.value, tag]));
    const groups = [...tags.values()].map((tag) => ({
      tag,
      own: members.filter((member) => tagsOf(member, name).some(({ value }) => value === tag.value)),
    }));
    if (groups.every(({ own }) => own.length === members.length)) return [];
    return groups.map(({ tag, own }) => {
      const narrowed = own.map((member) => withProperty(member, name, tag));
      const [only, other] = narrowed;
      return { tag, path: [name], input: only && !other ? only : { kind: "union", members: narrowed } };
    });
  }

  /** Looks for a union that is inside exactly `depth` envelopes. */
  function find(schema: Schema, depth: number): readonly Narrowed[] {
    const members = alternativesOf(schema, definitions);
    if (!members.every((member) => member.kind === "object")) return [];
    const [first, other] = members;
    if (first === undefined || (depth === 0) !== (other !== undefined)) return [];
    const candidates = first.properties.map(({ name, schema: inner, optional }) => {
      if (depth === 0) return split(members, name);
      return (optional === true ? [] : find(inner, depth - 1)).map(({ tag, path, input }) => ({
        tag,
        path: [name, ...path],
        input: withProperty(first, name, input),
      }));
    });
    return candidates.reduce((best, candidate) => (candidate.length > best.length ? candidate : best), []);
  }

  let found: readonly Narrowed[] = [];
  for (let depth = 0; depth <= MAX_ENVELOPES && found.length === 0; depth += 1) found = find(payload, depth);
  const taken = new Set<string>();
  return (found.length > MAX_VARIANTS ? [] : found).map(({ tag: { value, member }, path, input }) => {
    let label = (member ?? String(value)).replace(/[^\w$-]/g, "_");
    while (label === "" || taken.has(label)) label += "_";
    taken.add(label);
    return { name: `${message}:${label}`, variant: { message, path, value }, input };
  });
}

type Tag = Extract<Schema, { readonly kind: "literal" }> & { readonly value: Variant["value"] };

interface Narrowed {
  readonly tag: Tag;
  readonly path: readonly string[];
  readonly input: Schema;
}

function isTag(schema: Schema): schema is Tag {
  return schema.kind === "literal" && typeof schema.value !== "boolean";
}

function withProperty(object: ObjectSchema, name: string, schema: Schema): ObjectSchema {
  return {
    ...object,
    properties: object.properties.map((property) => (property.name === name ? { name, schema } : property)),
  };
}
