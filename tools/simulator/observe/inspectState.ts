/**
 * Builds the read-only view of a node that invariants receive between activations. It bypasses the membrane, so reads
 * are not observed.
 *
 * Each field is copied into frozen containers on its first read, so an invariant pays only for the fields that it uses.
 * Bytes and dates cannot be frozen and are only copied. Memberships and references are shared with the node, because
 * they cannot send outside a handler. So are isolated entries, which cannot be copied.
 *
 *     @Invariant() static ordered(nodes) { return nodes.all(Replica).every(({ log }) => log.sort()[0] === 1); }
 *
 * The `sort` would reorder the log of a running node. On the view it throws.
 */
import { isBound } from "../../../decorators/binding.ts";
import { contentOf, isLattice, latticeOver, type LatticeContent } from "../../../decorators/lattice.ts";
import {
  classOf,
  define,
  forwardPrivateFields,
  frozenMap,
  frozenSet,
  isDate,
  isEntry,
  isHidden,
  isInstance,
  isMap,
  kindOf,
  rawOf,
  roleSchemaOf,
  stateKeys,
  typedArrayTag,
  type ComponentHost,
  type Deployment,
  type FieldSlot,
} from "../../../runtime/index.ts";

/** Returns the view of a host's object. That of a client, a front or a coordinator has no state of the protocol. */
export function inspectHost({ roles, schema }: Deployment, { instance, view, fields }: ComponentHost): object {
  const role = roles.get(instance.role);
  const component = role?.components.find(({ name }) => name === instance.component);
  if (role?.external !== false || component?.isFront !== false || component.coordinates !== undefined) return view;
  const { isolated = [], foreign = false } = roleSchemaOf(schema, instance.role) ?? {};
  // An object of a package cannot be copied, so an invariant gets such fields as they are.
  const copied = fields.filter(({ name }) => !foreign || component.durable.includes(name));
  return inspectState(view, copied, instance.id, isolated);
}

/** @param fields The instance's state fields. */
export function inspectState(
  instance: object,
  fields: Iterable<FieldSlot>,
  id: string,
  isolated: readonly string[],
): object {
  const slots = new Map([...fields].map((slot) => [slot.name, slot]));
  const { constructor } = instance;
  const className = constructor.name;
  const view = Object.create(constructor.prototype as object) as object; // bypasses the late-field prototype
  for (const name of Object.getOwnPropertyNames(instance)) {
    const slot = slots.get(name);
    const held: unknown = slot === undefined ? Reflect.get(instance, name) : slot.value;
    const set = (): never => refuse(`${className}.${name} was assigned by an invariant, but invariants are read-only.`);
    if (slot !== undefined && typeof held !== "function") {
      const read = (): unknown => (isolated.includes(name) && isMap(held) ? frozenMap([...held]) : copy(slot.value));
      Object.defineProperty(view, name, { enumerable: true, get: onFirstUse(read), set });
    } else if (typeof held === "function") {
      // The closure has captured the real, mutable node.
      const get = (): never =>
        refuse(`${className}.${name} is a function in a field. Invariants can call only methods.`);
      Object.defineProperty(view, name, { get, set });
    } else if (isHidden(instance, name)) {
      Object.defineProperty(view, name, { value: forwardPrivateFields(held as object, view) });
    } else {
      Object.defineProperty(view, name, { enumerable: true, get: () => held, set });
    }
  }
  if (!("id" in view)) {
    const set = (): never => refuse("The id of a node was assigned by an invariant, but invariants are read-only.");
    Object.defineProperty(view, "id", { get: () => id, set });
  }
  return Object.freeze(view);
}

function refuse(message: string): never {
  throw new TypeError(message);
}

function onFirstUse<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => (made ??= { value: make() }).value;
}

/** @param copies The instances and records that have been copied, which may refer to each other in cycles. */
function copy(value: unknown, copies = new Map<object, object>()): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (isBound(value) || isEntry(value)) return value;
  const inner = (part: unknown): unknown => copy(part, copies);
  if (isLattice(value)) return Object.freeze(latticeOver(value, inner(contentOf(value)) as LatticeContent));
  switch (isInstance(value) ? "record" : kindOf(value)) {
    case "map":
      return frozenMap([...(value as ReadonlyMap<unknown, unknown>)].map(([key, entry]) => [key, inner(entry)]));
    case "set":
      return frozenSet([...(value as ReadonlySet<unknown>)].map(inner));
    case "array":
      return Object.freeze((value as readonly unknown[]).map(inner));
    case "record":
      return copies.get(value) ?? copyRecord(rawOf(value) ?? value, copies);
    case "bytes":
      return Buffer.isBuffer(value) ? Buffer.from(value) : (value as Uint8Array).slice();
    case "other":
      if (typedArrayTag(value) !== undefined) return (value as Float64Array).slice();
      return isDate(value) ? new Date(value) : value; // handlers can read it only if it is immutable
  }
}

function copyRecord(record: object, copies: Map<object, object>): object {
  const result = Object.create(classOf(record) ?? Object.prototype) as Record<string, unknown>;
  copies.set(record, result);
  for (const name of stateKeys(record)) {
    const value: unknown = Reflect.get(record, name);
    const call = (): never => refuse(`${name} is a function in a property. Invariants can call only methods.`);
    define(result, name, typeof value === "function" ? call : copy(value, copies));
  }
  return Object.freeze(result);
}
