/**
 * Decides whether a method that only reads has the same result on copies of the entries.
 *
 *     return [...this.carts.values()].reduce((sum, cart) => sum + cart.total, 0);
 *
 * Data is copied, and so is an instance of an exported class. Any other object, such as one with `#` fields or closures, is
 * *opaque*: its thread reads the members that the method names, here `total`, and sends their outcomes. The method changes no
 * state, so those do not depend on when, how often or in which order they are read.
 */
import { ts } from "ts-morph";
import type { ReadMember } from "../../../../decorators/plainService.ts";
import { isAccess } from "../../desugar/nodes.ts";
import { callOf, isWrapper } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import {
  ELEMENTS,
  PROTOTYPE,
  reachableFrom,
  type AbstractObject,
  type SideEffect,
  type Values,
} from "../pointsTo/heap.ts";
import { GETTER } from "../pointsTo/operations.ts";
import { codeOf } from "../serviceClass.ts";
import type { ServiceSignatures } from "../signatures.ts";
import { exportOf } from "../topLevel.ts";
import { onlyValueOf, sourceOfTerm, termOf } from "./symbolicValues.ts";
import type { TermSearch } from "./terms.ts";
import { encloses, type Scope } from "./uses.ts";

/** `members` is absent if no object is opaque. */
export type CopyOfEntries = { readonly members?: readonly ReadMember[] } | UncopiedUse;

export interface UncopiedUse {
  /** A use that a copy would not answer like its original. */
  readonly blocker: ts.Node;
  /** The classes whose instances an export would let Riven copy. */
  readonly unexported: readonly string[];
}

const CONTAINERS = new Set(["Array", "Map", "Set"]);
const CONVERTING = /^[-+*/%<>]/;

export class EntryCopies {
  readonly #facts: ServiceFacts;
  /** The objects that the method gets as copies or as stand-ins. */
  readonly #sent = new Set<AbstractObject>();
  /** The code that runs on the thread of the copies, and that which runs on the threads of the entries. */
  readonly #outer = new Set<ts.Node>();
  readonly #inner = new Set<ts.Node>();
  readonly #members = new Map<string, ReadMember>();
  #blocker: ts.Node | undefined;

  constructor(
    private readonly terms: TermSearch,
    private readonly signatures: ServiceSignatures,
    private readonly scope: Scope,
  ) {
    this.#facts = terms.search.facts;
  }

