/** Finds the places at which the application changes its own copy of a variable that the service reads on a thread. */
import { ts } from "ts-morph";
import { MUTATORS } from "../../../decorators/constants.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { distinctBy } from "../../model/lists.ts";
import { evaluationOrder } from "../desugar/modules.ts";
import { isAccess, isStatic } from "../desugar/nodes.ts";
import { importersOf, openModules } from "../settings/applicationModules.ts";
import { callOf, isAssigned } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import { cachesOf } from "./caches/caches.ts";
import { isFresh, isInMiss } from "./caches/memos.ts";
import type { ServiceFacts } from "./facts.ts";
import { constantCaptures } from "./hiddenConstants.ts";
import { encloses } from "./keys/uses.ts";
import { accessedName, PointsTo } from "./pointsTo/evaluate.ts";
import { reachableFrom, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";
import { exportOf, nameOfVariable, type TopLevels, type Variable } from "./topLevel.ts";

/**
 * Lists the application's modules after whose edit the search must be repeated. The runtime watches an exported object,
 * but no variable, and nothing that a module keeps to itself.
 */
export function listSearched(facts: ServiceFacts, { compared, unwatched }: TopLevels): readonly string[] {
  const { checker } = facts.service.open;
  const mayChange = (mention: ts.Node): boolean => {
    if (isAccess(mention.parent) && mention.parent.expression === mention) return mayChange(mention.parent);
    const call = callOf(mention);
    const isMutator = call !== undefined && isAccess(mention) && MUTATING.has(accessedName(mention) ?? "");
    return isMutator || isAssigned(mention) || !isScalar(checker.getTypeAtLocation(call ?? mention));
  };
  const isUnwatched = (variable: Variable): boolean =>
    mentionsOutside(variable, facts)
      .filter((mention) => ts.findAncestor(mention, ts.isFunctionLike) !== undefined)
      .some(exportOf(variable.declaration, checker) ? isAssigned : mayChange);
  const declarations = [...compared.filter(isUnwatched), ...unwatched, ...listEnclosed(facts)];
  return importersOfVariables(declarations, facts);
}

const MUTATING = new Set([...MUTATORS.values()].flat());

/** Objects that no top-level variable holds, so that the runtime cannot watch the application's copies. */
interface Enclosed {
  readonly declaration: ts.Node;
  readonly objects: ReadonlySet<AbstractObject>;
  /** The writes that create them. */
  readonly building: readonly SideEffect[];
  /** The only phase that creates them. */
  readonly phase?: string;
}

/** Lists the values in the memos of modules, and those of closures. */
function listEnclosed(facts: ServiceFacts): readonly Enclosed[] {
  const isOfInstance = (declaration: ts.Node): boolean =>
    !isStatic(declaration) && facts.service.classes.some((owner) => encloses(owner, declaration));
  const ofMemos = cachesOf(facts).memos.map(({ holder: { declaration }, site, values }) => ({
    declaration,
    objects: values,
    building: facts.effects("write", "call").filter(({ node }) => isInMiss(site, node) || isFresh(facts, node, site)),
  }));
  const ofClosures = [...constantCaptures(facts)].map(({ node, variable = node, objects }) => ({
    declaration: variable,
    objects: new Set([...reachableFrom(objects)].filter(({ kind }) => kind !== "function" && kind !== "library")),
    building: [],
  }));
  const all = distinctBy([...ofMemos, ...ofClosures], ({ declaration }) => placeOf({ node: declaration }));
  return all.filter(({ declaration, objects }) => objects.size > 0 && !isOfInstance(declaration));
}

function placeOf({ node }: { readonly node: ts.Node }): string {
  return `${node.getSourceFile().fileName} ${String(node.pos)} ${String(node.end)}`;
}

function importersOfVariables(
  variables: readonly Pick<Variable, "declaration">[],
  { service }: ServiceFacts,
): readonly string[] {
  if (variables.length === 0) return [];
  const loaded = new Set(service.modules.map(({ fileName }) => fileName));
  const paths = variables.map(({ declaration }) => declaration.getSourceFile().fileName);
  return importersOf(service.open, paths).filter((path) => !loaded.has(path) && !path.includes("/rewritten/"));
}

export function findApplicationWrites(facts: ServiceFacts, { compared }: TopLevels): readonly Diagnostic[] {
  const { open, modules, role } = facts.service;
  const exposed = compared.filter((variable) => isExposed(variable, facts));
  const enclosed = listEnclosed(facts);
  const importers = importersOfVariables([...exposed, ...enclosed], facts);
  if (importers.length === 0) return [];
  const loaded = new Set(modules.map(({ fileName }) => fileName));

  const program = openModules(open, importers, () => false);
  const roots = importers.flatMap((path) => program.getSourceFile(path) ?? []);
  const [first] = roots;
  if (first === undefined) return [];
  const applicationFiles = new Set<ts.Node>(roots);
  // A framework calls most functions of an application.
  const pointsTo = new PointsTo(program, first.endOfFileToken, {
    isCalled: (code) => applicationFiles.has(code.getSourceFile()),
  });
  const { heap, variables: scopes } = pointsTo;
  for (const file of evaluationOrder(program, roots).files)
    scopes.moduleFrame(file, loaded.has(file.fileName) ? "load" : "outside");
  pointsTo.solve();
  // The application fills its own caches, as each thread does.
  const caches = cachesOf(facts);
  const filling = [
    ...facts.effects("assign", "call").filter((effect) => caches.isHidden(effect)),
    ...facts
      .effects("write", "call")
      .filter((effect) => [...effect.objects].some((object) => caches.isHidden(effect, object))),
  ];
  const fills = new Set(filling.map(placeOf));
  const effects = [...heap.effects.values()]
    .flat()
    .filter((effect) => effect.phase === "outside" && !fills.has(placeOf(effect)));

  const ofConstants = exposed.map(({ declaration, objects }) => ({
    declaration,
    objects,
    building: [],
    phase: "load",
  }));
  return [...ofConstants, ...enclosed].flatMap(({ declaration, objects, building, phase }: Enclosed) => {
    // The objects belong to two analyses, and so are matched by their places. All threads share the environment.
    const places = new Set([...objects].filter(({ name }) => name !== "process.env").map(placeOf));
    const known = new Set(building.map(placeOf));
    const isWritten = (object: AbstractObject): boolean =>
      places.has(placeOf(object)) && object.phase === (phase ?? object.phase);
    const write = effects.find(({ kind, node, variable = node, objects: written }) =>
      kind === "assign"
        ? placeOf({ node: variable }) === placeOf({ node: declaration })
        : kind === "write" && !known.has(placeOf({ node })) && written.values().some(isWritten),
    );
    if (write === undefined) return [];
    const message = `the application changes \`${nameOfVariable(declaration)}\`, which \`${role.name}\` reads`;
    return createDiagnostic("RVN108", message, spanOf(write.node, open.root), {
      label: "this changes only the application's copy",
      scenario: ["each thread loads the module by itself, and keeps the first value."],
      help: "pass the value to the service, in `args` or in a call. Or change it only while a module that the service imports is loading.",
    });
  });
}

/** Tests whether an export could lead to a write, because opening the application takes time. */
function isExposed(variable: Variable, facts: ServiceFacts): boolean {
  const { declaration, values } = variable;
  const hasFields = ts.isClassDeclaration(declaration) && declaration.members.some(isStatic);
  if ((values.length > 0 || hasFields) && exportOf(declaration, facts.service.open.checker) !== undefined) return true;
  return mentionsOutside(variable, facts).some((node) => values.length > 0 || isAssigned(node));
}

/** Lists the uses of a variable's name in its module, outside the code of the service's instance. */
function mentionsOutside({ declaration, name }: Variable, { service }: ServiceFacts): readonly ts.Node[] {
  return nodesIn(declaration.getSourceFile()).filter((node) => {
    if (!ts.isIdentifier(node) || node.text !== name || node.parent === declaration) return false;
    const member = ts.findAncestor(node, (outer) => service.classes.some((owner) => owner === outer.parent));
    return member === undefined || isStatic(member);
  });
}
