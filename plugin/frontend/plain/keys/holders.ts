/**
 * Finds the keyed collections of a service, in its own fields and in those of its helper objects.
 *
 *     class Repository<T> { readonly #rows = new Map<string, T>(); }
 *     @Service() class Shop { private readonly users = new Repository<User>(); }
 *
 * The service and `users` are *holders*, and `users.#rows` is keyed. A path names one object on each thread, because each
 * step is a field that gets one value from one `new` while the service is constructed. An instance of a subclass of Map or
 * Set is both a holder and keyed.
 */
import { ts } from "ts-morph";
import { baseOf, isAccess, isAssignment } from "../../desugar/nodes.ts";
import { unwrapped } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { accessedName, type PointsTo } from "../pointsTo/evaluate.ts";
import { ELEMENTS, type AbstractObject, type EffectKind, type Phase, type SideEffect } from "../pointsTo/heap.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { membersOf, type ServiceClass } from "../serviceClass.ts";

export interface KeyedCollection {
  readonly kind: "Map" | "Set" | "record";
  /** The expression that creates it. */
  readonly value: ts.Node;
}

export interface StateHolder {
  /** Empty for the service. */
  readonly path: string;
  /** The expression that creates it, or the class of the service. */
  readonly node: ts.Node;
  /** Its class, followed by the bases in the project. */
  readonly classes: readonly ts.ClassDeclaration[];
  /** The declarations of each member, the most derived first. */
  readonly members: ReadonlyMap<string, readonly ts.NamedDeclaration[]>;
  /** For a field that leads to keyed state, the path of its value. Several fields may share a holder. */
  readonly fields: Map<string, string>;
  /** The parameters of its constructor that receive a holder or a keyed collection, with the path of that. */
  readonly given: Map<ts.Node, string>;
}

export interface StateLayout {
  readonly holders: ReadonlyMap<string, StateHolder>;
  readonly keyed: ReadonlyMap<string, KeyedCollection>;
}

/** The value of a field, with the holder whose `this` and parameters it may name. */
interface Supplied {
  readonly value: ts.Node;
  readonly creator: StateHolder;
}

/** With one of these, a loop over a subclass would not list its entries. */
const LISTING_MEMBERS = ["size", "keys", "values", "entries", "forEach", "clear", "@@"];

