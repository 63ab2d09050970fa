/**
 * Finds the classes and the constants of the project that a service may hand to its application. The runtime gives the
 * application its own of each, if a module exports it.
 *
 *     export const NOT_FOUND = { error: "not found" }; // `(await users.find(id)) === NOT_FOUND` holds
 *     const EMPTY: readonly string[] = [];             // a copy will do, because the application cannot name it
 *     export const isEmpty = (list) => list === EMPTY; // now it can tell, so `EMPTY` must be exported too
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { isStatic } from "../desugar/nodes.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { EQUALITIES } from "../types/identityComparison.ts";
import { testedClassesIn } from "./errorClasses.ts";
import type { ServiceFacts } from "./facts.ts";
import { exportFixes, isHandle } from "./handleCalls.ts";
import { isReceived, reachableFrom, type AbstractObject } from "./pointsTo/heap.ts";
import { codeOf } from "./serviceClass.ts";
import type { ServiceSignatures } from "./signatures.ts";

export interface SentExports {
  /** See `PlainService.classes`. The classes of errors, and those with methods, are listed elsewhere. */
  readonly listed: readonly ModuleExport[];
  readonly errors: readonly Diagnostic[];
}

/** A top-level declaration that its module exports. */
interface Exported {
  readonly node: ts.Declaration;
  readonly value: ModuleExport;
}

export function findSentExports(facts: ServiceFacts, signatures: ServiceSignatures): SentExports {
  const { open, modules, hostedBecause } = facts.service;
  const { checker } = open;
  const { heap } = facts.pointsTo;
  const sends = [...heap.sent.values()].flatMap((operands) => [...operands.values()].flatMap((values) => [...values]));
  const sent = [...reachableFrom([...[...facts.results.values()].flat(), ...sends, ...heap.thrown.values])];
  const classes = new Set<ts.ClassLikeDeclaration>(sent.flatMap((object) => facts.classesOf(object)));
  // The arguments of a hosted service are records.
  if (sent.some(isReceived) && hostedBecause === undefined)
    for (const node of signatures.dataClasses) classes.add(node);
  const exported = [...new Set([...modules, ...[...classes].map((node) => node.getSourceFile())])].flatMap((file) =>
    exportsOf(file, checker),
  );
  const exportOfClass = (node: ts.Node): Exported | undefined =>
    exported.find(
      (other) => other.node === node || facts.topLevelValues(other.node).some((made) => made.node === node),
    );
  const isError = (node: ts.ClassLikeDeclaration): boolean => isErrorType(checker, signatures.instanceTypeOf(node));
  const isListed = (node: ts.ClassLikeDeclaration): boolean =>
    ts.isClassDeclaration(node) && signatures.classes.has(node);
  const dataClasses = [...classes].filter(
    (node) => !isError(node) && !isListed(node) && signatures.isRestorable(node, true),
  );

  const loaded = new Set(
    sent.filter(({ phase, kind }) => phase === "load" && kind !== "function" && kind !== "library"),
  );
  const changed = new Set(facts.effects("write", "call", "pure").flatMap(({ objects }) => [...objects]));
  const isConstant = ({ node }: Exported): boolean => {
    const objects = [...reachableFrom(facts.topLevelValues(node))];
    const isOfPackage = objects.some(({ kind }) => kind === "foreign") && !ts.isClassDeclaration(node);
    if (!objects.some((object) => loaded.has(object)) || objects.some((object) => changed.has(object))) return false;
    return !isOfPackage || signatures.copying(checker.getTypeAtLocation(node)).blocker === undefined;
  };
  const constants = exported.filter(({ node }) => modules.includes(node.getSourceFile())).filter(isConstant);
  const kept = reachableFrom(constants.flatMap(({ node }) => facts.topLevelValues(node)));
  const copied = new Set([...loaded].filter((object) => !kept.has(object)));
  return {
    listed: [
      ...dataClasses.flatMap((node) => exportOfClass(node)?.value ?? []),
      ...constants.map(({ value }): ModuleExport => ({ ...value, isConstant: true })),
    ],
    errors: [
      ...[...classes].filter((node) => isError(node) && exportOfClass(node)).flatMap((node) => checkError(facts, node)),
      ...(copied.size === 0 ? [] : findComparedConstants(facts, exported, copied)),
      ...findPrivateErrors(facts, exported, (node) => isError(node) && exportOfClass(node) === undefined, classes),
    ],
  };
}

function exportsOf(file: ts.SourceFile, checker: ts.TypeChecker): readonly Exported[] {
  return [...valueExports(file, checker)].flatMap(([{ valueDeclaration: node }, name]) =>
    node?.getSourceFile() === file ? { node, value: { name, path: file.fileName } } : [],
  );
}

