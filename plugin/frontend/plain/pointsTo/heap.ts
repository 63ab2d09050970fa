/**
 * The facts of an inclusion-based points-to analysis. It is insensitive to the order of statements, and keeps one
 * object for each allocation site and phase. The phase is what tells an object that all keys share from one that a call made.
 */
import type { ts } from "ts-morph";
import { cached } from "../../../model/lookUp.ts";

/** `pure` is the inside of a `pure` function. `outside` is code that runs after loading, but for no call of the service. */
export type Phase = "load" | "construct" | "call" | "pure" | "outside";

/**
 * - `object`: a literal, a prototype or an instance. `builtin`: a collection or a timer, with its class as `name`.
 * - `data`: a copy, or a result of the library, which stands for all of its own parts.
 * - `library`: a member of the language or of Node that has a model. `foreign`: any value of code that is not read.
 */
export type Kind = "object" | "function" | "builtin" | "data" | "handle" | "sink" | "library" | "foreign";

export interface AbstractObject {
  readonly kind: Kind;
  readonly node: ts.Node;
  readonly phase: Phase;
  readonly cells: Map<string, PointsToSet>;
  /** The frames that have enumerated the cells. */
  readonly readers: Set<Frame>;
  readonly name?: string;
  /** Present on a function or a class of the project, whose code is `node`. */
  readonly scope?: Frame;
  /** Present on a function that has a model. */
  readonly model?: (call: AbstractCall) => Values;
  /** Present on a namespace. Its argument is undefined for a computed name. */
  readonly member?: (name: string | undefined, at: ts.Node) => Values;
  /** The members of a class, which hide those of its base. */
  readonly declared?: ReadonlySet<string>;
}

/** Primitives are omitted. */
export type Values = readonly AbstractObject[];

export interface AbstractCall {
  readonly node: ts.Node;
  readonly self: Values;
  readonly operands: readonly Values[];
  /** The arguments whose positions are unknown. */
  readonly spread?: Values;
}

export interface PointsToSet {
  readonly values: Set<AbstractObject>;
  readonly readers: Set<Frame>;
}

/** All activations of a function, a field's initializer or a module, in one phase. */
export interface Frame {
  readonly node: ts.Node;
  readonly phase: Phase;
  readonly parent: Frame | undefined;
  /** The variables by declaration, the arguments by position, and `this`, `spread` and `result`. */
  readonly cells: Map<ts.Node | number | string, PointsToSet>;
  readonly objects: Map<ts.Node, Map<string, AbstractObject>>;
  readonly children: Map<ts.Node, Map<string, Frame>>;
}

/**
 * - `write` changes `objects`, at the property `name` if that is known. `assign` changes an outer `variable`.
 * - `name` reads a top-level `variable`, and `capture` one of a function that ran in an earlier phase.
 * - `send` calls a handle or a port, or emits an event. `defer` hands the functions in `objects` over for later.
 * - `foreign` uses code that is not read, which `name` describes. `test` applies `instanceof` to an argument's copy.
 * - `compare` tests whether some of `objects` are identical, as `===` and the key of a Map do.
 */
export type EffectKind =
  | "write"
  | "assign"
  | "name"
  | "capture"
  | "send"
  | "sink"
  | "defer"
  | "foreign"
  | "draw"
  | "clock"
  | "throw"
  | "test"
  | "compare";

export interface SideEffect {
  readonly kind: EffectKind;
  readonly phase: Phase;
  readonly node: ts.Node;
  readonly name: string | undefined;
  readonly variable: ts.Node | undefined;
  readonly objects: Set<AbstractObject>;
}

/** The cell for the elements of a collection, and for the properties with computed names. */
export const ELEMENTS = "[]";
/** These cells are no properties, so no enumeration yields them. */
export const KEYS = " keys";
export const PROTOTYPE = " prototype";
export const HIDDEN = " ";

/** The names of the copies that a thread receives: an argument, and the reply of a handle or a port. */
export const ARGUMENT = "argument";
export const REPLY = "reply";

export function isReceived({ kind, name }: AbstractObject): boolean {
  return ["data", "object"].includes(kind) && (name === ARGUMENT || name === REPLY);
}

export function isBeforeCalls(phase: Phase): boolean {
  return phase === "load" || phase === "construct";
}

export function union(...lists: readonly Values[]): Values {
  const filled = lists.filter(({ length }) => length > 0);
  if (filled.length < 2) return filled[0] ?? [];
  const all = new Set<AbstractObject>();
  for (const list of filled) for (const value of list) all.add(value);
  return [...all];
}

export function cellOf<Key>(owner: { readonly cells: Map<Key, PointsToSet> }, key: Key): PointsToSet {
  return cached(owner.cells, key, () => ({ values: new Set(), readers: new Set() }));
}

