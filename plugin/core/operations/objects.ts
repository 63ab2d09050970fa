/**
 * Creates objects, and decides what a name from outside the program stands for: a member of the library, or of a handle
 * such as `peers(…)`, `self()` or a `Ref`.
 *
 * Exact, because the library table has a row for `Math.abs`, and `id` is a member of every `Ref`:
 *
 *     @On() put(m: { n: number }, from: Ref<Client>) { this.totals.set(from.id, Math.abs(m.n)); }
 *
 * Opaque, because the table has no row for `WeakMap`:
 *
 *     @On() put(m: { n: number }) { this.total = new WeakMap([[m, 1]]).get(m) ?? 0; }
 */
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { lookUp } from "../../model/lookUp.ts";
import { operatorId, propertyOperator, type Operator } from "../../model/operator.ts";
import type { Term } from "../../model/term.ts";
import { applicationFunction } from "../domain/declaredTypes.ts";
import {
  defaultPrototype,
  hasMember,
  isWritten,
  type Escape,
  type HeapObject,
  type ObjectKind,
  isSender,
} from "../domain/heap.ts";
import { NUMBER, pointerTo, primitive, STRING } from "../domain/types.ts";
import type { Data, LocalObject, Value, Callee, Handle } from "../domain/values.ts";
import { DECORATORS } from "../library/decoratorRows.ts";
import { canonicalName, findRow, isOfPackage } from "../library/table.ts";
import type { Activation } from "../memory/activation.ts";
import { escape, addPrototype, describeAsEmpty, summarise } from "../memory/publish.ts";
import type { Reason } from "../../model/reason.ts";

/**
 * Creates an object. It is described precisely, unless an earlier pass has found that an object of this site changes
 * after its description was duplicated. Only the heap describes it then.
 */
export function allocate(
  run: Activation,
  kind: ObjectKind,
  tag = "",
  prototype: LocalObject["prototype"] | null = defaultPrototype(kind),
): Value {
  const site = run.site(kind, tag);
  if (!site.flags.has("describedTwice") || !isWritten(site)) {
    const reference = run.local(kind, site);
    reference.object.prototype = prototype ?? undefined;
    return reference;
  }
  const type =
    typeof prototype === "object" && prototype !== null ? summarise(run, prototype) : (prototype ?? undefined);
  addPrototype(run, site, type);
  describeAsEmpty(run, site);
  run.heap.flag(site, "shared");
  return run.data(run.terms.opaque("an object that is only summarised", []), pointerTo(site));
}

function functionObject(run: Activation, op: Operator, callee: Callee): Data {
  const key = operatorId({ op, args: [] });
  const object = run.heap.object(key, "function", "library", (created) => (created.callee = callee));
  return run.data(run.terms.pure(op, []), pointerTo(object));
}

/** Maps common members that the library table lacks to the replacement that a diagnostic suggests. */
const ALTERNATIVES: ReadonlyMap<string, string> = new Map([
  ["Error.stack", "pass the error or its stack to the log as an argument of its own"],
  ["window", "omit `window.`, which Node does not have"],
  ["Symbol", "use a string as a marker, and a method that returns an array as an iterator"],
  ["AbortController", "cancel through an object of your own, with a flag and an arrow function to call"],
  ["WeakMap", "keep the value in a property of the object"],
  ...["ArrayBuffer", "DataView", ...[...TYPED_ARRAYS, "Buffer"].map((name) => `${name}.buffer`)].map(
    (name) => [name, "move the code that uses the raw memory into a `pure` function"] as const,
  ),
  ["Reflect.deleteProperty", "use the operator `delete`"],
  ["Object.getPrototypeOf", "copy an instance with `new`"],
]);

const WRAP_FUNCTION =
  "move the whole call into `pure((x: Data) => …)` if it is deterministic and has no effects, wrap a logger or a metric in `sink`, draw an id with `randomUUID` of `node:crypto`, or put I/O behind a `port`";
const IMPORTED_JSON = {
  what: "the content of a JSON module",
  fix: "import it where the system starts and pass it to the constructor, or make it a constant of a TypeScript module",
};
const WRAP_DECORATOR = "wrap the decorator in `inert` if it only records metadata";

