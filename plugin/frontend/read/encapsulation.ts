/**
 * Decides by symbols whether the rest of a class can reach the state of a component with stages. If it cannot, the
 * component is analysed and constructed without the rest, which may then be opaque:
 *
 *     private readonly raft = new PackagedRaft();
 *     private readonly store = new Map<string, string>();
 *     constructor() { this.raft.on("commit", (entry: Entry) => this.apply(entry)); }
 *     @Stage() private apply(entry: Entry) { this.store.set(entry.key, entry.value); }
 *
 * It can if the constructor also has `this.raft.snapshotFrom(this.store)`, or `this.raft.attach(this)`.
 *
 * The component's code is what its stages and handlers mention, transitively, short of the stages of other components.
 * - Each of its fields is private. Nothing outside the class names one, and the node itself is never passed on as a value.
 * - A field that the rest of the class mentions too is a reference to peers, or a primitive that no method assigns.
 * - A constructor mentions any other of its fields only to give it a primitive, which it computes without local variables.
 *
 * Every path to the component's objects thus begins in its own code, where the analysis follows it. The omitted
 * initialisers mention none of its state, so the component starts as it would with them.
 */
import { Node, Scope, ts, type ClassDeclaration } from "ts-morph";
import type { Encapsulation } from "../../model/protocol.ts";
import type { OpenProject } from "../project/project.ts";
import { exitsOf, thisBinder } from "../regions/statements.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { isAssigned, isChanged, referencedSymbol } from "../syntax/references.ts";
import { spanOf, spanOfOffsets } from "../syntax/source/spanOf.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { nodesIn, visitTree } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import { isBound } from "./foreignState.ts";
import { everyFieldDeclaration, type FieldNode } from "./readFields.ts";
import { stageComponents, type StageComponent } from "./readStages.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";

/** A use of `this` or `super`. Without a name, the node itself is the value. */
interface Mention {
  readonly name: string | undefined;
  readonly node: ts.Node;
}

/** A member of the class, or a statement of a constructor, which has no name. */
interface Part {
  readonly name: string | undefined;
  readonly node: Node;
  readonly mentions: readonly Mention[];
}

type Leak = Omit<NonNullable<Encapsulation["leak"]>, "span"> & { readonly node: ts.Node };

export interface EncapsulatedComponent {
  readonly component: StageComponent;
  readonly encapsulation: Encapsulation;
  /** The nodes at `encapsulation.omitted`. */
  readonly omitted: readonly ts.Node[];
}

export function encapsulationsOf(open: OpenProject, role: DecoratedClass): readonly EncapsulatedComponent[] {
  return stageComponents(open, role).map((component, _, all) => readEncapsulation(open, role.node, component, all));
}