  describe(fields: readonly string[]): CopyOfEntries {
    const facts = this.#facts;
    const isData = (field: string): boolean => {
      const { blocker, classes } = this.signatures.copying(typeOfField(facts, field), true);
      // An interface may hide an instance of a class, whose copy would lack its methods.
      if (blocker !== undefined || !facts.holdsOnlyData(entriesOf(facts, field), classes)) return false;
      for (const owner of classes) this.signatures.classes.add(owner);
      return true;
    };
    if (fields.every(isData)) return {};
    for (const field of fields) for (const entry of entriesOf(facts, field)) this.#sent.add(entry);
    this.#outer.add(this.scope.code);
    for (let size = 0; size !== this.#sent.size + this.#members.size + this.#outer.size;) {
      size = this.#sent.size + this.#members.size + this.#outer.size;
      for (const object of this.#sent) this.#sendParts(object);
      for (const code of this.#outer) for (const node of nodesIn(code)) this.#visit(node);
    }
    const blocker = this.#blocker ?? this.#findUnsafeEvaluation();
    const classes = new Set([...this.#sent].flatMap((object) => facts.classesOf(object)));
    const unexported = [...classes].filter(
      (owner) => !this.#keepsPrototype(owner) && this.signatures.isRestorable(owner, true),
    );
    if (blocker !== undefined) return { blocker, unexported: unexported.flatMap(({ name }) => name?.text ?? []) };
    for (const owner of classes) if (this.#keepsPrototype(owner)) this.signatures.classes.add(owner);
    return { members: [...this.#members.values()] };
  }

  #keepsPrototype(owner: ts.ClassLikeDeclaration): owner is ts.ClassDeclaration {
    const isExported = ts.isClassDeclaration(owner) && exportOf(owner, this.#facts.service.open.checker) !== undefined;
    return isExported && this.signatures.isRestorable(owner, true);
  }

  #isOpaque(object: AbstractObject): boolean {
    const { heap } = this.#facts.pointsTo;
    if (object.kind === "builtin") return !CONTAINERS.has(object.name ?? "");
    if (object.kind === "data") return heap.hasHiddenState(object);
    if (object.kind !== "object") return true;
    const classes = this.#facts.classesOf(object);
    if (classes[0] !== undefined && this.#keepsPrototype(classes[0])) return false;
    const hasMethods =
      heap.builtinClassOf(object) !== undefined || classes.some(({ members }) => members.some(isMethod));
    const isCode = ({ kind }: AbstractObject): boolean => kind === "function" || kind === "handle";
    return (
      hasMethods || [...object.cells].some(([name, { values }]) => name !== PROTOTYPE && values.values().some(isCode))
    );
  }

  /** Lists the code in some cells of an object and its prototypes. */
  #membersOf(object: AbstractObject, isSelected: (cell: string) => boolean): readonly ts.Node[] {
    const cells = this.#facts.pointsTo.heap.chainOf(object, undefined).flatMap((holder) => [...holder.cells]);
    return cells.flatMap(([name, { values }]) => (isSelected(name) ? [...values].map(({ node }) => node) : []));
  }

  #sendParts(object: AbstractObject): void {
    const isOpaque = this.#isOpaque(object);
    for (const [name, { values }] of object.cells)
      if (isOpaque ? this.#members.has(name) || name === ELEMENTS : name !== PROTOTYPE)
        for (const value of values) this.#sent.add(value);
  }

  #visit(node: ts.Node): void {
    const facts = this.#facts;
    const isSent = (value: AbstractObject): boolean => this.#sent.has(value);
    const sentBy = (expression: ts.Node): Values => facts.valuesOf(expression).filter(isSent);
    const isOpaque = (value: AbstractObject): boolean => this.#isOpaque(value);
    const access = ts.isCallExpression(node) ? node.expression : node;
    const receivers = isAccess(access) ? sentBy(access.expression) : [];
    const isElement = ts.isBindingElement(node.parent) && ts.isObjectBindingPattern(node.parent.parent);
    const isMember = isElement ? node === (node.parent.propertyName ?? node.parent.name) : receivers.some(isOpaque);
    for (const callee of facts.pointsTo.heap.callees.get(node) ?? []) {
      const hasCallee = (object: AbstractObject): boolean => this.#membersOf(object, () => true).includes(callee);
      const isInner = isMember && this.#sent.values().some((object) => isOpaque(object) && hasCallee(object));
      if (isInner) for (const code of facts.codeRunBy(callee)) this.#inner.add(code);
      else this.#outer.add(callee);
    }
    if (isMember && (node !== access || callOf(node) === undefined)) this.#addMember(node, access);
    // A record has lost its class too.
    const hasNoClass = (value: AbstractObject): boolean =>
      isOpaque(value) || facts.classesOf(value).some((owner) => !this.#keepsPrototype(owner));
    const used = this.#isSerialized(node) ? [...reachableFrom(facts.valuesOf(node))].filter(isSent) : sentBy(node);
    if (used.some(looksAtClass(node) ? hasNoClass : isOpaque) && this.#usesWhole(node)) this.#blocker ??= node;
  }

  #isSerialized(node: ts.Node): boolean {
    const { parent } = node;
    if (isAccess(parent)) return accessedName(parent) === "join";
    const name = ts.isCallExpression(parent) ? this.#facts.libraryNameOf(parent.expression) : undefined;
    return name === "JSON.stringify" || name === "structuredClone";
  }

  #addMember(node: ts.Node, access: ts.Node): void {
    const name = isAccess(access) ? accessedName(access) : nameOf(access);
    const given = ts.isCallExpression(node) ? node.arguments : undefined;
    // Each thread computes the arguments, as the caller does a key.
    const operands = given?.flatMap((operand) => {
      const value = encloses(this.scope.code, node) ? onlyValueOf(this.terms.termsOf(operand, this.scope)) : undefined;
      const term = value && termOf(value);
      return term !== undefined && sourceOfTerm(term) === "caller" ? [term] : [];
    });
    const member = { name: name ?? "", ...(operands && { operands }) };
    const differs = JSON.stringify(this.#members.get(member.name) ?? member) !== JSON.stringify(member);
    const isPublic = name !== undefined && !name.startsWith("#");
    if (!isPublic || differs || operands?.length !== given?.length) this.#blocker ??= node;
    else this.#members.set(name, member);
    for (const value of this.#facts.valuesOf(node)) this.#sent.add(value);
  }

  /** Tests for a use that needs more of an object than its identity and its named members. */
  #usesWhole(node: ts.Node): boolean {
    const { parent } = node;
    if (isWrapper(parent)) return false;
    if (looksAtClass(node) || this.#isSerialized(node)) return true;
    if (ts.isBinaryExpression(parent)) return CONVERTING.test(ts.tokenToString(parent.operatorToken.kind) ?? "");
    if (ts.isVariableDeclaration(parent))
      return (
        ts.isObjectBindingPattern(parent.name) && parent.name.elements.some(({ dotDotDotToken }) => dotDotDotToken)
      );
    if (ts.isForOfStatement(parent) || ts.isForInStatement(parent)) return parent.expression === node;
    if (!ts.isCallOrNewExpression(parent))
      return ts.isSpreadElement(parent) || ts.isSpreadAssignment(parent) || ts.isTemplateSpan(parent);
    if (parent.expression === node) return !isAccess(node) || !this.#members.has(accessedName(node) ?? "");
    const isPure = this.#facts.valuesOf(parent.expression).some(({ name }) => name === "pure");
    return isPure || this.#facts.libraryNameOf(parent.expression) !== undefined;
  }

  /** A thread reads each named member of each opaque object, also where the method would not. No one may notice that. */
  #findUnsafeEvaluation(): ts.Node | undefined {
    const { effects } = this.#facts.pointsTo.heap;
    const effectsIn = (codes: ReadonlySet<ts.Node>): readonly SideEffect[] =>
      [...codes].flatMap((code) => nodesIn(code)).flatMap((node) => effects.get(node) ?? []);
    const isFresh = ({ node }: AbstractObject): boolean => this.#inner.values().some((code) => encloses(code, node));
    const members = [...this.#members.values()];
    const isUnsafe = (object: AbstractObject): boolean => {
      if (object.kind !== "object") return object.kind !== "function" && members.some(({ operands }) => operands);
      const cells = members.flatMap(({ name, operands }) => (operands ? [name, GETTER + name] : [GETTER + name]));
      const run = this.#membersOf(object, (name) => cells.includes(name));
      // The members of a member's result could go on without end.
      return run.length > 0 && (isFresh(object) || !run.every((code) => this.#inner.has(code)));
    };
    const shown = effectsIn(this.#inner).find(({ kind, phase }) => phase === "call" && ["draw", "sink"].includes(kind));
    // A stand-in returns the same object from each call.
    const change = effectsIn(this.#outer).find(
      ({ kind, objects }) =>
        kind === "write" && objects.values().some((value) => this.#sent.has(value) && isFresh(value)),
    );
    return (shown ?? change ?? [...this.#sent].find((object) => this.#isOpaque(object) && isUnsafe(object)))?.node;
  }
}

function isMethod(member: ts.ClassElement): boolean {
  return !ts.isConstructorDeclaration(member) && codeOf(member) !== undefined;
}

function looksAtClass({ parent }: ts.Node): boolean {
  if (isAccess(parent)) return accessedName(parent) === "constructor";
  const operator = ts.isBinaryExpression(parent) ? parent.operatorToken.kind : undefined;
  return operator === ts.SyntaxKind.InstanceOfKeyword || operator === ts.SyntaxKind.InKeyword;
}

/** For a subclass, it returns the type of the Map or the Set which that extends. */
function typeOfField({ service, holders }: ServiceFacts, field: string): ts.Type {
  const { checker } = service.open;
  const propertyOf = (owner: ts.Type, name: string): ts.Type => {
    const symbol = owner.getProperties().find((property) => ts.symbolName(property) === name);
    return symbol === undefined ? checker.getUnknownType() : checker.getTypeOfSymbol(symbol);
  };
  const type = field.split(".").reduce(propertyOf, checker.getTypeAtLocation(service.node));
  const [visit] = holders.has(field) ? propertyOf(type, "forEach").getCallSignatures() : [];
  const [callback] = visit?.parameters.flatMap((symbol) => checker.getTypeOfSymbol(symbol).getCallSignatures()) ?? [];
  const whole = callback?.parameters[2];
  return whole === undefined ? type : checker.getTypeOfSymbol(whole);
}

function entriesOf(facts: ServiceFacts, field: string): Values {
  const values = facts.fieldValues(field);
  return facts.holders.has(field) ? values.flatMap(({ cells }) => [...(cells.get(ELEMENTS)?.values ?? [])]) : values;
}
