/**
 * Refuses a pure function for which a worker might compute another result than the application:
 *
 *     const isSigned = pure((key: string, vote: Vote) => verify(key, PREFIX + vote.round));   // accepted
 *     const isFresh = pure((vote: Vote) => Date.now() - vote.time < limits.age);              // refused, twice over
 *
 * It cannot see into packages, nor follow every alias. The recorded test and the audit cover those.
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { functionOf, isCallee, nameOf, type CallGraph } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isDraw, readsClock } from "../ahead/knownInputs.ts";
import { isVariable } from "../ahead/topLevelValues.ts";
import { isAccess, isDynamicImport, isStatic, isUnused } from "../desugar/nodes.ts";
import { printExternal, type ExternalName } from "../syntax/externalName.ts";
import { isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { restrictionOn } from "../validate/outsideWorld.ts";
import type { AheadProject } from "./application.ts";
import { isTestFile } from "./checkCallers.ts";
import { foreignNameOf } from "./foreignNames.ts";
import { FRESH, FreshnessAnalysis, holdsWatched, isGlobalMember, SHARED } from "./freshness.ts";
import { addLoadingStatements, packageConfiguredBy, packagesOf } from "./loadingStatements.ts";
import { mayBePromise } from "./readHandlers.ts";
import { partAround, PureSlice } from "./slice.ts";
import { WriteSearch } from "./writeSearch.ts";

interface Impurity {
  readonly what: string;
  /** The part of the slice that has it. */
  readonly part: ts.Node;
  readonly node: ts.Node;
  readonly label: string;
  readonly help?: string;
}

export function sliceOf(graph: CallGraph, functions: Iterable<ts.Node>): PureSlice {
  const slice = new PureSlice(graph);
  for (const declaration of functions) {
    // Only the statements that one function needs by itself have been checked.
    const own = new PureSlice(graph);
    own.add(declaration);
    for (const part of [declaration, ...addLoadingStatements(own)]) slice.add(part);
  }
  return slice;
}

export function checkPure(application: AheadProject, declaration: ts.VariableDeclaration): readonly Diagnostic[] {
  const { graph, open } = application;
  const name = nameOf(declaration);
  const slice = new PureSlice(graph);
  slice.add(declaration);
  const called = new Set(slice.parts.keys());
  addLoadingStatements(slice);
  const impurities = [
    ...findInputs(slice),
    ...findRepeatedEffects(slice, called),
    ...findWrites(application, slice, called),
    ...findSharedResult(slice, declaration),
  ];
  const errors = impurities.map(({ what, part, node, label, help }) => {
    const uses = slice
      .pathTo(part)
      .map((use) => ({ what: `this uses \`${lastName(use)}\``, span: spanOf(use, open.root) }));
    const span = spanOf(node, open.root);
    return createDiagnostic("RVN274", `\`${name}\` ${what}`, span, {
      path: [...uses, { what: label, span }],
      ...(help && { help }),
    });
  });
  const warnings = findSettings(application, slice).map(({ node, configured }) =>
    createDiagnostic(
      "RVN277",
      `the application may configure \`${configured}\`, which \`${name}\` uses`,
      spanOf(node, open.root),
    ),
  );
  return [...errors, ...warnings];
}