function readEncapsulation(
  { root, checker }: OpenProject,
  owner: ClassDeclaration,
  component: StageComponent,
  all: readonly StageComponent[],
): EncapsulatedComponent {
  const parts = partsOf(owner);
  const fields = everyFieldDeclaration(owner);
  const isPrimitive = (name: string | undefined): boolean =>
    fields.some((field) => field.getName() === name && isScalar(field.getType().compilerType));
  const moved = new Set(component.methods.map(({ method }) => method.getName()));
  const stages = all.flatMap(({ methods }) => methods.filter(({ trigger }) => trigger.kind === "stage"));
  const stageNames = new Set(stages.map(({ method }) => method.getName()));

  /** Adds the members that some parts mention, and the statements that initialise those. A stage is only called. */
  const close = (start: readonly Part[]): ReadonlySet<Part> => {
    const found = new Set(start);
    for (const { mentions } of found) {
      for (const { name } of mentions) {
        if (name === undefined || stageNames.has(name)) continue;
        for (const part of parts)
          if (part.name === name || (isPrimitive(name) && initialisedBy(part, checker) === name)) found.add(part);
      }
    }
    return found;
  };
  const inside = close(parts.filter((part) => moved.has(part.name ?? "") || callsSuper(part)));
  // The rest keeps the whole constructor. A start compares the two values of a field that both initialise.
  const outside = close(
    parts.filter((part) => !inside.has(part) || Node.isStatement(part.node) || isEntry(part, moved)),
  );
  const namesOf = (some: ReadonlySet<Part>): ReadonlySet<string | undefined> =>
    new Set([...some].map(({ name }) => name));
  const [insideNames, outsideNames] = [namesOf(inside), namesOf(outside)];
  const mentionsOf = (some: Iterable<Part>): readonly Mention[] => [...some].flatMap(({ mentions }) => mentions);

  function findLeak(field: FieldNode): Leak | undefined {
    const name = field.getName();
    if (isBound(field)) return undefined;
    const isPublic = field.getScope() === Scope.Public && !name.startsWith("#");
    if (isPublic && !(field.isReadonly() && isPrimitive(name)))
      return { why: `\`${name}\` is public`, fix: `make \`${name}\` private`, node: field.getNameNode().compilerNode };
    if (Node.isParameterDeclaration(field) && !isPrimitive(name)) {
      const fix = "create the object in the declaration of the field, or keep only the primitives that the stage needs";
      return { why: `\`${name}\` holds an object from outside the class`, fix, node: field.getNameNode().compilerNode };
    }
    const use = mentionsOf(outside).find((mention) => mention.name === name);
    const isAssignment = (mention: Mention): boolean => mention.name === name && isAssigned(mention.node);
    const others = parts.filter((part) => initialisedBy(part, checker) !== name);
    if (use === undefined || (isPrimitive(name) && !mentionsOf(others).some(isAssignment))) return undefined;
    const fix = `use \`${name}\` only in \`${component.name}\`, or pass the stage what it needs as an argument`;
    return { why: `code outside \`${component.name}\` uses \`${name}\` too`, fix, node: use.node };
  }

  const self = mentionsOf(parts).find(({ name }) => name === undefined);
  const leak = self
    ? { why: "the node itself is passed on", fix: "pass on arrow functions that call its methods", node: self.node }
    : (fields
        .filter((field) => insideNames.has(field.getName()))
        .map(findLeak)
        .find((found) => found !== undefined) ?? findDivertedInitialiser(parts, inside, checker));
  if (leak !== undefined) {
    const { why, fix, node } = leak;
    const file = node.getSourceFile();
    const span = spanOfOffsets(file, node.getStart(), node.end, relativePath(root, file.fileName));
    const encapsulation = {
      component: component.name,
      moves: [...moved],
      own: [],
      omitted: [],
      leak: { why, fix, span },
    };
    return { component, encapsulation, omitted: [] };
  }
  const omitted = parts.filter((part) => !inside.has(part) && isInitialisation(part)).map(({ node }) => node);
  const isOwn = (name: string | undefined): name is string =>
    name !== undefined && !outsideNames.has(name) && !stageNames.has(name);
  const [own, spans] = [[...insideNames].filter(isOwn), omitted.map((node) => spanOf(node, root))];
  return {
    component,
    encapsulation: { component: component.name, moves: [...moved], own, omitted: spans },
    omitted: omitted.map(({ compilerNode }) => compilerNode),
  };
}

/** Finds a statement of a constructor that the component would omit, although it may change what a later one assigns. */
function findDivertedInitialiser(
  parts: readonly Part[],
  inside: ReadonlySet<Part>,
  checker: ts.TypeChecker,
): Leak | undefined {
  const last = parts.findLastIndex((part) => inside.has(part) && Node.isStatement(part.node));
  const kept = [...inside]
    .filter(({ node }) => Node.isStatement(node))
    .flatMap(({ node }) => nodesIn(node.compilerNode));
  const needed = new Set(kept.filter(ts.isIdentifier).map(({ text }) => text));
  const changesParameter = (node: ts.Node): boolean => {
    const declaration = ts.isIdentifier(node) ? referencedSymbol(node, checker)?.valueDeclaration : undefined;
    const isParameter = declaration !== undefined && ts.isParameter(declaration);
    if (!isParameter || !ts.isConstructorDeclaration(declaration.parent) || !needed.has(node.getText())) return false;
    const isPassedOn = !ts.isPropertyAccessExpression(node.parent) && !isScalar(checker.getTypeAtLocation(node));
    return isPassedOn || isChanged(node);
  };
  const node = parts
    .filter((part, index) => index < last && !inside.has(part) && Node.isStatement(part.node))
    .flatMap(({ node: { compilerNode } }) => [
      ...exitsOf(compilerNode).filter(ts.isReturnStatement),
      ...nodesIn(compilerNode).filter(changesParameter),
    ])[0];
  const fix = "assign the stage's fields first, each in one statement";
  return node && { why: "the constructor decides its initial state in several statements", fix, node };
}

