/**
 * Splits a value into cases that one operation can handle: a local object, or values of one kind and prototype. The
 * operation then runs once for each case, under the condition of that case.
 *
 * Tracked exactly, as a write to `urgent` if `m.isUrgent`, and to `normal` otherwise:
 *
 *     (m.isUrgent ? this.urgent : this.normal).add(m.id);
 *
 * Opaque, because unanalysed code has received the object, so no list of its cases is complete:
 *
 *     register(LIMITS); // at the top level; `register` has no source
 *     @On() put(m: { id: string }) { this.totals.set(m.id, LIMITS.max); }
 */
import type { Term } from "../../model/term.ts";
import { flatten, leavesOf } from "../domain/choices.ts";
import { prototypesOf } from "../domain/classes.ts";
import { narrowed } from "../domain/guard.ts";
import type { HeapObject, ObjectKind } from "../domain/heap.ts";
import { ANY, BIGINT, BOOLEAN, NULLISH, NUMBER, primitive, STRING, TRUTHY, union, type Type } from "../domain/types.ts";
import { bitsOf, type Data, type LocalReference, type Value } from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import { branch } from "./branches.ts";
import { resolve } from "./locals.ts";
import { peek } from "./observe.ts";
import { inspect, useEscaped } from "./state.ts";

export type Case = (Data | LocalReference) & Pick<Value, "site">;

/** More alternatives than this are not told apart, because nested dispatch would multiply them. */
const MAX_ALTERNATIVES = 256;

/**
 * Applies an operation to each case of a value, under the condition of that case.
 *
 * @param ignores Tells that the operation does not depend on a prototype. Instances and plain records may then form one
 * case.
 */
export function dispatch(
  run: Activation,
  given: Value,
  operation: (operand: Case) => Value,
  writes = false,
  ignores?: (prototype: HeapObject) => boolean,
): Value {
  const value = resolve(run, given, writes);
  if (value.kind === "choice" && value.size > MAX_ALTERNATIVES) return tooMany(run, value);
  const visit = (alternative: Value): Value => {
    const site = value.site === undefined ? {} : { site: value.site };
    if (alternative.kind === "local") return operation({ ...alternative, ...site });
    if (alternative.kind === "data") return split(run, orUnknown(run, { ...alternative, ...site }), operation, ignores);
    if (alternative.size === 0) return split(run, flatten(run.terms, alternative), operation);
    return branch(
      run,
      alternative.on,
      () => visit(run.refine(alternative.yes)),
      () => visit(run.refine(alternative.no)),
      { span: run.siteOf(value) },
    );
  };
  return visit(value);
}

/** Lets the heap describe the alternatives, which merges them in the next pass. Gives up if it already does. */
function tooMany(run: Activation, value: Value): Value {
  const why = "a value with too many alternatives";
  const { version } = run.heap;
  for (const leaf of leavesOf(run.terms, value))
    if (leaf.kind === "local" && leaf.object.kind === "record") run.heap.leaveToHeap(leaf.object.site);
  return run.heap.version === version ? run.giveUp(why) : run.meetUnknown(why);
}

/**
 * The description of an escaped object proves nothing, not even that an operation throws or finds nothing. A role's
 * handler that uses one is opaque. Other code continues, also with the alternative that the object is any value. Calls
 * check their callees.
 */
function orUnknown(run: Activation, value: Data): Data {
  const escaped = value.objects.find(
    ({ escape, kind }) => escape !== undefined && kind !== "foreign" && kind !== "function",
  );
  if (escaped?.escape === undefined) return value;
  if (run.phase !== "handler") return { ...value, ...union(value, useEscaped(run, escaped.escape)) };
  inspect(run, [escaped], undefined);
  return value;
}