export function createFrame(node: ts.Node, phase: Phase, parent: Frame | undefined): Frame {
  return { node, phase, parent, cells: new Map(), objects: new Map(), children: new Map() };
}

/** Lists the objects that some objects hold at any depth, and those objects. Prototypes and closures are not entered. */
export function reachableFrom(
  roots: Iterable<AbstractObject>,
  isEntered: (object: AbstractObject) => boolean = () => true,
): ReadonlySet<AbstractObject> {
  const found = new Set(roots);
  for (const object of found)
    for (const [name, { values }] of object.cells)
      if (name !== PROTOTYPE) for (const value of values) if (isEntered(value)) found.add(value);
  return found;
}

/** Ends an analysis that has done too much work. */
export class TooLarge extends Error {}

/** The number of values that the analysis may move, which takes a few seconds. */
const MOST_WORK = 6_000_000;

export class PointsToGraph {
  /** The frames that are new, or that have read a cell which has grown since. */
  readonly pending = new Set<Frame>();
  readonly effects = new Map<ts.Node, SideEffect[]>();
  /** For calls of the service, the code that each node may run and the values that each expression may have. */
  readonly callees = new Map<ts.Node, Set<ts.Node>>();
  readonly values = new Map<ts.Node, Set<AbstractObject>>();
  /** The arguments of each `send` by their position, which is undefined if it is unknown. */
  readonly sent = new Map<ts.Node, Map<number | undefined, Set<AbstractObject>>>();

  /** The frames that have no source, such as the runtime's calls of the service. */
  readonly tasks = new Map<Frame, () => void>();
  #work = 0;

  constructor(public frame: Frame) {}

  addTask(frame: Frame, task: () => void): void {
    this.tasks.set(frame, task);
    this.pending.add(frame);
  }

  /** @throws TooLarge */
  spend(work: number): void {
    this.#work += work;
    if (this.#work > MOST_WORK) throw new TooLarge();
  }

  get(cell: PointsToSet): Values {
    cell.readers.add(this.frame);
    this.spend(1 + cell.values.size);
    return [...cell.values];
  }

  add(cell: PointsToSet, values: Values): boolean {
    const { size } = cell.values;
    this.spend(values.length);
    for (const value of values) cell.values.add(value);
    if (cell.values.size === size) return false;
    for (const reader of cell.readers) this.pending.add(reader);
    return true;
  }

  load(object: AbstractObject, name: string): Values {
    return this.get(cellOf(object, name));
  }

  store(object: AbstractObject, name: string, values: Values): void {
    if (values.length > 0 && this.add(cellOf(object, name), values))
      for (const reader of object.readers) this.pending.add(reader);
  }

  /** Lists the own properties and elements of an object. */
  entries(object: AbstractObject): readonly (readonly [name: string, values: Values])[] {
    object.readers.add(this.frame);
    for (const { values } of object.cells.values()) this.spend(1 + values.size);
    return [...object.cells].flatMap(([name, { values }]) => (name.startsWith(HIDDEN) ? [] : [[name, [...values]]]));
  }

  /** @param tag Tells apart the objects that one node makes. */
  allocate(kind: Kind, node: ts.Node, details: Partial<AbstractObject> = {}, tag = details.name ?? ""): AbstractObject {
    const { objects, phase } = this.frame;
    const ofNode = cached(objects, node, () => new Map<string, AbstractObject>());
    return cached(ofNode, kind + tag, () => ({ kind, node, phase, cells: new Map(), readers: new Set(), ...details }));
  }

  /** Allocates a collection of the language. */
  collect(node: ts.Node, name: string, elements: Values, tag = name): AbstractObject {
    const collection = this.allocate("builtin", node, { name }, tag);
    this.store(collection, ELEMENTS, elements);
    return collection;
  }

  /** Records a test for identity, unless one side can only be a primitive or a handle, which no copy affects. */
  compare(node: ts.Node, left: Values, right: Values): void {
    const sides = [left, right].map((values) => values.filter(({ kind }) => kind !== "handle"));
    if (sides.every(({ length }) => length > 0)) this.record("compare", node, union(...sides));
  }

  send(target: AbstractObject, { node, operands, spread = [] }: AbstractCall): void {
    this.record("send", node, [target]);
    const sent = cached(this.sent, node, () => new Map<number | undefined, Set<AbstractObject>>());
    for (const [position, values] of [...operands.entries(), [undefined, spread] as const])
      for (const value of values) cached(sent, position, () => new Set()).add(value);
  }

  record(kind: EffectKind, node: ts.Node, objects: Values = [], name?: string, variable?: ts.Node): void {
    const { phase } = this.frame;
    const known = cached(this.effects, node, () => []);
    let effect = known.find((other) => other.kind === kind && other.phase === phase && other.name === name);
    if (effect === undefined) known.push((effect = { kind, phase, node, name, variable, objects: new Set() }));
    for (const object of objects) effect.objects.add(object);
  }
}
