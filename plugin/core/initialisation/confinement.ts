/**
 * Decides whether the runtime sees all state that a role's code can reach, whatever that code does. It executes no
 * handler: it follows the initial objects, and every variable and library name that their functions mention. See
 * rules/partitioning/checkedAtRunTime.ts.
 */
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { Confinement } from "../../model/protocol.ts";
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { isEmptyCollection, isOfModule, type HeapObject } from "../domain/heap.ts";
import type { Closure } from "../domain/values.ts";
import { directUses } from "../ir/directUses.ts";
import { isUnnamedField, type Slot } from "../ir/ir.ts";
import { isAssignable, librariesOf, untranslatedUses } from "../ir/uses.ts";
import { canonicalName, findRow } from "../library/table.ts";
import type { World } from "../memory/activation.ts";
import { freezableObjects, objectsIn, withParts, type TopLevel } from "./constants.ts";
import { bindingOf, changedBy, hasState } from "./moduleState.ts";

/** The globals and the modules of Node that keep no state between calls, apart from those with a row. */
const STATELESS: ReadonlySet<string> = new Set(
  [
    "Reflect Symbol Proxy WeakMap WeakSet AggregateError escape unescape atob btoa ArrayBuffer DataView",
    "Int8Array Uint8ClampedArray Int16Array Uint16Array Int32Array Uint32Array Float32Array Float64Array",
    "BigInt64Array BigUint64Array buffer# crypto# path# path/posix# querystring# string_decoder# url# util#",
  ].flatMap((names) => names.split(" ")),
);

const MAKE_A_FIELD = "keep data that changes in a field of the role, and declare the rest as a top-level `const`";

/** Also notes the variables and settings that it meets as used, so that the runtime freezes and compares them. */
export function examineConfinement(world: World, root: HeapObject, topLevel: TopLevel, span: Span): Confinement {
  const freezable = freezableObjects(world, topLevel);
  const reached = new Set(withParts([root, ...(root.callbacks ?? [])]));
  for (const object of reached) {
    const why = whyUnwatched(object, freezable);
    const closure = laterCode(object, topLevel);
    const leak =
      object.escape ??
      object.exposure ??
      (why === undefined ? closure && leakIn(world, closure, root) : { why, span: object.createdAt ?? span });
    if (leak !== undefined) return { leak: { why: leak.why, span: leak.span.file === "" ? span : leak.span } };
    for (const name of object.settings?.keys() ?? []) object.settings?.set(name, "used");
    for (const binding of closure?.code().mentions.flatMap((slot) => bindingOf(world, closure, slot) ?? []) ?? []) {
      world.readVariables.add(binding);
      for (const part of withParts(objectsIn(binding))) reached.add(part);
    }
  }
  const collections = [...root.properties].flatMap(([field, { objects }]) => {
    const depth = depthOfCollection(objects, [root]);
    return depth === undefined ? [] : [[field, depth] as const];
  });
  return { collections: Object.fromEntries(collections) };
}

/** Returns the code of a function, unless that is `pure`, or is the constructor of a role and so has run already. */
function laterCode({ callee }: HeapObject, { isOnlyCalledByRuntime }: TopLevel): Closure | undefined {
  if (callee?.kind !== "closure") return undefined;
  const code = callee.closure.code();
  const isConstructor = code.kind === "base" || code.kind === "derived";
  return isConstructor && isOnlyCalledByRuntime(code) ? undefined : callee.closure;
}

function whyUnwatched(object: HeapObject, freezable: ReadonlySet<HeapObject>): Reason | undefined {
  const { origin, kind, regexp, drawn, properties, prototype } = object;
  const fix = "create it in the handler that uses it";
  if (origin === "library") return undefined;
  if (drawn !== undefined)
    return { what: "a clock reading or a draw of the constructor", fix: "pass it as an argument" };
  if (kind === "regexp" && /[gy]/.test(regexp?.flags ?? "g"))
    return { what: "the position of a regular expression with the flag `g` or `y`", fix };
  const isImmutable = prototype === "TextEncoder" || freezable.has(object);
  if (["bytes", "instance", "iterator", "promise", "timeout"].includes(kind) && !isImmutable)
    return { what: `an initial \`${typeof prototype === "string" ? prototype : kind}\``, fix };
  if (isOfModule(object))
    return hasState(object) && !isImmutable
      ? { what: "an object that cannot be frozen", fix: MAKE_A_FIELD }
      : undefined;
  return [...properties.keys()].some(isUnnamedField)
    ? { what: "a `#` field of an initial object", fix: "use the `private` modifier" }
    : undefined;
}

function leakIn(world: World, closure: Closure, root: HeapObject): OpaqueConstruct | undefined {
  const code = closure.code();
  const write = directUses(code).find((use) => changedBy(world, closure, use).length > 0);
  if (write !== undefined) return { why: { what: "state outside the role", fix: MAKE_A_FIELD }, span: write.span };
  const variable = code.mentions.find((slot) => hidesState(world, closure, slot, root));
  if (variable !== undefined)
    return { why: { what: `the variable \`${variable.name}\``, fix: MAKE_A_FIELD }, span: code.span };
  const name = librariesOf(code.region).map(canonicalName).find(mayKeepState);
  const fix = "wrap a function in `pure`, a logger in `sink`, or a service in `port`";
  return name === undefined ? undefined : { why: { what: `\`${name.replace("#", ".")}\``, fix }, span: code.span };
}

/** Tests for a variable that may change, or that leads to initial state without passing the membrane. */
function hidesState(world: World, closure: Closure, slot: Slot, root: HeapObject): boolean {
  const binding = bindingOf(world, closure, slot);
  if (binding?.value === undefined || binding.escape !== undefined) return true;
  const isUntranslated = untranslatedUses(closure.code()).some(({ mentions }) => mentions.includes(slot));
  if (isAssignable(slot) && (slot.global !== undefined || isUntranslated)) return true;
  const isData = ({ kind }: HeapObject): boolean => kind !== "function" && kind !== "handle";
  return objectsIn(binding).some((object) => object !== root && object.origin === "constructor" && isData(object));
}

function mayKeepState(name: string): boolean {
  return (findRow(name) ?? findRow(`new ${name}`)) === undefined && !STATELESS.has(name.replace(/#.*/, "#"));
}

/** Counts the properties on the way to the nearest empty map, set or dictionary. */
function depthOfCollection(objects: readonly HeapObject[], seen: readonly HeapObject[]): number | undefined {
  const own = objects.filter((object) => object.origin === "constructor" && !seen.includes(object));
  if (own.length === 0) return undefined;
  const isKeyed = ({ kind, prototype }: HeapObject): boolean => kind !== "array" && typeof prototype !== "object";
  if (own.some((object) => isEmptyCollection(object) && isKeyed(object))) return 0;
  const parts = own.flatMap(({ properties }) => [...properties.values()]).flatMap((type) => type.objects);
  const depth = depthOfCollection(parts, [...seen, ...own]);
  return depth === undefined ? undefined : depth + 1;
}