function split(
  run: Activation,
  value: Data,
  operation: (operand: Case) => Value,
  ignores?: (prototype: HeapObject) => boolean,
): Value {
  if (isOneCase(value)) return operation(value);
  const mayMerge = run.phase === "handler" && value.objects.length > 1;
  const areAlike =
    ignores !== undefined && mayMerge && value.objects.every((object) => actsAsRecord(run, object, ignores));
  const groups = new Map<string, Type>();
  for (const [name, bits] of PRIMITIVE_GROUPS) if (value.bits & bits) groups.set(name, primitive(value.bits & bits));
  for (const object of value.objects) {
    const name = areAlike ? "record of Object" : groupOf(object);
    groups.set(name, { bits: 0, objects: [...(groups.get(name)?.objects ?? []), object] });
  }
  const visit = ([first, ...others]: readonly (readonly [string, Type])[]): Value => {
    if (first === undefined) {
      run.control.reachable = false;
      return run.never;
    }
    const own = (): Value => operation(groups.size === 1 ? value : { ...value, ...first[1] });
    if (others.length === 0) return own();
    const test =
      first[0] === NULLISH_GROUP
        ? nullishTest(run, value)
        : run.terms.pure({ kind: "typeTest", group: first[0] }, [value.term]);
    return branch(run, test, own, () => visit(others));
  };
  return visit([...groups]);
}

/** Recognises the usual operands, which need no grouping: one object, or primitives of one type. */
function isOneCase({ bits, objects }: Type): boolean {
  if (objects.length > 0) return objects.length === 1 && bits === 0;
  return bits !== 0 && PRIMITIVE_GROUPS.some(([, group]) => (bits & ~group) === 0);
}

/** Tests for a record, or for an instance whose prototypes do not matter to the operation. */
function actsAsRecord(run: Activation, object: HeapObject, ignores: (prototype: HeapObject) => boolean): boolean {
  const holdsFields = object === run.instance.root || object.helper !== undefined;
  return object.kind === "record" && !holdsFields && prototypesOf(object)?.every(ignores) === true;
}

const NULLISH_GROUP = "missing";

const PRIMITIVE_GROUPS = [
  [NULLISH_GROUP, NULLISH],
  ["a string", STRING],
  ["a number", NUMBER],
  ["a boolean", BOOLEAN],
  ["a bigint", BIGINT],
] as const;

/** Each object of these kinds behaves in its own way, and so is a case of its own. */
const SEPARATE_KINDS: ReadonlySet<ObjectKind> = new Set(["function", "handle", "foreign", "regexp", "accessor"]);

function groupOf({ id, kind, prototype }: HeapObject): string {
  if (SEPARATE_KINDS.has(kind)) return `object ${String(id)}`;
  return `${kind} of ${typeof prototype === "object" ? prototype.objects.map((base) => base.id).join() : (prototype ?? "null")}`;
}

/** Returns the condition that a value is null or undefined. */
export function nullishTest({ terms }: Activation, { term }: Data): Term {
  if (terms.isObjectRead(term)) return terms.not(term);
  const test = terms.pure("==", [term, terms.literal(undefined)]);
  terms.imply(test, { subject: term, whenTrue: NULLISH, whenFalse: ANY & ~NULLISH });
  return test;
}

/** Notes that using a value throws if it is null or undefined, and returns its other alternatives. */
export function required(run: Activation, given: Value): Value {
  const value = run.refine(given);
  if ((bitsOf(value) & NULLISH) === 0) return value;
  const why = "the value may be missing, and then this throws";
  const rest = run.refine(value, ANY & ~NULLISH);
  if (bitsOf(rest) === 0) return run.fail(why);
  const leaves = leavesOf(run.terms, value);
  const isMissing = leaves.some(
    (leaf) => leaf.kind === "data" && (leaf.bits & NULLISH) !== 0 && leaf.isPresent !== true,
  );
  if (isMissing) run.mayThrow(why, peek(run, value));
  const subject = subjectOfFacts(value);
  // This also decides an earlier `nullishTest`, such as that of the spread in `{ ...entry, n: entry.n + 1 }`.
  const bits = value.kind === "data" && run.terms.isObjectRead(value.term) ? TRUTHY : ANY & ~NULLISH;
  if (subject !== undefined) run.control.guard = narrowed(run.control.guard, subject, bits);
  return rest;
}

/** Returns the key under which a guard keeps its facts about a value. */
function subjectOfFacts(value: Value): object | undefined {
  if (value.kind === "data") return value.term;
  return value.kind === "choice" && value.size > 0 ? value.identity : undefined;
}
