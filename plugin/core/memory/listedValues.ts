/**
 * Decides whether a computed member name is one of a few known strings, and lists them.
 *
 * Accepted, because the runtime validates `m.op`, so the call is either `add` or `delete`:
 *
 *     @On() apply(m: { id: string; op: "add" | "delete" }) { this.seen[m.op](m.id); }
 *
 * Opaque, because nothing checks a cast, and the name could be "clear":
 *
 *     @On() apply(m: { id: string; op: string }) { this.seen[m.op as "add"](m.id); }
 */
import { pureForm } from "../../model/pureForm.ts";
import type { Term } from "../../model/term.ts";
import { isAsReceived, type HeapObject } from "../domain/heap.ts";
import { NOTHING, present, union, type Type } from "../domain/types.ts";
import type { Activation } from "./activation.ts";

/** Each value costs one execution of the code that uses it. */
const MAX_VALUES = 64;

/** Returns undefined unless the term is certainly one of a few strings. */
export function listedValues(run: Activation, term: Term): readonly string[] | undefined {
  if (term.kind === "literal") return typeof term.value === "string" ? [term.value] : undefined;
  if (term.kind !== "pure") return declaredValues(run, term);
  const form = pureForm(term);
  const operands = term.args.slice(form?.kind === "conditional" ? 1 : 0).map((arg) => listedValues(run, arg));
  if (!operands.every((values) => values !== undefined)) return declaredValues(run, term);
  if (operands.reduce((count, { length }) => count * length, 1) > MAX_VALUES) return undefined;
  if (form?.kind === "conditional") return operands.flat();
  if (form?.kind === "template") return concatenations(operands, form.texts);
  return form?.kind === "binary" && form.operator === "+" ? concatenations(operands, []) : undefined;
}

function concatenations(holes: readonly (readonly string[])[], texts: readonly string[]): readonly string[] {
  return holes.reduce(
    (starts, values, i) => starts.flatMap((start) => values.map((value) => start + value + (texts[i + 1] ?? ""))),
    [texts[0] ?? ""],
  );
}

/** Lists the literals in the type of a part of the message. The runtime then validates it for every sender. */
function declaredValues(run: Activation, term: Term): readonly string[] | undefined {
  const { owner, name = "" } = stepTo(run, term) ?? {};
  const records = owner && receivedObjects(run, owner);
  const values = records?.flatMap(({ tags }) => tags?.get(name));
  if (records === undefined || !values?.every((value) => typeof value === "string")) return undefined;
  for (const { flags } of records) flags.add("literalsAssumed");
  return values;
}

/** Finds the objects of the message that a term may denote, if nothing changes them or the path to them. */
function receivedObjects(run: Activation, term: Term): readonly HeapObject[] | undefined {
  const { bits, objects } = receivedType(run, term) ?? NOTHING;
  return objects.length > 0 && bits === 0 && objects.every(isAsReceived) ? objects : undefined;
}

function receivedType(run: Activation, term: Term): Type | undefined {
  if (term === run.terms.payload([])) return run.instance.payloads?.get(run.name);
  const { owner, name } = stepTo(run, term) ?? {};
  const owners = owner && receivedObjects(run, owner);
  if (owners?.every(({ kind }) => kind === (name === undefined ? "array" : "record")) !== true) return undefined;
  const type = owners.map((object) => run.heap.lookup(object, name)).reduce(union);
  // A loop visits only the elements that exist.
  return name === undefined ? present(type) : type;
}

/** Splits a property or, without a name, an element from its owner. */
function stepTo({ terms }: Activation, term: Term): { owner: Term | undefined; name?: string | undefined } | undefined {
  if (term.kind === "element") return { owner: term.of };
  if (term.kind === "payload") return { owner: terms.payload(term.path.slice(0, -1)), name: term.path.at(-1) };
  if (term.kind !== "pure") return undefined;
  const form = pureForm(term);
  return form?.kind === "property" ? { owner: term.args[0], name: form.name } : undefined;
}