/** Says why the analysis does not know a name. `own` is that name as the author writes it. */
function whyUnknown(run: Activation, name: string, own: string): Reason {
  if (name.includes(".json#")) return IMPORTED_JSON;
  if (name.includes("#"))
    return {
      kind: "unknown-member",
      what: `\`${own}\`, whose code is not part of this project`,
      fix: run.afterDecorator === undefined ? WRAP_FUNCTION : WRAP_DECORATOR,
    };
  if (own.startsWith("TypedArray."))
    return {
      what: `the member \`${own.slice(own.indexOf(".") + 1)}\` of a value of the type \`any\` or \`unknown\`, which may be a typed array`,
      fix: "declare the type of the field or the payload that holds the value, or call the member on `[...value]`, and store that copy if it changes",
    };
  return {
    kind: "unknown-member",
    what: `\`${own}\`, which is not known to be a function of the message and the state`,
    fix: ALTERNATIVES.get(own),
  };
}

/** Returns the value of a name from outside the program. */
export function libraryValue(run: Activation, given: string): Data {
  const name = canonicalName(given);
  const row = findRow(name);
  if (row?.class === "constant") return run.constant(row.value);
  if (row !== undefined) return functionObject(run, { kind: "libraryValue", name }, { kind: "library", name, row });
  // A namespace or a default export goes by the name of its package.
  const own = name
    .replace(/#(?:default)?$/, "")
    .replace(/^.*#/, "")
    .replace(".prototype.", ".");
  const cause: Escape = { why: whyUnknown(run, name, own), span: run.span, reported: false };
  if (/^Reflect\.get(?:Own)?Metadata$/.test(name))
    storeMetadata(run, [], { ...cause, keepsClasses: true, keepsRoles: true });
  // A decorator that code calls by hand changes the class that it receives. Riven's other functions only inspect one.
  const inspects = /^riven[#/]/.test(name) && !DECORATORS.has(own);
  return run.foreign({ ...cause, ...(inspects && { keepsClasses: true, keepsRoles: true }) }, isOfPackage(name));
}

/** Notes values of metadata, or code that can read them. They escape once there are both. */
export function storeMetadata(run: Activation, added: readonly Value[], cause?: Escape): void {
  const { values = [], reader = cause } = run.world.metadata ?? {};
  const all = [...values, ...added];
  run.world.metadata = { values: all, reader };
  if (reader !== undefined) escape(run, cause === undefined ? added : all, [], reader);
}

/** The classes of the library that this process knows, which tell a missing member from one without a row. */
function prototypeOf(name: string): object | undefined {
  const value: unknown = Reflect.get(globalThis, name);
  return typeof value === "function" ? (value.prototype as object) : undefined;
}

/** The properties that the library defines on instances, where no prototype shows them. */
const OWN_PROPERTIES: ReadonlySet<string> = new Set(["Error.stack", "RegExp.lastIndex", "Function.prototype"]);

/** Returns a member that an object inherits from a class of the library. Returns undefined if it has no such member. */
export function libraryMember(run: Activation, owner: string, name: string): Data | undefined {
  const real = prototypeOf(owner);
  const isError = real === Error.prototype || real instanceof Error;
  if (isError && name === "name") return run.constant(owner);
  if (isError && name === "message") return run.constant("");
  const own = `${owner}.prototype.${name}`;
  const isOwn = OWN_PROPERTIES.has(`${isError ? "Error" : owner}.${name}`);
  if (findRow(own) !== undefined || isOwn) return libraryValue(run, own);
  if (real !== undefined && !hasMember(real, name)) return undefined;
  return libraryValue(run, inheritsFromObject(real, name) ? `Object.prototype.${name}` : own);
}

/** Tests whether a member of a prototype is that of `Object.prototype`. An unknown prototype overrides nothing. */
function inheritsFromObject(prototype: object | undefined, name: string): boolean {
  if (!hasMember(Object.prototype, name)) return false;
  if (prototype === undefined) return true;
  return name !== "__proto__" && Reflect.get(prototype, name) === Reflect.get(Object.prototype, name);
}

/** Tests whether a member is an accessor of a class of the library, such as the `buffer` of bytes. */
export function isLibraryAccessor(owner: string, name: string): boolean {
  for (let holder = prototypeOf(owner) ?? null; holder !== null; holder = Reflect.getPrototypeOf(holder)) {
    const descriptor = Reflect.getOwnPropertyDescriptor(holder, name);
    if (descriptor !== undefined) return "get" in descriptor;
  }
  return name === "__proto__";
}

export function handleValue(run: Activation, object: HeapObject, term?: Term): Data {
  return run.data(term ?? run.terms.pure({ kind: "handle", id: object.id }, []), pointerTo(object));
}

/** Returns a handle that belongs to another one. */
export function derivedHandle(run: Activation, of: HeapObject, name: string, handle: Handle): HeapObject {
  return run.heap.object(`${String(of.id)} ${name}`, "handle", of.origin, (created) => (created.handle = handle));
}

/**
 * Returns the field under which terms and effects name a handle, and whether the handle is the `others` of that field.
 */
export function fieldOfHandle({ holdingFields, handle, id }: HeapObject): {
  readonly field: string;
  readonly others: boolean;
} {
  const others = handle?.kind === "peers" && handle.of !== undefined;
  const base = handle !== undefined && "of" in handle ? handle.of : undefined;
  return { field: base?.holdingFields[0] ?? holdingFields[0] ?? `#${String(id)}`, others };
}

/** Returns the term of a property of a set of peers. */
export function peersTerm(run: Activation, peers: HeapObject, name: "ids" | "size"): Term {
  const { field, others } = fieldOfHandle(peers);
  const term = run.terms.configuration(field, `${others ? ".others" : ""}.${name}`);
  return name === "size" ? run.terms.typed(term, "number", true) : term;
}

/** Returns a member of a set of peers. `each` marks the variable of a loop over all of them. */
export function memberOf(run: Activation, peers: HeapObject, id: Term, each: boolean): Data {
  const role = peers.handle?.kind === "peers" ? peers.handle.role : "";
  return handleValue(
    run,
    derivedHandle(run, peers, "member", { kind: "member", role, of: peers }),
    run.terms.pure(each ? "each node" : "node", [id]),
  );
}

/** Returns the id of a node, given the term of a reference to it. */
export function idOf(run: Activation, term: Term): Term {
  const [id] = term.kind === "pure" && (term.op === "node" || term.op === "each node") ? term.args : [];
  return id ?? run.terms.pure(propertyOperator("id"), [term]);
}

/** Reads a property of a handle. */
export function handleMember(
  run: Activation,
  { term }: Data,
  object: HeapObject,
  handle: Handle,
  name: string,
): Data | undefined {
  const { terms } = run;
  const text = (value: Term): Data => run.data(value, primitive(STRING));
  switch (handle.kind) {
    case "peers":
      if (name === "size") return run.data(peersTerm(run, object, name), primitive(NUMBER));
      if (name === "others")
        return handleValue(
          run,
          handle.of === undefined ? derivedHandle(run, object, name, { ...handle, of: object }) : object,
        );
      if (name !== "ids") return libraryMember(run, "Peers", name);
      return run.data(
        peersTerm(run, object, name),
        pointerTo(run.heap.object("ids", "array", "library", (ids) => (ids.elements = primitive(STRING)))),
      );
    case "member":
    case "sender":
    case "only": {
      if (name === "id") {
        if (handle.kind === "only") return text(terms.configuration(fieldOfHandle(object).field, ".id"));
        return text(isSender(object) ? terms.named("sender") : idOf(run, term));
      }
      const roles = handle.kind === "sender" ? handle.roles : [handle.role];
      if (!roles.every((role) => run.world.hasMember(role, name)))
        return run.giveUp(`\`${name}\` on a \`Ref\` whose role may lack it`);
      return functionObject(run, { kind: "sendMethod", message: name }, { kind: "send", message: name });
    }
    case "application": {
      const result = lookUp(handle.methods, name);
      if (result === undefined) return run.giveUp(`\`${name}\` on a handle whose parameter does not declare it`);
      const method = applicationFunction(run.heap, name, result);
      return run.data(terms.opaque("a method of a handle", [term]), pointerTo(method));
    }
    case "self":
      return name === "id" ? text(terms.named("self")) : libraryMember(run, "Object", name);
    case "journal":
      return libraryMember(run, "Journal", name);
    case "timers":
      return handleValue(run, derivedHandle(run, object, `timer ${name}`, { kind: "timer", name, of: object }));
    case "timer":
      return libraryMember(run, "Timer", name);
  }
}
