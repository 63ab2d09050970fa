/**
 * Carries state between a partition and its coordinator. Unlike a payload, a graph keeps aliases, cycles, classes and
 * references to nodes. Changes return as edits of the partition's own objects, so a timer or a suspended handler that
 * holds one sees them, and the log records only what differs.
 */
import { rawOf } from "../../../state/membraneViews.ts";
import { NodeReference } from "../../../system/references.ts";
import type { LogicalAddress } from "../../../wire/address.ts";
import { isDate } from "../../../wire/codec/dates.ts";
import { copyPayload } from "../../../wire/codec/copyPayload.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { classNameOf, classOf, kindOf, isObject } from "../../../wire/codec/plainData.ts";
import { bytesOf } from "../../../wire/codec/typedArrays.ts";
import { applyEdit, editsSince, itemsOf, keysOf, put, valueAt, type EntryEdit } from "./containers.ts";
import { isNumeral } from "../../../state/properties.ts";

/** The objects of a value, beginning with the value itself. In `items`, `[i]` stands for the object at index i. */
export type Graph = readonly Vertex[];

/**
 * A container lists its keys and values in turn. A `leaf` is a date or a typed array, a `node` has a role and an id, and
 * `at` is the path to an object that the receiver has. Any other kind names a class.
 */
type Vertex = readonly [kind: string, items: readonly unknown[], isFrozen?: true];

/** The objects that both ends know by name. */
export interface Names {
  readonly classes: ReadonlyMap<string, object>;
  /** Absent for durable state, because the log stores no reference. */
  readonly findNode: ((address: LogicalAddress) => NodeReference | undefined) | undefined;
}

/** Stands for the value of an entry of which only the key is lent. */
export class Withheld {
  readonly [Symbol.toStringTag] = "Withheld";
}

const EMPTY: Readonly<Record<string, () => object>> = {
  map: () => new Map(),
  set: () => new Set(),
  array: () => [],
  record: () => ({}),
  bare: () => Object.create(null) as object,
  withheld: () => new Withheld(),
};

/**
 * @param locate Is called once for each object, and returns its path if the receiver has it.
 * @throws TypeError when the value holds something that cannot be copied.
 */
export function pack(root: object, names: Names, locate?: (object: object) => readonly unknown[] | undefined): Graph {
  const objects: object[] = [];
  const indexes = new Map<object, number>();
  const itemOf = (value: unknown): unknown => {
    if (typeof value === "function" || typeof value === "symbol") refuse(`a ${typeof value}`);
    if (!isObject(value)) return value;
    const raw = rawOf(value) ?? value;
    if (!indexes.has(raw)) indexes.set(raw, objects.push(value) - 1);
    return [indexes.get(raw)];
  };
  const vertexOf = (object: object): Vertex => {
    if (object instanceof NodeReference && names.findNode !== undefined)
      return ["node", [NodeReference.targetOf(object).role, object.id]];
    const raw = rawOf(object) ?? object;
    const path = locate?.(raw);
    if (path !== undefined) return ["at", path.map(itemOf)];
    if (isLeaf(raw)) return ["leaf", [raw]];
    const kind = kindOfContainer(raw, names);
    const items = itemsOf(object);
    for (let i = 0; i < items.length; i += 2) {
      items[i] = itemOf(requireKey(items[i]));
      items[i + 1] = itemOf(items[i + 1]);
    }
    return Object.isFrozen(raw) ? [kind, items, true] : [kind, items];
  };
  itemOf(root);
  const graph: Vertex[] = [];
  for (const object of objects) graph.push(vertexOf(object));
  return graph;
}

/** Creates the objects of a graph. Paths begin at `base`. */
function unpack(graph: Graph, names: Names, base: object = {}): readonly object[] {
  const objects = graph.map((vertex) => create(vertex, names));
  const valueOf = (item: unknown): unknown => (Array.isArray(item) ? objects[item[0] as number] : item);
  graph.forEach(([kind, path], index) => {
    if (kind === "at") objects[index] = path.reduce<object>((at, key) => valueAt(at, valueOf(key)) as object, base);
  });
  graph.forEach(([kind, items, isFrozen], index) => {
    const object = objects[index];
    const isComplete = kind === "at" || kind === "leaf" || kind === "node";
    if (object === undefined || isComplete) return;
    for (let i = 0; i < items.length; i += 2) put(object, valueOf(items[i]), valueOf(items[i + 1]));
    if (isFrozen === true) Object.freeze(object);
  });
  return objects;
}

function create([kind, [first, second]]: Vertex, { classes, findNode }: Names): object {
  if (kind === "at") return {};
  if (kind === "leaf") return copyPayload(first) as object;
  if (kind === "node")
    return findNode?.({ role: String(first), id: String(second) }) ?? refuse(`the unknown node ${String(second)}`);
  return EMPTY[kind]?.() ?? (Object.create(classes.get(kind) ?? refuse(`the unknown ${kind}`)) as object);
}

export function kindOfClass(prototype: object): string {
  return `class ${classNameOf(prototype)}`;
}