export function pathIn({ path }: Pick<StateHolder, "path">, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

/** The part of `ServiceFacts` that is known before the layout. */
interface LayoutFacts {
  readonly service: ServiceClass;
  readonly pointsTo: PointsTo;
  effects(kind: EffectKind, ...phases: readonly Phase[]): readonly SideEffect[];
  libraryNameOf(written: ts.Expression): string | undefined;
}

/** @param memos The collections of which each thread may have its own. */
export function findStateLayout(facts: LayoutFacts, memos: ReadonlySet<ts.Node> = new Set()): StateLayout {
  const nested = new LayoutSearch(facts, true, memos);
  return nested.listsAllInstances() ? nested : new LayoutSearch(facts, false, memos);
}

class LayoutSearch implements StateLayout {
  readonly holders = new Map<string, StateHolder>();
  readonly keyed = new Map<string, KeyedCollection>();
  readonly #active = new Set<ts.Node>();

  constructor(
    private readonly facts: LayoutFacts,
    private readonly entersHelpers: boolean,
    private readonly memos: ReadonlySet<ts.Node>,
  ) {
    const { node, classes, members } = facts.service;
    const service: StateHolder = { path: "", node, classes, members, fields: new Map(), given: new Map() };
    this.holders.set("", service);
    this.#addFields(service);
  }

  /**
   * The analysis has one object for all collections that a `new` makes during the construction. Changes of that object count
   * as keyed, so it must not also stand for the collection of an instance that no path names.
   */
  listsAllInstances(): boolean {
    const holders = [...this.holders.values()];
    const { classes } = this.facts.pointsTo;
    return [...holders, ...this.keyed.values()].every((place) => {
      const member = ownerOf("value" in place ? place.value : place.node);
      if (!ts.isClassElement(member)) return true;
      const frames = [...(classes.get(member.parent) ?? [])].flatMap(({ scope }) => [
        ...(scope?.children.get(member)?.values() ?? []),
      ]);
      return frames
        .filter(({ phase }) => phase === "construct")
        .flatMap(({ cells }) => [...(cells.get("this")?.values ?? [])])
        .every((instance) => holders.some(({ node }) => node === instance.node));
    });
  }

  /** @param supplied The arguments of its constructor, each with the holder in whose code it stands. */
  #addFields(holder: StateHolder, supplied: ReadonlyMap<ts.Node, Supplied> = new Map()): void {
    const values = [...holder.members.keys()].flatMap((name) => {
      const value = name.includes(".") ? undefined : this.#valueOf(holder, name);
      return value === undefined ? [] : [{ name, value }];
    });
    // A constructor may pass on the helpers of all initializers, and those that it has assigned before.
    const orderOf = ({ value }: (typeof values)[number]): number =>
      ts.isParameter(value) || ts.isPropertyDeclaration(ownerOf(value)) ? 0 : value.pos;
    for (const { name, value } of values.toSorted((a, b) => orderOf(a) - orderOf(b))) {
      const parameter = ts.isIdentifier(value) ? this.facts.pointsTo.variables.meaningOf(value) : value;
      const isNew = typeof parameter === "object" && !holder.given.has(parameter);
      const argument = isNew ? supplied.get(parameter) : undefined;
      const path =
        this.#sharedBy(holder, value) ?? this.#add(pathIn(holder, name), argument ?? { value, creator: holder });
      if (path !== undefined && argument !== undefined) holder.given.set(parameter as ts.Node, path);
      if (path !== undefined) holder.fields.set(name, path);
    }
  }

  /** Returns the expression or the parameter from which a field gets its only value. */
  #valueOf({ node, classes, members }: StateHolder, name: string): ts.Node | undefined {
    const [declaration, other] = members.get(name) ?? [];
    if (declaration === undefined || other !== undefined) return undefined;
    if (!ts.isPropertyDeclaration(declaration) && !ts.isParameter(declaration)) return undefined;
    const assigned = this.#writesTo(node, "construct")
      .filter((effect) => effect.name === name)
      .map(({ node: { parent } }) => (isAssignment(parent) ? parent.right : undefined));
    const initial = ts.isParameter(declaration) ? declaration : declaration.initializer;
    const [value, ...others] = [...(initial ? [initial] : []), ...assigned];
    const owner = value && ownerOf(value);
    const isOwn = node === this.facts.service.node || classes.some((known) => known === owner?.parent);
    if (value === undefined || others.length > 0 || !isOwn) return undefined;
    return ts.isParameter(value) ? value : unwrapped(value);
  }

  #writesTo(creator: ts.Node, phase: "construct" | "call"): readonly SideEffect[] {
    const isMade = (object: AbstractObject): boolean =>
      object.node === creator && object.phase === "construct" && object.kind !== "function";
    return this.facts.effects("write", phase).filter(({ objects }) => [...objects].some(isMade));
  }

  /** Returns the path of the holder that an expression of a constructor names. */
  #sharedBy(holder: StateHolder, value: ts.Node): string | undefined {
    const isOfThis = isAccess(value) && value.expression.kind === ts.SyntaxKind.ThisKeyword;
    const meaning = ts.isIdentifier(value) ? this.facts.pointsTo.variables.meaningOf(value) : value;
    const ofParameter = typeof meaning === "object" ? holder.given.get(meaning) : undefined;
    const path = isOfThis ? holder.fields.get(accessedName(value) ?? "") : ofParameter;
    return path !== undefined && this.holders.has(path) ? path : undefined;
  }

  #add(path: string, { value, creator }: Supplied): string | undefined {
    if (this.memos.has(value)) return undefined;
    const kind = this.#emptyCollection(value);
    if (kind === undefined) {
      if (this.entersHelpers && ts.isNewExpression(value)) this.#addHelper(creator, path, value);
      if (this.entersHelpers && ts.isObjectLiteralExpression(value)) this.#addLiteral(path, value);
      return this.holders.has(path) ? path : undefined;
    }
    // A collection that no call changes is a setting.
    if (this.#writesTo(value, "call").length === 0 || this.#writesTo(value, "construct").length > 0) return undefined;
    this.keyed.set(path, { kind, value });
    return path;
  }

  /** Adds a literal that only groups fields, as in `{ users: new Map(), tags: new Set() }`. */
  #addLiteral(path: string, node: ts.ObjectLiteralExpression): void {
    const properties = node.properties.filter(ts.isPropertyAssignment).filter(({ name }) => ts.isIdentifier(name));
    const hasCode = properties.some(({ initializer }) => ts.isFunctionLike(unwrapped(initializer)));
    if (hasCode || properties.length < node.properties.length) return;
    const members = Map.groupBy(properties, ({ name }) => name.getText());
    const group: StateHolder = { path, node, classes: [], members, fields: new Map(), given: new Map() };
    for (const { name, initializer } of properties) {
      const value = unwrapped(initializer);
      const isSetOnce = members.get(name.getText())?.length === 1 && this.#writesTo(node, "construct").length === 0;
      const field = isSetOnce ? this.#add(pathIn(group, name.getText()), { value, creator: group }) : undefined;
      if (field !== undefined) group.fields.set(name.getText(), field);
    }
    if (group.fields.size > 0) this.holders.set(path, group);
  }

  #addHelper(creator: StateHolder, path: string, node: ts.NewExpression): void {
    const { classes, base } = this.#lineageOf(node.expression);
    const [own] = classes;
    const kind = base && this.facts.libraryNameOf(base);
    const isCollection = kind === "Map" || kind === "Set";
    const hasForeignBase = base !== undefined && !isCollection;
    if (own === undefined || this.#active.has(own) || hasForeignBase) return;
    const helper: StateHolder = {
      path,
      node,
      classes,
      members: membersOf(classes),
      fields: new Map(),
      given: new Map(),
    };
    const operands: readonly ts.Expression[] = node.arguments ?? [];
    const supplied = new Map<ts.Node, Supplied>();
    if (operands.some(ts.isSpreadElement)) return;
    for (const [index, parameter] of (constructorsOf(classes)[0]?.parameters ?? []).entries()) {
      const operand = operands[index];
      const given = operand && ts.isIdentifier(parameter.name) && this.#sharedBy(creator, unwrapped(operand));
      if (typeof given === "string" && parameter.dotDotDotToken === undefined) helper.given.set(parameter, given);
      const value = operand ?? parameter.initializer;
      if (value !== undefined && parameter.dotDotDotToken === undefined)
        supplied.set(parameter, { value: unwrapped(value), creator: operand === undefined ? helper : creator });
    }
    if (isCollection && !this.#isKeyedSubclass(helper, node)) return;
    this.#active.add(own);
    this.#addFields(helper, supplied);
    this.#active.delete(own);
    if (isCollection) this.keyed.set(path, { kind, value: node });
    if (isCollection || helper.fields.size > 0) this.holders.set(path, helper);
  }

  /** It must begin empty, and calls must change its entries and none of its fields. */
  #isKeyedSubclass({ classes, members }: StateHolder, node: ts.NewExpression): boolean {
    const constructors = constructorsOf(classes);
    const given: readonly ts.Node[] = node.arguments ?? [];
    const last = constructors.at(-1);
    const delegation = nodesIn(last ?? node)
      .filter(ts.isCallExpression)
      .find(({ expression }) => expression.kind === ts.SyntaxKind.SuperKeyword);
    const [content] = last === undefined ? given : (delegation?.arguments ?? []);
    const meaning = content && ts.isIdentifier(content) && this.facts.pointsTo.variables.meaningOf(content);
    const omitted = constructors.length === 1 && !given.some(ts.isSpreadElement) ? last?.parameters : undefined;
    const isEmpty =
      content === undefined ||
      omitted?.slice(given.length).some((parameter) => parameter === meaning && !parameter.initializer) === true;
    const changes = this.#writesTo(node, "call");
    const staysEmpty = isEmpty && this.#writesTo(node, "construct").every(({ name }) => name !== ELEMENTS);
    const changesOnlyEntries = changes.length > 0 && changes.every(({ name }) => name === ELEMENTS);
    return staysEmpty && changesOnlyEntries && !LISTING_MEMBERS.some((name) => members.has(name));
  }

  /** `base` is the first class that the project does not declare. */
  #lineageOf(name: ts.Expression): { classes: readonly ts.ClassDeclaration[]; base: ts.Expression | undefined } {
    const classes: ts.ClassDeclaration[] = [];
    let base: ts.Expression | undefined = name;
    while (base !== undefined && ts.isIdentifier(base)) {
      const meaning = this.facts.pointsTo.variables.meaningOf(base);
      if (typeof meaning !== "object" || !ts.isClassDeclaration(meaning) || classes.includes(meaning)) break;
      classes.push(meaning);
      base = baseOf(meaning);
    }
    return { classes, base };
  }

  #emptyCollection(value: ts.Node): KeyedCollection["kind"] | undefined {
    const { facts } = this;
    if (ts.isObjectLiteralExpression(value)) return value.properties.length === 0 ? "record" : undefined;
    if (ts.isNewExpression(value) && (value.arguments ?? []).length === 0) {
      const name = facts.libraryNameOf(value.expression);
      return name === "Map" || name === "Set" ? name : undefined;
    }
    const isBare =
      ts.isCallExpression(value) &&
      value.arguments.length === 1 &&
      value.arguments[0]?.kind === ts.SyntaxKind.NullKeyword;
    return isBare && facts.libraryNameOf(value.expression) === "Object.create" ? "record" : undefined;
  }
}

function constructorsOf(classes: readonly ts.ClassDeclaration[]): readonly ts.ConstructorDeclaration[] {
  return classes.flatMap(({ members }) => members.filter(ts.isConstructorDeclaration).filter(({ body }) => body));
}
