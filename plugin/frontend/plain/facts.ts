/** Runs the points-to analysis as a thread would run the service, and answers questions about the result. */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { thisContainer } from "../desugar/nodes.ts";
import { unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import { findStateLayout, type StateLayout } from "./keys/holders.ts";
import { accessedName, nameOf, PointsTo } from "./pointsTo/evaluate.ts";
import { ARGUMENT, cellOf, createFrame, PROTOTYPE, reachableFrom } from "./pointsTo/heap.ts";
import type { SideEffect, EffectKind, AbstractObject, Phase, Values } from "./pointsTo/heap.ts";
import { SERVICE } from "./pointsTo/methods.ts";
import type { ServiceClass } from "./serviceClass.ts";
import type { ServiceParameter } from "./signatures.ts";

export interface ServiceParameters {
  readonly ofConstructor: readonly ServiceParameter[];
  readonly ofMethods: ReadonlyMap<string, readonly ServiceParameter[]>;
}

export class ServiceFacts {
  readonly pointsTo: PointsTo;
  /** False if the analysis has given up. */
  readonly isComplete: boolean;
  readonly #instances = new Set<AbstractObject>();
  readonly #effects = new Map<string, SideEffect[]>();
  /** The values that each method may return. */
  readonly results = new Map<string, Values>();
  /** By their paths. */
  keyed: StateLayout["keyed"];
  holders: StateLayout["holders"];

  constructor(
    readonly service: ServiceClass,
    readonly parameters: ServiceParameters,
    isRead: (file: ts.SourceFile) => boolean = () => true,
  ) {
    const { open, node, modules } = service;
    this.pointsTo = new PointsTo(open.program, node.getSourceFile().endOfFileToken, { isRead });
    for (const file of modules.filter(isRead)) this.pointsTo.variables.moduleFrame(file);
    this.#addCalls(parameters);
    this.isComplete = this.pointsTo.solve();
    for (const effect of this.isComplete ? [...this.pointsTo.heap.effects.values()].flat() : [])
      cached(this.#effects, `${effect.kind} ${effect.phase}`, () => []).push(effect);
    ({ keyed: this.keyed, holders: this.holders } = findStateLayout(this));
  }

  /** Takes the collections that some expressions create out of the keyed state. */
  leaveUnkeyed(memos: ReadonlySet<ts.Node>): void {
    if (memos.size > 0) ({ keyed: this.keyed, holders: this.holders } = findStateLayout(this, memos));
  }

  #addCalls({ ofConstructor, ofMethods }: ServiceParameters): void {
    const { pointsTo, service } = this;
    const { heap, variables } = pointsTo;
    const { node } = service;
    const module = variables.moduleFrame(node.getSourceFile());
    const valuesOf = (declaration: ts.Node): Values =>
      heap.get(cellOf(variables.moduleFrame(declaration.getSourceFile()), declaration));
    const given = ({ node: parameter, type, described, classes, parts }: ServiceParameter): Values => {
      const { name, handle } = described;
      if (parts !== undefined) {
        const record = heap.allocate("object", parameter, { name: ARGUMENT }, name);
        for (const part of parts) heap.store(record, part.described.name, given(part));
        return [record];
      }
      if (handle !== undefined)
        return [heap.allocate("handle", parameter, { name: "" in handle ? "function" : "object" })];
      if (isScalar(type)) return [];
      const copy = heap.allocate("data", parameter, { name: ARGUMENT });
      heap.store(
        copy,
        PROTOTYPE,
        classes.flatMap(valuesOf).flatMap((made) => heap.load(made, "prototype")),
      );
      if (classes.length > 0) heap.callImplicit(copy);
      return [copy];
    };
    const constructing = createFrame(node, "construct", module);
    const instances = cellOf(constructing, "this");
    heap.addTask(constructing, () => {
      for (const made of valuesOf(node)) {
        const instance = heap.instantiate(made, node);
        cellOf(instance, SERVICE);
        this.#instances.add(instance);
        heap.add(instances, [instance]);
        heap.call([made], { node, self: [instance], operands: ofConstructor.map(given) });
      }
    });
    heap.addTask(createFrame(node, "call", module), () => {
      const self = heap.get(instances);
      const ahead = service.options.get("ahead");
      const option = pointsTo.evaluate(ahead);
      const made = ahead ? heap.call(option, { node: ahead, self: [], operands: ofConstructor.map(given) }) : [];
      for (const [name, code] of service.methods) {
        const operands = (ofMethods.get(name) ?? []).map(given);
        this.results.set(name, heap.call(heap.read(self, name, code), { node: code.name ?? code, self, operands }));
        if (ahead) heap.call(heap.read([...option, ...made], name, ahead), { node: ahead, self, operands });
      }
      for (const code of service.triggered)
        heap.call(heap.read(self, code.name && nameOf(code.name), code), { node: code, self, operands: [] });
    });
  }

  /** Tests for the object of a keyed collection, below which nothing is shared. */
  isKeyed({ node, phase }: AbstractObject): boolean {
    return phase === "construct" && this.keyed.values().some(({ value }) => value === node);
  }

  /** Returns the member of the library that an expression certainly names. */
  libraryNameOf(written: ts.Expression): string | undefined {
    const node = unwrapped(written);
    const [only, other] = this.valuesOf(node);
    if (only !== undefined) return other === undefined && only.kind === "library" ? only.name : undefined;
    if (ts.isPropertyAccessExpression(node)) {
      const owner = this.libraryNameOf(node.expression);
      return owner && `${owner}.${accessedName(node) ?? ""}`;
    }
    const meaning = ts.isIdentifier(node) && this.pointsTo.variables.meaningOf(node);
    return typeof meaning === "string" ? meaning : undefined;
  }

  isService(object: AbstractObject): boolean {
    return this.#instances.has(object);
  }

  /** Tests for a `this` or a `super` that is the service. */
  isSelf(node: ts.Node): boolean {
    if (node.kind !== ts.SyntaxKind.ThisKeyword && node.kind !== ts.SyntaxKind.SuperKeyword) return false;
    const member = thisContainer(node);
    const isOwn = member !== undefined && this.service.classes.some((owner) => owner === member.parent);
    return (
      isOwn &&
      !ts.isClassStaticBlockDeclaration(member) &&
      (ts.getCombinedModifierFlags(member as ts.Declaration) & ts.ModifierFlags.Static) === 0
    );
  }

  topLevelValues(declaration: ts.Node): Values {
    return [...cellOf(this.pointsTo.variables.moduleFrame(declaration.getSourceFile()), declaration).values];
  }

  /** Lists the classes of the project of which an object may be an instance. */
  classesOf(object: AbstractObject): readonly ts.ClassLikeDeclaration[] {
    return this.pointsTo.heap
      .chainOf(object, undefined)
      .slice(1)
      .map(({ node }) => node)
      .filter(ts.isClassLike);
  }

  /** @param path The name of a field, or those of several with dots between them. */
  fieldValues(path: string): Values {
    const step = (objects: Values, name: string): Values =>
      objects.flatMap(({ cells }) => [...(cells.get(name)?.values ?? [])]);
    return (this.service.members.has(path) ? [path] : path.split(".")).reduce(step, [...this.#instances]);
  }

  #state: ReadonlySet<AbstractObject> | undefined;

  /** The objects that the fields may hold. */
  get state(): ReadonlySet<AbstractObject> {
    return (this.#state ??= reachableFrom(this.#instances));
  }

  /** Tests whether some objects hold no code, and no instance of a class that is not listed. */
  holdsOnlyData(objects: Values, classes: readonly ts.Node[]): boolean {
    const isData = (object: AbstractObject): boolean => {
      if (object.kind === "function" || object.kind === "handle" || object.kind === "sink") return false;
      const prototypes = object.kind === "object" ? [...(object.cells.get(PROTOTYPE)?.values ?? [])] : [];
      return prototypes.every(({ node }) => classes.includes(node));
    };
    return [...reachableFrom(objects)].every(isData);
  }

  /** The values that an expression may have during a call. */
  valuesOf(node: ts.Node): Values {
    return [...(this.pointsTo.heap.values.get(node) ?? [])];
  }

  effects(kind: EffectKind, ...phases: readonly Phase[]): readonly SideEffect[] {
    return phases.flatMap((phase) => this.#effects.get(`${kind} ${phase}`) ?? []);
  }

  /** Lists some code and all that it may run during a call, which includes the implicit calls. */
  codeRunBy(root: ts.Node): readonly ts.Node[] {
    const { callees } = this.pointsTo.heap;
    const reached = new Set([root, this.service.node.getSourceFile().endOfFileToken]);
    for (const code of reached)
      for (const node of nodesIn(code)) for (const callee of callees.get(node) ?? []) reached.add(callee);
    return [...reached];
  }

  #callers: Map<ts.Node | undefined, ts.Node[]> | undefined;

  /** Lists the places in the code that may call a function. The application's calls stand at the method itself. */
  callersOf(code: ts.Node | undefined): readonly ts.Node[] {
    if (this.#callers === undefined) {
      this.#callers = new Map();
      for (const [site, callees] of this.pointsTo.heap.callees)
        for (const callee of callees)
          if (site !== callee && site !== ts.getNameOfDeclaration(callee as ts.Declaration))
            cached(this.#callers, callee, () => []).push(site);
    }
    return this.#callers.get(code) ?? [];
  }

  effectsOf(root: ts.Node): readonly SideEffect[] {
    const { effects } = this.pointsTo.heap;
    const all = this.codeRunBy(root).flatMap((code) => nodesIn(code).flatMap((node) => effects.get(node) ?? []));
    return all.filter(({ phase }) => phase === "call");
  }

  /** Lists the places at which calls may change a property of the objects that a node creates. */
  writesTo(creator: ts.Node, property: string): readonly ts.Node[] {
    return this.effects("write", "call")
      .filter(({ name = property, objects }) => name === property && [...objects].some(({ node }) => node === creator))
      .map(({ node }) => node);
  }
}