function kindOfContainer(raw: object, { classes }: Names): string {
  if (raw instanceof Withheld) return "withheld";
  const kind = kindOf(raw);
  if (kind === "map" || kind === "set" || kind === "array") return kind;
  const prototype = classOf(raw);
  if (prototype !== undefined && classes.get(kindOfClass(prototype)) !== prototype)
    refuse(`an instance of ${classNameOf(prototype)}`);
  for (const name of Reflect.ownKeys(raw)) {
    const property = Object.getOwnPropertyDescriptor(raw, name) ?? {};
    const isOrdinary = typeof name === "string" && property.enumerable === true && "value" in property;
    if (!isOrdinary) refuse(`the accessor or hidden property ${String(name)}`);
  }
  if (prototype !== undefined) return kindOfClass(prototype);
  return Object.getPrototypeOf(raw) === null ? "bare" : "record";
}

/** After `list["total"] = x` in a loan, a partition with tracked state could not apply the decision. */
function requireWritable(container: object, key: unknown): void {
  if (Array.isArray(container) && key !== "length" && !isNumeral(key as string))
    refuse(`an array with the property ${String(key)}`);
}

/** No path could lead to an object that is a key. */
function requireKey(key: unknown): unknown {
  return isObject(key) && !(key instanceof NodeReference) ? refuse("an object as a key, or as a member of a Set") : key;
}

function isLeaf(object: object): object is Date | ArrayBufferView {
  return isDate(object) || ArrayBuffer.isView(object);
}

function refuse(what: string): never {
  throw new TypeError(`it holds ${what}, which cannot be copied`);
}

/** The coordinator's copy of some fields of one partition. */
export class Copy {
  /** Has a property for each field. */
  readonly root: Record<string, unknown>;
  readonly #names: Names;
  readonly #before = new Map<object, readonly unknown[] | Uint8Array>();
  /** Only a loan with changes needs these. */
  #holders: ReadonlyMap<object, Holder> | undefined;

  constructor(graph: Graph, names: Names) {
    const objects = unpack(graph, names).filter((object) => !(object instanceof NodeReference));
    this.root = objects[0] as Record<string, unknown>;
    this.#names = names;
    for (const object of objects) this.#before.set(object, isLeaf(object) ? encodePayload(object) : itemsOf(object));
  }

  /** Tests whether the partition has lent an object. */
  has(object: object): boolean {
    return this.#before.has(object);
  }

  /** Packs the changes, if any, for {@link applyChanges}. `onNew` receives each object that the partition has to create. */
  packChanges(onNew: (object: object) => void): Graph | undefined {
    const changes: Change[] = [];
    for (const [object, before] of this.#before) {
      if (before instanceof Uint8Array) {
        if (Buffer.compare(before, encodePayload(object)) !== 0) changes.push([object, copyPayload(object)]);
      } else {
        for (const edit of editsSince(before, object)) {
          requireWritable(object, requireKey(edit[0]));
          changes.push([object, ...edit]);
        }
      }
    }
    if (changes.length === 0) return undefined;
    return pack(changes, this.#names, (object) => {
      if (this.has(object)) return this.#pathTo(object);
      if (Array.isArray(object)) for (const key of keysOf(object)) requireWritable(object, key);
      onNew(object);
      return undefined;
    });
  }

  #pathTo(object: object): readonly unknown[] {
    const path: unknown[] = [];
    const holders = (this.#holders ??= this.#findHolders());
    for (let at = holders.get(object); at !== undefined; at = holders.get(at[0])) path.push(at[1]);
    return path.reverse();
  }

  /** Finds the first container that held each object when it was lent. */
  #findHolders(): ReadonlyMap<object, Holder> {
    const holders = new Map<object, Holder>();
    for (const [holder, items] of this.#before) {
      if (items instanceof Uint8Array) continue;
      for (let i = 0; i < items.length; i += 2) {
        const value = items[i + 1];
        if (isObject(value) && !holders.has(value)) holders.set(value, [holder, items[i]]);
      }
    }
    return holders;
  }
}

type Holder = readonly [container: object, key: unknown];

/** The edit of a leaf is its new content. */
type Change = readonly [target: object, ...edit: EntryEdit];

/** Repeats the changes of a {@link Copy} on the object whose fields were lent. */
export function applyChanges(instance: object, graph: Graph, names: Names): void {
  for (const [target, ...edit] of unpack(graph, names, instance)[0] as readonly Change[]) {
    if (isDate(target)) target.setTime((edit[0] as Date).getTime());
    else if (ArrayBuffer.isView(target)) bytesOf(target).set(bytesOf(edit[0] as ArrayBufferView));
    else applyEdit(target, edit);
  }
}

/** Returns the graph that a partition would lend after it has applied the changes. */
export function withChanges(graph: Graph, changes: Graph | undefined, names: Names): Graph {
  if (changes === undefined) return graph;
  const [root = {}] = unpack(graph, names);
  applyChanges(root, changes, names);
  return pack(root, names);
}