export function lastName(use: ts.Node): string {
  return ts.isPropertyAccessExpression(use) ? use.name.text : use.getText().replace(/[^\w$#][^]*/, "");
}

function findInputs(slice: PureSlice): readonly Impurity[] {
  return [...slice.parts.keys()].flatMap((part) => {
    const inputs = slice.codeOf(part).flatMap((node) => {
      const what = inputAt(slice.graph, node);
      const head = ts.isCallOrNewExpression(node) ? node.expression : node;
      return what === undefined
        ? []
        : [{ what, part, node: head, label: "a worker would do this for itself, at another time" }];
    });
    return inputs.slice(0, 1);
  });
}

/** Nothing tells `await sdk.init()` from `await sdk.submit(…)`, and each worker would repeat the call. */
function findRepeatedEffects(slice: PureSlice, called: ReadonlySet<ts.Node>): readonly Impurity[] {
  const { graph } = slice;
  const isEffect = (call: ts.CallExpression): boolean => {
    const target = unwrapped(call.expression);
    const declaration = graph.declarationOf(target);
    const isOfPackage = declaration === undefined || !(graph.isOwn(declaration) || isOfStandardLibrary(declaration));
    // In `ajv.addSchema(…)`, the effect is that on an object of the slice.
    const receiver = isAccess(target) ? graph.declarationOf(target.expression) : undefined;
    const isAsynchronous = ts.isAwaitExpression(call.parent) || mayBePromise(graph.checker, call);
    const isDropped = isUnused(call) && !called.has(receiver ?? call);
    return isOfPackage && (isAsynchronous || isDropped);
  };
  const loading = [...slice.parts.keys()].filter((part) => !called.has(part));
  return loading.flatMap((part) =>
    slice
      .codeOf(part)
      .filter(ts.isCallExpression)
      .filter(isEffect)
      .slice(0, 1)
      .map(({ expression }) => ({
        what: "may depend on a call that has other effects",
        part,
        node: expression,
        label: "each worker would repeat this while it loads",
        help: "if the workers need this call, keep its result in a top-level constant that the pure function names. Otherwise move it out of the code that this module runs while it loads.",
      })),
  );
}

function inputAt(graph: CallGraph, node: ts.Node): string | undefined {
  if (readsClock(graph, node)) return "reads the clock";
  if (isDraw(graph, node)) return "draws a random value";
  if (ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword) return "uses `import.meta`";
  const [specifier] = isDynamicImport(node) ? node.arguments : [];
  if (specifier !== undefined && !ts.isStringLiteralLike(specifier)) return "loads a module by a computed name";
  const isName = isAccess(node) || ts.isCallExpression(node) || isVariableName(node);
  const isQualifier = isAccess(node.parent) && node.parent.expression === node;
  const isRequire = ts.isCallExpression(node.parent) && foreignNameOf(graph, node.parent) !== undefined;
  if (!isName || isQualifier || isRequire) return undefined;
  // The initialiser of a variable is checked itself.
  if (beginsWithVariable(graph, node)) return undefined;
  const name = foreignNameOf(graph, node);
  if (name === undefined) return undefined;
  if (ts.isCallExpression(node) && name.module?.startsWith(".") === true) return "loads a module with `require`";
  return isOutside(name) ? `uses \`${printExternal({ ...name, path: name.path.slice(0, 2) })}\`` : undefined;
}

function isVariableName(node: ts.Node): node is ts.Identifier {
  return ts.isIdentifier(node) && isReference(node);
}

function beginsWithVariable(graph: CallGraph, node: ts.Node): boolean {
  if (isAccess(node)) return beginsWithVariable(graph, unwrapped(node.expression));
  const declaration = ts.isIdentifier(node) ? graph.declarationOf(node) : undefined;
  return declaration !== undefined && graph.isOwn(declaration) && isVariable(declaration);
}

const LOCATIONS = ["console", "__dirname", "__filename", "module"];

/** Unlike a role, a worker has real promises and the application's locale, so it may use WebCrypto and `Intl`. */
function isOutside(name: ExternalName): boolean {
  const [first = ""] = name.path;
  if (name.module === undefined && LOCATIONS.includes(first)) return true;
  const isCrypto = name.module === "crypto" || (name.module === undefined && first === "crypto");
  return !isCrypto && first !== "Intl" && restrictionOn(name) !== undefined;
}

/**
 * Finds the assignments to the variables of a slice after their modules have loaded, and the changes to its objects by
 * code that no worker runs. The slice itself may change an object, such as a cache.
 *
 * @param called The parts that a call may run, as opposed to those that only run during loading.
 */
function findWrites(
  { graph, usesOf, open }: AheadProject,
  slice: PureSlice,
  called: ReadonlySet<ts.Node>,
): readonly Impurity[] {
  const variables = [...slice.parts.keys()].flatMap(variablesIn);
  const isKept = (node: ts.Node): boolean => slice.parts.has(partAround(node));
  const isApplication = (node: ts.Node): boolean => !isKept(node) && !isTestFile(open.root, node.getSourceFile());
  const loaders = [...slice.parts.keys()].filter((part) => !called.has(part) && functionOf(part) !== undefined);
  const loaderUses = loaders.flatMap(usesOf);
  return variables.flatMap((variable): readonly Impurity[] => {
    const name = nameOf(variable) || "default";
    const part = partAround(variable);
    const uses = usesOf(variable).map((use) =>
      isAccess(use.parent) && use.parent.expression !== use ? use.parent : use,
    );
    const isLate = (use: ts.Node): boolean => isApplication(use) || (called.has(partAround(use)) && !runsOnLoad(use));
    const assignment = uses.find((use) => isAssigned(use) && isLate(use));
    if (assignment !== undefined)
      return [
        { what: `reads the variable \`${name}\``, part, node: assignment, label: "each thread would assign its own" },
      ];
    const readers = new Set(uses.map(partAround));
    const search = new WriteSearch<never>(graph, {
      isWatched: (declaration) => declaration === variable,
      enters: (frame) =>
        holdsWatched(frame) || (readers.has(partAround(frame.code)) && !called.has(partAround(frame.code))),
    });
    const users = new Set([...uses, ...loaderUses].filter(isApplication).map(codeAround));
    const [write] = [...users].flatMap((code) => search.find({ code, receiver: FRESH, parameters: [FRESH] }) ?? []);
    if (write === undefined) return [];
    const first = write.calls[0] ?? write.node;
    const node = ts.isCallOrNewExpression(first) ? first.expression : first;
    return [
      { what: `reads \`${name}\`, which other code changes`, part, node, label: "no worker would see this change" },
    ];
  });
}

/** Lists the variables and static fields that a part declares. */
function variablesIn(part: ts.Node): readonly ts.Node[] {
  if (ts.isVariableDeclaration(part) && !ts.isIdentifier(part.name))
    return nodesIn(part.name).filter((node) => ts.isBindingElement(node) && ts.isIdentifier(node.name));
  const isStaticMember = ts.isClassElement(part) && isStatic(part) && part.name !== undefined;
  return isGlobalMember(part) || isStaticMember ? [part] : [];
}

function runsOnLoad(node: ts.Node): boolean {
  return (
    ts.findAncestor(node, (outer) => isCallee(outer) || (ts.isPropertyDeclaration(outer) && !isStatic(outer))) ===
    undefined
  );
}

/** Returns the outermost function around a node, or else its statement. */
function codeAround(node: ts.Node): ts.Node {
  const inner = ts.findAncestor(node.parent, isCallee);
  if (inner === undefined) return partAround(node);
  return ts.findAncestor(inner.parent, isCallee) === undefined ? inner : codeAround(inner);
}

/** A caller could compare such a result with the constant, or write through it. */
function findSharedResult({ graph, parts }: PureSlice, declaration: ts.VariableDeclaration): readonly Impurity[] {
  const [wrapped] = (declaration.initializer as ts.CallExpression).arguments.map(unwrapped);
  const named = wrapped && (isCallee(wrapped) ? wrapped : graph.declarationOf(wrapped));
  const code = named && graph.isOwn(named) ? functionOf(named) : undefined;
  if (code === undefined) return [];
  const analysis = new FreshnessAnalysis(graph, (variable) => variable !== undefined && parts.has(variable));
  const node = returnedBy(code).find(
    (value) => analysis.of(value, { code, receiver: FRESH, parameters: [FRESH] }) === SHARED,
  );
  const part = [...parts.keys()].findLast((kept) => isInside(code, kept)) ?? declaration;
  const label = "a worker could only return a copy of this";
  return node === undefined
    ? []
    : [{ what: "may return an object of its module", part, node, label, help: "return a new object, or a primitive." }];
}

function findSettings(
  { graph, open }: AheadProject,
  slice: PureSlice,
): readonly { node: ts.Node; configured: string }[] {
  const packages = [...packagesOf(slice)];
  const files = [...graph.files].filter(
    (file) => packages.some((name) => file.text.includes(name)) && !isTestFile(open.root, file),
  );
  return files.flatMap((file) =>
    nodesIn(file).flatMap((node) => {
      const configured = packageConfiguredBy(graph, node);
      const isKept = configured === undefined || slice.parts.has(partAround(node));
      return !isKept && packages.includes(configured) ? [{ node, configured }] : [];
    }),
  );
}
