/**
 * Executes the assignment, definition and deletion of a property, and decides which write to the state each one is.
 *
 * Exact, as an increment of `jobs[m.id].tries` that observes nothing:
 *
 *     @On() retry(m: { id: string }) { const job = this.jobs.get(m.id); if (job) job.tries += 1; }
 *
 * Opaque, because the analysis describes no properties of a map:
 *
 *     @On() label(m: { text: string }) { (this.jobs as any).label = m.text; }
 */
import type { Term } from "../../model/term.ts";
import { leavesOf, samePath } from "../domain/choices.ts";
import { INDEX, type HeapObject, type Name } from "../domain/heap.ts";
import { ABSENT, NUMBER, primitive, STRING } from "../domain/types.ts";
import { bitsOf, isPrimitive, single, valuesOf, type Data, type Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, type Case } from "../memory/dispatch.ts";
import { nameOf } from "../memory/locals.ts";
import { peek } from "../memory/observe.ts";
import { publish } from "../memory/publish.ts";
import { update } from "../memory/state.ts";
import { operand, unanalysed } from "./operators.ts";
import { pathTo } from "../memory/helpers.ts";
import {
  acceptsElement,
  elementBits,
  kindOf,
  access,
  checkBrand,
  arrowOf,
  withoutLocation,
  find,
  prototypeOf,
  inherited,
  writable,
  checkWritable,
  holes,
  moveElements,
} from "./properties.ts";

/** Finds the accessors that a store to a key may meet. */
function accessorsOf(run: Activation, target: Case, key: Data): Value | undefined {
  const mayHaveOwn =
    target.kind === "local"
      ? target.object.log.some((entry) =>
          valuesOf(entry).some((value) => value.kind !== "choice" && kindOf(value) === "accessor"),
        )
      : target.objects.some((object) =>
          run.heap.lookup(object, nameOf(key)).objects.some(({ kind }) => kind === "accessor"),
        );
  const mayBeAccessor = (value: Value | undefined): boolean =>
    value !== undefined && leavesOf(run.terms, value).some(isAccessor);
  const mayInherit =
    !mayHaveOwn && typeof prototypeOf(target) === "object" && mayBeAccessor(inherited(run, target, key));
  // An own property hides an inherited accessor.
  const found = mayHaveOwn || mayInherit ? find(run, target, key) : undefined;
  return mayBeAccessor(found) ? found : undefined;
}

function isAccessor(leaf: Case): boolean {
  return leaf.kind === "local" ? leaf.object.kind === "accessor" : leaf.objects.some(({ kind }) => kind === "accessor");
}

export function store(run: Activation, object: Value, key: Value, value: Value, hint?: "update" | "default"): void {
  access(run, object, key, [value], true, (target, name) => {
    if (nameOf(name) === "__proto__") return unanalysed(run, "a change of a prototype", [target, value]);
    checkBrand(run, target, name);
    if (kindOf(target) === "function" && run.phase === "handler")
      run.mayThrowAnyway("a property of a function may be read-only, and then this write throws");
    const accessors = accessorsOf(run, target, name);
    if (accessors === undefined) return put(run, target, name, run.refine(value), { hint });
    return dispatch(run, accessors, (member) => {
      if (!isAccessor(member)) return put(run, target, name, run.refine(value), { hint });
      if (arrowOf(member) !== undefined) return unanalysed(run, "an assignment to an arrow member", [target, value]);
      const setter = find(run, withoutLocation(member), run.constant("set"));
      return isPrimitive(setter)
        ? run.fail("the property has no setter")
        : run.world.call(run, setter, target, [value]);
    });
  });
}

export function define(run: Activation, object: Value, key: Value, value: Value, hidden?: true): void {
  access(run, object, key, [value], true, (target, name) => put(run, target, name, run.refine(value), { hidden }));
}

function put(
  run: Activation,
  target: Case,
  key: Data,
  value: Value,
  { hint, hidden }: { readonly hint?: "update" | "default" | undefined; readonly hidden?: true | undefined },
): Value {
  const [kind, name] = [kindOf(target), nameOf(key)];
  if (kind === undefined) return run.fail("a primitive has no properties to assign");
  if (kind === "array" && name === "length") return setLength(run, target, value);
  if (prototypeOf(target) === "URL" && URL_PARTS.has(name ?? "")) {
    run.mayThrow("a URL throws for some values");
    return changeInstance(run, target, operand(run, value).term);
  }
  const hasElements = kind === "array" || kind === "bytes";
  const isElement = hasElements && (name === undefined || INDEX.test(name));
  const hasProperties = kind === "record" || kind === "function" || kind === "accessor";
  if (!isElement && !hasProperties) {
    return unanalysed(run, "an assignment to a property of a value that is not a record", [target, value]);
  }
  if (target.kind === "local") {
    checkWritable(run, target.object);
    const staysHidden = target.object.log.some(
      (entry) => entry.kind === "put" && entry.hidden === true && nameOf(entry.key) === name,
    );
    // Private names are identified by their declarations, but each evaluation of a class creates its own.
    const redefinesPrivateName = hidden === true && staysHidden && name?.startsWith("#") === true;
    if (redefinesPrivateName && !leavesOf(run.terms, value).some(isAccessor))
      return unanalysed(run, "a private name of a class that is evaluated twice", [target, value]);
    run.mutate(target.object, { kind: "put", key, value, ...((hidden ?? staysHidden) && { hidden: true }) });
    return run.undefined;
  }
  putInHeap(run, target, key, value, hint);
  return run.undefined;
}