/** The copy of an error has the prototype and the properties. On a plain service, it also has the values of the getters. */
function checkError({ service }: ServiceFacts, node: ts.ClassLikeDeclaration): readonly Diagnostic[] {
  const isHidden = ({ name }: ts.ClassElement): boolean => name !== undefined && ts.isPrivateIdentifier(name);
  const isOnlyRunByThread = (member: ts.ClassElement): boolean =>
    ts.isConstructorDeclaration(member) || (ts.isGetAccessor(member) && service.hostedBecause === undefined);
  const hidden = node.members.filter((member) => isHidden(member) && !isStatic(member));
  const used = node.members
    .filter((member) => !isHidden(member) && !isOnlyRunByThread(member) && !ts.isPropertyDeclaration(member))
    .flatMap((member) => nodesIn(member).filter(ts.isPrivateIdentifier));
  const field = hidden.find(({ name }) => used.some(({ text }) => text === name?.getText()));
  const arrow = node.members.find((member) => ts.isPropertyDeclaration(member) && !isStatic(member) && codeOf(member));
  const name = (field ?? arrow)?.name;
  if (name === undefined) return [];
  return [
    createDiagnostic(
      "RVN121",
      `the copy of this error would lack \`${name.getText()}\``,
      spanOf(name, service.open.root),
      {
        label: field ? "only the constructor can give an object this member" : "each instance has its own function",
        help: field ? "declare it with `private` instead of `#`." : "declare it as a method.",
      },
    ),
  ];
}

/**
 * Reports `instanceof` with an error's class that is not exported, if the other side may have created the error: an exported
 * function tests what the service throws, or creates what a handle throws.
 */
function findPrivateErrors(
  facts: ServiceFacts,
  exported: readonly Exported[],
  isPrivateError: (node: ts.ClassDeclaration) => boolean,
  sent: ReadonlySet<ts.Node>,
): readonly Diagnostic[] {
  const { open, modules, classes } = facts.service;
  const classOf = (name: ts.Node): ts.Node | undefined => open.checker.getSymbolAtLocation(name)?.valueDeclaration;
  const shared = exported.map(({ node }) => node).filter((node) => !classes.some((owner) => owner === node));
  const targets = facts.effects("send", "call").flatMap(({ objects }) => [...objects]);
  const creations = targets.some(isHandle) ? shared.flatMap((code) => nodesIn(code).filter(ts.isNewExpression)) : [];
  const created = new Set(creations.map(({ expression }) => classOf(expression)));
  const ofApplication = new Set(shared.filter((code) => !ts.isClassDeclaration(code)).flatMap(testedClassesIn));
  return modules.flatMap(testedClassesIn).flatMap((use) => {
    const node = classOf(use);
    const isOwn = node !== undefined && ts.isClassDeclaration(node) && modules.some((file) => file === node.parent);
    if (!isOwn || !isPrivateError(node)) return [];
    const mayBeCopy = created.has(node) || (ofApplication.has(use) && sent.has(node));
    return mayBeCopy ? requireExport(facts, use, node, "this would not hold for the copy of an error") : [];
  });
}

function requireExport(facts: ServiceFacts, use: ts.Node, statement: ts.Node, label: string): Diagnostic {
  const [name, { root }] = [use.getText(), facts.service.open];
  return createDiagnostic("RVN179", `each thread has its own \`${name}\``, spanOf(use, root), {
    label,
    path: [{ what: "a copy cannot refer to this", span: spanOf(statement, root) }],
    help: `export \`${name}\`. A copy then refers to that of its receiver.`,
    fixes: exportFixes(facts, name, statement),
  });
}

const SEARCHES = /^(?:is|includes|indexOf|lastIndexOf|has)$/;

/** Reports the private constants that exported code compares, or hands out, where the application may run that code. */
function findComparedConstants(
  facts: ServiceFacts,
  exported: readonly Exported[],
  copied: ReadonlySet<AbstractObject>,
): readonly Diagnostic[] {
  const { open, classes } = facts.service;
  const uses = new Map<ts.VariableDeclaration, ts.Node>();
  for (const { node } of exported.filter((other) => !classes.some((owner) => owner === other.node)))
    for (const name of nodesIn(node).filter(ts.isIdentifier).filter(showsIdentity)) {
      const declaration = open.checker.getSymbolAtLocation(name)?.valueDeclaration;
      if (declaration === undefined || !ts.isVariableDeclaration(declaration) || uses.has(declaration)) continue;
      const isTopLevel = ts.isSourceFile(declaration.parent.parent.parent);
      if (isTopLevel && facts.topLevelValues(declaration).some((value) => copied.has(value)))
        uses.set(declaration, name);
    }
  return [...uses]
    .filter(([declaration]) => !exported.some(({ node }) => node === declaration))
    .map(([{ parent }, use]) => requireExport(facts, use, parent.parent, "this can tell a copy from the constant"));
}

function showsIdentity(name: ts.Identifier): boolean {
  const { parent } = name;
  if (ts.isBinaryExpression(parent)) return EQUALITIES.has(parent.operatorToken.kind);
  if (ts.isCallExpression(parent))
    return ts.isPropertyAccessExpression(parent.expression) && SEARCHES.test(parent.expression.name.text);
  if (ts.isArrowFunction(parent)) return parent.body === name;
  const isWholeBody =
    ts.isReturnStatement(parent) && ts.isBlock(parent.parent) && parent.parent.statements.length === 1;
  return ts.isCaseClause(parent) || (isWholeBody && ts.isFunctionLike(parent.parent.parent));
}
