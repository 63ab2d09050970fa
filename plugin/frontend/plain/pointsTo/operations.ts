/** The effects on the heap of reading, writing, iterating and calling. */
import { ts } from "ts-morph";
import { cached } from "../../../model/lookUp.ts";
import { baseOf, hasModifier, isStatic } from "../../desugar/nodes.ts";
import { hasHiddenState } from "../../syntax/builtInName.ts";
import {
  cellOf,
  createFrame,
  ELEMENTS,
  PointsToGraph,
  HIDDEN,
  isBeforeCalls,
  isReceived,
  KEYS,
  PROTOTYPE,
  REPLY,
  union,
} from "./heap.ts";
import type { AbstractCall, Frame, AbstractObject, Phase, Values } from "./heap.ts";

export const GETTER = `${HIDDEN}get `;
export const SETTER = `${HIDDEN}set `;
/** The cell for the members that a well-known symbol names. */
export const SYMBOLS = "@@";
/** The cell for the methods that the language or the library calls without a call in the source. */
export const IMPLICIT = `${HIDDEN}implicit`;

export const LISTENERS = `${HIDDEN}listeners`;

/** The cell that is filled if reflection may have given an object an accessor or a method. */
const REDEFINED = `${HIDDEN}redefined`;
const REDEFINING = /^(?:Object\.definePropert|Reflect\.(?:defineProperty|set))/;

const LATER: { readonly [phase in Phase]?: Phase } = { load: "outside", construct: "call" };

export const ANY_PACKAGE = "a package";

/** A function of at most this many characters gets a frame for each call site, so that `clone(x)` mixes nothing. */
const SMALL_FUNCTION = 240;
const MOST_CONTEXTS = 32;

export class Operations extends PointsToGraph {
  readonly #root = this.frame;

  constructor(
    readonly checker: ts.TypeChecker,
    root: ts.Node,
  ) {
    super(createFrame(root, "load", undefined));
  }