function partsOf(owner: ClassDeclaration): readonly Part[] {
  const { classes } = lineageOf(owner);
  const owners = classes.map(({ compilerNode }): ts.Node => compilerNode);
  const partOf = (node: Node, name?: string): Part => ({ name, node, mentions: mentionsIn(node.compilerNode, owners) });
  return classes.flatMap((node) => [
    ...node.getInstanceMembers().map((member) => partOf(member, member.getName())),
    ...node
      .getConstructors()
      .flatMap((constructor) => [
        ...constructor.getParameters().flatMap((parameter) => parameter.getInitializer() ?? []),
        ...constructor.getStatements(),
      ])
      .map((statement) => partOf(statement)),
  ]);
}

function mentionsIn(code: ts.Node, classes: readonly ts.Node[]): readonly Mention[] {
  const found: Mention[] = [];
  visitTree(code, (node) => {
    const isSelf = node.kind === ts.SyntaxKind.ThisKeyword || node.kind === ts.SyntaxKind.SuperKeyword;
    if (!isSelf || !classes.some((owner) => owner === thisBinder(node)?.parent)) return;
    const { parent } = node;
    if (ts.isPropertyAccessExpression(parent)) found.push({ name: parent.name.text, node: parent });
    else if (!isSuperCall(parent) && !isBoundReceiver(node)) found.push({ name: undefined, node });
  });
  return found;
}

/** Tests for the argument in `this.method.bind(this)`, which only that method receives. */
export function isBoundReceiver(self: ts.Node): boolean {
  const call = self.parent;
  if (self.kind !== ts.SyntaxKind.ThisKeyword) return false;
  if (!ts.isCallExpression(call) || call.arguments[0] !== self) return false;
  const callee = call.expression;
  if (!ts.isPropertyAccessExpression(callee) || callee.name.text !== "bind") return false;
  const method = callee.expression;
  if (!ts.isPropertyAccessExpression(method) || method.expression.kind !== ts.SyntaxKind.ThisKeyword) return false;
  const members = ts.findAncestor(self, ts.isClassLike)?.members;
  return (
    members?.some((member) => ts.isMethodDeclaration(member) && member.name.getText() === method.name.text) === true
  );
}

/** Returns `name` for the statement `this.name = value` of a constructor, if the value uses none of its variables. */
function initialisedBy({ node: { compilerNode: node } }: Part, checker: ts.TypeChecker): string | undefined {
  const assignment = ts.isExpressionStatement(node) ? node.expression : undefined;
  if (assignment === undefined || !ts.isBinaryExpression(assignment)) return undefined;
  const { left, operatorToken, right } = assignment;
  const isOfField = ts.isPropertyAccessExpression(left) && left.expression.kind === ts.SyntaxKind.ThisKeyword;
  if (!isOfField || operatorToken.kind !== ts.SyntaxKind.EqualsToken) return undefined;
  const declarations: (ts.Node | undefined)[] = [];
  visitTree(right, (part) => {
    if (ts.isIdentifier(part)) declarations.push(referencedSymbol(part, checker)?.valueDeclaration);
  });
  const isLocal = (declaration: ts.Node | undefined): boolean =>
    ts.findAncestor(declaration, (ancestor) => ancestor === node.parent) !== undefined;
  return declarations.some(isLocal) ? undefined : left.name.text;
}

function isSuperCall(node: ts.Node): boolean {
  return ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.SuperKeyword;
}

function callsSuper({ node: { compilerNode: node } }: Part): boolean {
  return ts.isExpressionStatement(node) && isSuperCall(node.expression);
}

/** Tests for a method that code outside the class may call, and that stays outside the component. */
function isEntry({ name = "#", node }: Part, moved: ReadonlySet<string>): boolean {
  const isCallable =
    Node.isMethodDeclaration(node) || Node.isGetAccessorDeclaration(node) || Node.isSetAccessorDeclaration(node);
  if (!isCallable || moved.has(name)) return false;
  return node.getScope() === Scope.Public && !name.startsWith("#");
}

function isInitialisation({ node }: Part): boolean {
  return Node.isPropertyDeclaration(node) || Node.isStatement(node);
}