function putInHeap(run: Activation, target: Data, key: Data, value: Value, hint?: "update" | "default"): void {
  const [kind, name] = [kindOf(target), nameOf(key)];
  const path = target.location && pathTo(run, { objects: target.objects, location: target.location }, key.term);
  const stored = kind === "bytes" ? toElement(run, target, value) : value;
  const isLength = key.term.kind === "read" && key.term.cell.aspect === "size";
  const isListInState = kind === "array" && path !== undefined;
  if (isListInState && name === undefined && !isLength)
    run.mayThrow("a list in the state throws for a number that is no index", undefined, run.span, [key.term]);
  const term = peek(run, stored);
  const type = publish(run, stored, path);
  for (const object of writable(run, target)) {
    const isHole =
      kind === "array" && (name === undefined || ((object.properties.get(name)?.bits ?? ABSENT) & ABSENT) !== 0);
    run.heap.add(object, name, type);
    if (isHole) run.heap.add(object, undefined, primitive(ABSENT));
  }
  const amount =
    hint === "update" && path !== undefined && (bitsOf(value) & ~NUMBER) === 0
      ? incrementOf(run, term, path)
      : undefined;
  const assignment = hint === "default" ? "putIfAbsent" : "set";
  const operation = amount === undefined ? assignment : "increment";
  update(run, target, { key: key.term, name, operation, term: amount ?? term, value: stored });
}

/** A typed array wraps, clamps or rounds a value, so after `counts[i] = 256` no term describes the element. */
function toElement(run: Activation, array: Data, value: Value): Data {
  const { term, bits } = operand(run, value);
  if (!acceptsElement(array, bits)) run.mayThrow("a typed array throws for a value of another type");
  return run.data(run.terms.opaque("an element of a typed array", [term]), primitive(elementBits(array)));
}

const URL_PARTS: ReadonlySet<string> = new Set(
  "href protocol username password host hostname port pathname search hash".split(" "),
);

/**
 * Changes an instance of the library, such as a date. The rules take a date in the state or in a message for a value,
 * so those are excluded.
 */
export function changeInstance(run: Activation, instance: Case, term: Term): Value {
  const isOwn = ({ kind, origin }: HeapObject): boolean => kind === "instance" && origin === run.phase;
  if (instance.kind === "local" || instance.location !== undefined || !instance.objects.every(isOwn)) {
    const what = "a change to a date or a URL that may belong to the state, a message or a module";
    return unanalysed(run, { what, fix: "change a copy, as in `new Date(date)`" }, [instance]);
  }
  if (instance.objects.length > 0) update(run, instance, { operation: "set", term });
  return run.undefined;
}

/** Recognises `cell += amount` whose result is unused. The read is then no observation, and is dropped. */
function incrementOf(run: Activation, term: Term, path: readonly Term[]): Term | undefined {
  const [old, amount] = term.kind === "pure" && (term.op === "+" || term.op === "-") ? term.args : [];
  if (term.kind !== "pure" || amount === undefined) return undefined;
  if (old?.kind !== "read" || old.gives !== "number") return undefined;
  const event = run.log.events.findLast((logged) => logged.kind === "read" && logged.term === old);
  if (
    event?.kind !== "read" ||
    event.access.after !== run.log.effects ||
    !samePath([run.terms.literal(old.cell.field), ...old.cell.keys], path)
  )
    return undefined;
  event.dropped = true;
  if (term.op === "+") return amount;
  return amount.kind === "literal" && typeof amount.value === "number"
    ? run.terms.literal(-amount.value)
    : run.terms.pure("-", [amount]);
}

function setLength(run: Activation, array: Case, value: Value): Value {
  const { term } = operand(run, value);
  const isCleared = term === run.terms.literal(0);
  if (!isCleared) run.mayThrow("`length` throws for a value that is no length");
  moveElements(run, array, [term], isCleared ? single() : holes(run));
  return run.undefined;
}

export function remove(run: Activation, object: Value, key: Value): Value {
  return access(run, object, key, [], true, (target, name) => {
    const kind = kindOf(target);
    if (kind === undefined) {
      if (bitsOf(target) & STRING) run.mayThrow("`delete` throws for the length and the characters of a string");
      return run.constant(true);
    }
    if (kind === "array" && nameOf(name) === "length") return run.fail("`delete` throws for the length of an array");
    if (kind !== "record" && kind !== "array")
      return unanalysed(
        run,
        {
          what: "`delete` on a value that may be a map, a set, a date or bytes, as one of the type `any` may",
          fix: "copy the record with a spread first",
        },
        [target],
      );
    if (target.kind === "local") {
      checkWritable(run, target.object);
      run.mutate(target.object, { kind: "remove", key: name });
    } else {
      // Recovery defines every durable field, so `"vote" in this` would reveal the restart of a single component.
      const mayBeDurable = run.instance.durable?.some((field) => field === (nameOf(name) ?? field)) === true;
      if (mayBeDurable && target.objects.some((candidate) => candidate === run.instance.root))
        return unanalysed(run, { what: "`delete` of a durable field", fix: "assign `undefined`" }, [target]);
      // The runtime may have turned the properties of an instance into accessors, as it does with the fields of a role.
      if (typeof prototypeOf(target) === "object")
        run.mayThrow("`delete` may throw for an instance of a class in the state");
      for (const changed of writable(run, target)) markAbsent(run, changed, nameOf(name));
      update(run, target, { key: name.term, name: nameOf(name), operation: "delete" });
    }
    return run.constant(true);
  });
}

function markAbsent({ heap }: Activation, object: HeapObject, name: Name): void {
  for (const own of object.properties.keys())
    if (name === undefined || own === name) heap.add(object, own, primitive(ABSENT));
  if (object.kind === "array") heap.add(object, undefined, primitive(ABSENT));
}