  /** The values that any code of this phase throws. */
  get thrown(): ReturnType<typeof cellOf> {
    return cellOf(this.#root, `thrown ${this.frame.phase}`);
  }

  /** @param name Undefined if it is computed. */
  read(objects: Values, name: string | undefined, at: ts.Node): Values {
    return union(...objects.map((object) => this.#read(object, name, at)));
  }

  #read(object: AbstractObject, name: string | undefined, node: ts.Node): Values {
    if (object.member !== undefined) return object.member(name, node);
    const found: Values[] = object.kind === "object" || object.kind === "function" ? [] : [[object]];
    if (object.kind === "builtin") {
      // The copy of a typed array counts as an array, and stands for its memory too.
      if (name === "buffer") return [object];
      if (name !== undefined && !/^\d+$/.test(name)) return this.load(object, name);
      found.length = 0;
    }
    for (const holder of this.chainOf(object, name)) {
      if (name === undefined) found.push(...this.entries(holder).map(([, values]) => values));
      else found.push(this.load(holder, name), this.load(holder, ELEMENTS));
      // An enumeration reaches only own getters.
      const getters = name === undefined && holder !== object ? [] : this.load(holder, GETTER + (name ?? ""));
      if (getters.length > 0) found.push(this.call(getters, { node, self: [object], operands: [] }));
      if (holder.kind === "foreign") found.push([holder]);
      if (this.load(holder, REDEFINED).length > 0)
        found.push(this.callForeign("a redefined property", { node, self: [], operands: [] }));
    }
    return union(...found);
  }

  /** Lists an object and its prototypes, up to those that declare a name. */
  chainOf(object: AbstractObject, name: string | undefined): Values {
    const chain = new Set([object]);
    for (const holder of chain)
      if (name === undefined || holder.declared?.has(name) !== true)
        for (const prototype of this.load(holder, PROTOTYPE)) chain.add(prototype);
    return [...chain];
  }

  write(objects: Values, name: string | undefined, values: Values, node: ts.Node): void {
    this.record("write", node, objects, name);
    for (const object of objects) {
      this.store(object, name ?? ELEMENTS, values);
      if (object.kind === "foreign") this.escape(values, node);
      // The library calls a handler such as `signal.onabort`.
      if (name?.startsWith("on") === true && this.hasHiddenState(object))
        this.defer(values, { node, self: [object], operands: [[object]] });
      const setters = this.chainOf(object, name).flatMap((holder) => this.load(holder, SETTER + (name ?? "")));
      this.call(setters, { node, self: [object], operands: [values] });
    }
  }

  /** Lists the own values of objects, or the elements of collections. */
  elements(objects: Values, node: ts.Node): Values {
    const ofObject = (object: AbstractObject): Values => {
      if (object.kind !== "object") return this.#read(object, undefined, node);
      return union(this.callGetters(object, node), ...this.entries(object).map(([, values]) => values));
    };
    return union(...objects.map(ofObject));
  }

  callGetters(object: AbstractObject, node: ts.Node): Values {
    return this.call(this.load(object, GETTER), { node, self: [object], operands: [] });
  }

  pair(node: ts.Node, keys: Values, values: Values): AbstractObject {
    const pair = this.collect(node, "Array", [], "pair");
    this.store(pair, "0", keys);
    this.store(pair, "1", values);
    return pair;
  }

  /** Returns the class of the library of which an object is an instance, if any. */
  builtinClassOf(object: AbstractObject, member?: string): string | undefined {
    if (object.kind !== "object") return object.kind === "builtin" ? object.name : undefined;
    return this.chainOf(object, member).find(({ kind }) => kind === "library")?.name;
  }

  readonly #hiding = new Map<ts.Node, boolean>();

  /** Tests for a result of the library whose class is not listed as data or as stateless, such as a hash or a stream. */
  hasHiddenState(object: AbstractObject): boolean {
    const { kind, node } = object;
    if (kind !== "data" || isReceived(object) || !ts.isCallOrNewExpression(node)) return false;
    return cached(this.#hiding, node, () => {
      const type = this.checker.getTypeAtLocation(node);
      return hasHiddenState(this.checker, this.checker.getAwaitedType(type) ?? type);
    });
  }

  iterate(objects: Values, node: ts.Node): Values {
    const ofObject = (object: AbstractObject): Values => {
      const builtin = this.builtinClassOf(object);
      if (builtin === "Iterator" || this.hasHiddenState(object)) this.record("write", node, [object]);
      const elements = object.kind === "object" ? this.load(object, ELEMENTS) : this.elements([object], node);
      const own = builtin === "Map" ? [this.pair(node, this.load(object, KEYS), elements)] : elements;
      if (object.kind !== "object") return own;
      const iterators = this.call(this.read([object], SYMBOLS, node), { node, self: [object], operands: [] });
      const written = iterators.filter(({ kind }) => kind === "object");
      const steps = this.call(this.read(written, "next", node), { node, self: written, operands: [] });
      const others = iterators.filter(({ kind }) => kind !== "object");
      return union(own, this.read(steps, "value", node), this.iterate(others, node));
    };
    return union(...objects.map(ofObject));
  }

  call(callees: Values, call: AbstractCall, phase = this.frame.phase): Values {
    return union(...callees.map((callee) => this.#call(callee, call, phase)));
  }

  #call(callee: AbstractObject, call: AbstractCall, phase: Phase): Values {
    const { node } = call;
    if (callee.model !== undefined) return this.#applyModel(callee, callee.model, call, phase);
    if (callee.scope !== undefined) {
      if (ts.isClassLike(callee.node)) return this.#initialise(callee, callee.node, call, phase);
      return this.invoke(callee.node, callee.scope, call, phase);
    }
    if (callee.kind === "foreign") {
      const unread = (inner: AbstractCall): Values => this.callForeign(callee.name ?? "", inner);
      // `pure(escape)` makes the same promise as `pure((text) => escape(text))`.
      const entersPure = phase === "pure" && this.frame.phase !== "pure";
      return entersPure ? this.#applyModel(callee, unread, call, phase) : unread(call);
    }
    if (callee.kind !== "sink" && callee.kind !== "handle") return [];
    if (callee.kind === "sink") this.record("sink", node, [callee]);
    else this.send(callee, call);
    return [callee.kind === "sink" ? callee : this.allocate("data", node, { name: REPLY })];
  }

  /** The models that are being applied. One may be its own argument, as after `f = f.bind(this)`. */
  readonly #applying = new Set<AbstractObject>();

  #applyModel(callee: AbstractObject, model: (call: AbstractCall) => Values, call: AbstractCall, phase: Phase): Values {
    if (this.#applying.has(callee)) return [];
    const { frame } = this;
    this.#applying.add(callee);
    if (phase !== frame.phase) this.frame = this.#inPhase(frame, phase);
    const result = model(call);
    this.frame = frame;
    this.#applying.delete(callee);
    return result;
  }

  /** Maps each stand-in to the frame that must be evaluated in its place. */
  readonly originals = new Map<Frame, Frame>();

  /** Returns a stand-in for a frame, in which a model acts in another phase. */
  #inPhase(frame: Frame, phase: Phase): Frame {
    return cached(
      cached(frame.children, frame.node, () => new Map<string, Frame>()),
      `in ${phase}`,
      () => {
        const standIn = createFrame(frame.node, phase, frame.parent);
        this.originals.set(standIn, this.originals.get(frame) ?? frame);
        return standIn;
      },
    );
  }

  /** Runs a function, an initializer or a static block. */
  invoke(code: ts.Node, scope: Frame, call: AbstractCall, phase = this.frame.phase): Values {
    const isAsync = hasModifier(code, ts.SyntaxKind.AsyncKeyword);
    if (isAsync && isBeforeCalls(phase)) {
      const later = this.allocate("function", code, { scope }, "later");
      return this.defer([later], call);
    }
    const isMethod = ts.isClassElement(code) && !isStatic(code) && !ts.isConstructorDeclaration(code);
    const isSmall = scope.parent === undefined && !isMethod && code.end - code.getStart() <= SMALL_FUNCTION;
    const frames = cached(scope.children, code, () => new Map<string, Frame>());
    const site = `${phase} ${String(call.node.pos)} ${String(call.node.end)}`;
    const context = isSmall && (frames.has(site) || frames.size < MOST_CONTEXTS) ? site : phase;
    this.spend(5);
    const frame = cached(frames, context, () => {
      const created = createFrame(code, phase, scope);
      this.pending.add(created);
      return created;
    });
    if (phase === "call") cached(this.callees, call.node, () => new Set()).add(code);
    const parameters = ts.isFunctionLike(code) ? code.parameters.filter(({ name }) => !isThisName(name)) : [];
    const rest = parameters.findIndex(({ dotDotDotToken }) => dotDotDotToken !== undefined);
    call.operands.forEach((values, index) => this.add(cellOf(frame, rest < 0 ? index : Math.min(index, rest)), values));
    this.add(cellOf(frame, "spread"), call.spread ?? []);
    this.add(cellOf(frame, "this"), call.self);
    return this.get(cellOf(frame, "result"));
  }

  /** Calls functions after the present code has returned. A timer of the constructor then counts as a call. */
  defer(callbacks: Values, call: AbstractCall): Values {
    const { phase } = this.frame;
    const functions = callbacks.filter(({ kind }) => kind !== "data" && kind !== "object" && kind !== "builtin");
    this.record("defer", call.node, functions);
    return this.call(functions, call, LATER[phase] ?? phase);
  }

  construct(classes: Values, call: AbstractCall): Values {
    const ofClass = (made: AbstractObject): Values => {
      if (made.scope === undefined) return this.call([made], call);
      const instance = this.instantiate(made, call.node);
      return union([instance], this.call([made], { ...call, self: [instance] }));
    };
    return union(...classes.map(ofClass));
  }

  instantiate(made: AbstractObject, node: ts.Node): AbstractObject {
    const instance = this.allocate("object", node, {}, `of ${String(made.node.pos)}`);
    this.store(instance, PROTOTYPE, this.load(made, "prototype"));
    this.callImplicit(instance);
    return instance;
  }

  /** Any call may convert an object or take its JSON, so its methods for that count as called by all. */
  callImplicit(object: AbstractObject): void {
    const methods = this.chainOf(object, undefined).flatMap((holder) => this.load(holder, IMPLICIT));
    const { phase } = this.frame;
    const call = { node: this.#root.node, self: [object], operands: [] };
    this.call(methods, call, isBeforeCalls(phase) ? "call" : phase);
  }

  #initialise(made: AbstractObject, code: ts.ClassLikeDeclaration, call: AbstractCall, phase: Phase): Values {
    const scope = made.scope ?? this.frame;
    for (const member of code.members)
      if (ts.isPropertyDeclaration(member) && member.initializer !== undefined && !isStatic(member))
        this.invoke(member, scope, { ...call, operands: [], spread: [] }, phase);
    if (this.load(made, DECORATED).length > 0) this.record("foreign", code.name ?? code, [], "a decorator");
    const constructor = code.members.find((member) => ts.isConstructorDeclaration(member) && member.body !== undefined);
    if (constructor !== undefined) return this.invoke(constructor, scope, call, phase);
    if (baseOf(code) !== undefined && !this.#applying.has(made)) {
      this.#applying.add(made);
      this.callBase(made, call);
      this.#applying.delete(made);
    }
    return [];
  }

  /** Runs the constructor of a base class. What that of the library would have stored goes into the instance. */
  callBase(made: AbstractObject, call: AbstractCall): void {
    for (const base of this.load(made, PROTOTYPE)) {
      const results = this.call([base], call);
      if (base.kind === "foreign") this.escape(call.self, call.node);
      if (base.kind !== "library") continue;
      const stored = this.elements(results, call.node).filter((value) => !results.includes(value));
      for (const self of call.self) {
        this.store(self, ELEMENTS, stored);
        for (const result of results) this.store(self, KEYS, this.load(result, KEYS));
      }
    }
  }

  callForeign(name: string, { node, operands, spread = [] }: AbstractCall): Values {
    this.record("foreign", node, [], name);
    if (REDEFINING.test(name)) for (const target of operands[0] ?? spread) this.store(target, REDEFINED, [target]);
    this.escape(union(...operands, spread), node);
    return [this.allocate("foreign", node, { name })];
  }

  readonly #escaped = new Map<AbstractObject, Set<Phase>>();

  /** Hands values to code that is not read, which may call any function or method that it can reach. */
  escape(values: Values, node: ts.Node): void {
    const { phase } = this.frame;
    const functions = values.filter(isPlainFunction);
    const results =
      functions.length === 0
        ? []
        : this.defer(functions, { node, self: [], operands: [], spread: this.#unknown(node) });
    for (const object of union(values, results)) {
      const phases = cached(this.#escaped, object, () => new Set());
      if (phases.has(phase) || object.kind === "foreign" || object.member !== undefined) continue;
      phases.add(phase);
      this.addTask(createFrame(node, phase, this.frame), () => {
        const held = this.chainOf(object, undefined)
          .filter((holder) => holder === object || object.kind === "object")
          .flatMap((holder) => this.entries(holder))
          .flatMap(([name, parts]) => (name === "prototype" || name === "constructor" ? [] : parts));
        const methods = held.filter(isPlainFunction);
        const returned =
          methods.length === 0
            ? []
            : this.defer(methods, { node, self: [object], operands: [], spread: this.#unknown(node) });
        this.escape(
          union(
            held.filter((part) => !isPlainFunction(part)),
            returned,
          ),
          node,
        );
      });
    }
  }

  readonly #unknowns = new Map<Phase, AbstractObject>();

  /** Returns the one object for all that foreign code passes to callbacks in this phase. */
  #unknown(node: ts.Node): Values {
    return [cached(this.#unknowns, this.frame.phase, () => this.allocate("foreign", node, { name: ANY_PACKAGE }))];
  }
}

function isPlainFunction({ kind, node }: AbstractObject): boolean {
  return kind === "function" && !ts.isClassLike(node);
}

/** The cell that is filled if a class or one of its members has a decorator that may replace it. */
export const DECORATED = `${HIDDEN}decorated`;

export function isThisName(name: ts.Node): boolean {
  return ts.isIdentifier(name) && name.text === "this";
}
