/** Sorts the top-level variables that the service names into constants, sinks, and objects that need a promise. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import type { PlainSink, TopLevel } from "../../../decorators/plainService.ts";
import { cached } from "../../model/lookUp.ts";
import type { ModuleExport } from "../../model/plainVerdict.ts";
import { isPlainData } from "../ahead/topLevelValues.ts";
import { baseOf, isStatic } from "../desugar/nodes.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { callOf, isAssigned, unwrapped } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { nodesIn } from "../syntax/walk.ts";
import { cachesOf } from "./caches/caches.ts";
import { passesState } from "./copiedState.ts";
import type { ServiceFacts } from "./facts.ts";
import { exportFixes } from "./handleCalls.ts";
import { loadsAlike, mayMissEnvironment } from "./hiddenConstants.ts";
import { encloses, isDropped } from "./keys/uses.ts";
import { isUncomparableObject, mayBeDrawnKey } from "./hiddenState.ts";
import { PROTOTYPE, reachableFrom, type SideEffect, type AbstractObject } from "./pointsTo/heap.ts";
import type { Refusals } from "./refusals.ts";
import { codeOf } from "./serviceClass.ts";
import type { ServiceSignatures } from "./signatures.ts";

export interface Variable {
  readonly declaration: ts.Node;
  readonly name: string;
  readonly mentions: readonly SideEffect[];
  readonly values: readonly AbstractObject[];
  /** Its values, and all that they hold. */
  readonly objects: ReadonlySet<AbstractObject>;
  /** The author's word covers what only `pure` functions use, which may be their cache. */
  readonly isOnlyInPure: boolean;
}

/** The results that the threads can neither compare nor need to. */
const STATELESS = /^(?:pure|port|Logger|Symbol.*)$/;

export function nameOfVariable(declaration: ts.Node): string {
  return ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText() ?? "default";
}

export function exportOf(declaration: ts.Node, checker: ts.TypeChecker): ModuleExport | undefined {
  const file = declaration.getSourceFile();
  const name = [...valueExports(file, checker)].find(([symbol]) =>
    symbol.declarations?.some((declared) => declared === declaration),
  )?.[1];
  return name === undefined ? undefined : { name, path: file.fileName };
}

export function topLevelCalls(source: ts.SourceFile): readonly ts.CallExpression[] {
  const isLoaded = (node: ts.Node): boolean =>
    !ts.isFunctionLike(node) && (!ts.isPropertyDeclaration(node) || isStatic(node));
  return nodesIn(source, isLoaded).filter(ts.isCallExpression);
}

/** See `PlainSink.site`. */
export function moduleOfSite(source: ts.SourceFile, service: ts.Node): string {
  return posix
    .relative(posix.dirname(service.getSourceFile().fileName), source.fileName)
    .replace(/\.[cm]?[jt]sx?$/, "");
}

/** Tests for an instance of a class of the project. */
export function isInstance({ kind, cells, declared }: AbstractObject): boolean {
  return (
    kind === "object" &&
    declared === undefined &&
    [...(cells.get(PROTOTYPE)?.values ?? [])].some(({ node }) => ts.isClassLike(node))
  );
}

function holdsOnly<T>(list: readonly T[], test: (element: T) => boolean): boolean {
  return list.length > 0 && list.every(test);
}

function isLiteral(written: ts.Expression | undefined): boolean {
  const node = written && unwrapped(written);
  if (node !== undefined && ts.isPrefixUnaryExpression(node)) return isLiteral(node.operand);
  if (node !== undefined && ts.isBinaryExpression(node)) return isLiteral(node.left) && isLiteral(node.right);
  const keywords = [ts.SyntaxKind.TrueKeyword, ts.SyntaxKind.FalseKeyword, ts.SyntaxKind.NullKeyword];
  return node !== undefined && (ts.isLiteralExpression(node) || keywords.includes(node.kind));
}

/** Tests for a node that may skip one of its parts. */
function isConditional(node: ts.Node): boolean {
  const lazy = [ts.SyntaxKind.QuestionQuestionToken, ts.SyntaxKind.BarBarToken, ts.SyntaxKind.AmpersandAmpersandToken];
  if (ts.isBinaryExpression(node)) return lazy.includes(node.operatorToken.kind);
  return ts.isConditionalExpression(node) || ts.isFunctionLike(node);
}

export class TopLevels {
  readonly variables: readonly Variable[];
  readonly constants: TopLevel<ModuleExport>[] = [];
  /** The variables behind `constants`. */
  readonly compared: Variable[] = [];
  /** Those of them that have `#` fields, whose changes only the compiler can find. */
  readonly unwatched = new Set<Variable>();
  readonly sinks: PlainSink<ModuleExport>[] = [];
  /** The variables that hold what the threads cannot compare. */
  readonly opaque = new Set<Variable>();
  /** The calls of packages that the runtime passes to the application. */
  readonly forwarded = new Set<ts.Node>();

  constructor(
    private readonly facts: ServiceFacts,
    private readonly signatures: ServiceSignatures,
    private readonly refusals: Refusals,
  ) {
    const mentions = new Map<ts.Node, SideEffect[]>();
    for (const effect of facts.effects("name", "call", "construct", "pure"))
      if (effect.variable !== undefined) cached(mentions, effect.variable, () => []).push(effect);
    for (const owner of facts.service.classes) cached(mentions, owner, () => []);
    // A class inherits the static fields of its base.
    for (const declaration of mentions.keys())
      for (const value of facts.topLevelValues(declaration).filter(({ kind }) => kind === "function"))
        for (const base of facts.classesOf(value)) if (ts.isSourceFile(base.parent)) cached(mentions, base, () => []);
    // The entries of a weak collection belong to their keys.
    const isShared = (object: AbstractObject): boolean => !cachesOf(facts).weakTables.has(object);
    this.variables = [...mentions].map(([declaration, effects]) => {
      const values = facts.topLevelValues(declaration);
      // In `parse(Schema, input)`, a generic pure function receives a package's object.
      const isOfPackage = holdsOnly(values, ({ kind }) => kind === "foreign");
      const isOperand = ({ parent }: ts.Node): boolean =>
        ts.isCallExpression(parent) && holdsOnly(facts.valuesOf(parent.expression), ({ name }) => name === "pure");
      return {
        declaration,
        isOnlyInPure: holdsOnly(effects, ({ phase, node }) => phase === "pure" || (isOfPackage && isOperand(node))),
        name: nameOfVariable(declaration),
        mentions: effects,
        values,
        objects: reachableFrom(values.filter(isShared), isShared),
      };
    });
    for (const variable of this.variables) this.#classify(variable);
  }

  #classify(variable: Variable): void {
    const { facts } = this;
    const { checker } = facts.service.open;
    const { declaration, values, objects } = variable;
    const caches = cachesOf(facts);
    const holders = this.#holdersIn(variable).filter((holder) => !caches.holders.has(holder));
    const base = ts.isClassDeclaration(declaration) ? baseOf(declaration) : undefined;
    if (base !== undefined && this.#drawsIn(base).length > 0) this.opaque.add(variable);
    if (holders.length === 0) return;
    const isChanged = (effect: SideEffect): boolean =>
      [...effect.objects].some(
        (object) => objects.has(object) && !caches.isHidden(effect, object) && !caches.holds(object),
      );
    const isWritten = (phase: "call" | "pure"): boolean =>
      facts.effects("write", phase).some(isChanged) ||
      facts.effects("assign", phase).some((effect) => effect.variable === declaration);
    const isData = (): boolean =>
      holders.every((holder) => isPlainData(checker, checker.getTypeAtLocation(holder), new Set()));
    const all = [...objects];
    if (all.some(({ name }) => name === "sink")) return this.#addSink(variable);
    if (variable.isOnlyInPure) {
      if (!isWritten("pure") && isData()) this.#addConstant(variable);
      return;
    }
    const isHiding = (object: AbstractObject): boolean => isUncomparableObject(facts, object);
    const hasPrivateNames = (object: AbstractObject): boolean =>
      facts
        .classesOf(object)
        .some(({ members }) =>
          members.some((member) => ts.isPropertyDeclaration(member) && ts.isPrivateIdentifier(member.name)),
        );
    const instances = all.filter(isInstance);
    const isChanging = instances.length > 0 && isWritten("call");
    const hidesStatics = holders.some(
      (holder) => ts.isPropertyDeclaration(holder) && ts.isPrivateIdentifier(holder.name),
    );
    // The threads compare neither code nor what a proxy would answer.
    const isDrawn =
      (all.some(({ kind }) => kind === "function") && this.#drawsIn(declaration).length > 0) ||
      all.some(({ name }) => name === "Proxy");
    const isPrivate = hidesStatics || instances.some(hasPrivateNames);
    const isEqual = isPrivate && loadsAlike(facts) && !isWritten("call");
    if (isEqual) this.unwatched.add(variable);
    const mayDiffer = (isPrivate && !isEqual) || all.some((object) => mayBeDrawnKey(facts, object));
    const isUncomparable = mayDiffer || (all.some(isHiding) && !isData());
    if (isDrawn || isChanging || isUncomparable) {
      if (!values.every(({ kind }) => kind === "foreign") || !this.#forward(variable)) this.opaque.add(variable);
    } else this.#addConstant(variable);
  }

  #drawsIn(code: ts.Node): readonly SideEffect[] {
    return [...this.facts.effects("draw", "load"), ...this.facts.effects("clock", "load")].filter(({ node }) =>
      encloses(code, node),
    );
  }

  /** Lists the variable, or the static fields of the class, whose values may differ between threads. */
  #holdersIn({ declaration, values }: Variable): readonly ts.Node[] {
    const isFixed = (held: readonly AbstractObject[]): boolean =>
      holdsOnly(held, ({ kind, name = "" }) => kind === "library" || STATELESS.test(name));
    if (ts.isClassDeclaration(declaration)) {
      const fields = declaration.members.filter(ts.isPropertyDeclaration).filter(isStatic);
      const heldBy = ({ name }: ts.PropertyDeclaration): readonly AbstractObject[] =>
        values.flatMap(({ cells }) => [...(cells.get(name.getText())?.values ?? [])]);
      const isWrittenOut = (field: ts.PropertyDeclaration): boolean =>
        isLiteral(field.initializer) && (ts.getCombinedModifierFlags(field) & ts.ModifierFlags.Readonly) !== 0;
      return fields.filter((field) => !isWrittenOut(field) && codeOf(field) === undefined && !isFixed(heldBy(field)));
    }
    if (ts.isEnumDeclaration(declaration)) {
      const { checker } = this.facts.service.open;
      return declaration.members.filter((member) => checker.getConstantValue(member) === undefined);
    }
    const isCode = codeOf(declaration) !== undefined;
    const isExtended = ({ objects }: SideEffect): boolean => values.some((value) => objects.has(value));
    if (isCode && this.facts.effects("write", "load").some(isExtended)) return [declaration];
    if (ts.isFunctionDeclaration(declaration) || isFixed(values)) return [];
    if (ts.isExportAssignment(declaration))
      return isLiteral(declaration.expression) || ts.isFunctionLike(declaration.expression)
        ? []
        : [declaration.expression];
    const isConstant = ts.isVariableDeclaration(declaration) && (declaration.parent.flags & ts.NodeFlags.Const) !== 0;
    return isConstant && (isLiteral(declaration.initializer) || isCode) ? [] : [declaration];
  }

  /** Says how generated code reaches a variable. */
  #locate({ declaration, name }: Variable): TopLevel<ModuleExport> | undefined {
    const { checker, root } = this.facts.service.open;
    const source = declaration.getSourceFile();
    const place = { name, file: relativePath(root, source.fileName) };
    const value = exportOf(declaration, checker);
    if (value !== undefined) return { ...place, value };
    const own = [...valueExports(source, checker)].filter(
      ([{ valueDeclaration: node }]) => node?.getSourceFile() === source,
    );
    const isCode = ([{ valueDeclaration: node }]: (typeof own)[number]): boolean =>
      node !== undefined && (ts.isClassDeclaration(node) || codeOf(node) !== undefined);
    const isObject = ([{ valueDeclaration: node }]: (typeof own)[number]): boolean =>
      node !== undefined &&
      this.facts
        .topLevelValues(node)
        .some(({ kind }) => kind === "object" || kind === "builtin" || kind === "function");
    const beside = own.find(isCode) ?? own.find(isObject);
    if (beside !== undefined) return { ...place, beside: { name: beside[1], path: source.fileName } };
    this.refusals.report(declaration, "RVN108", `the threads cannot compare \`${name}\``, declaration, {
      label: "its module exports nothing that leads to it",
      help: `export \`${name}\`.`,
    });
    return undefined;
  }

  #addConstant(variable: Variable): void {
    const { declaration, name } = variable;
    // A default, as in `process.env.SECRET ?? randomUUID()`, may never be drawn. The start compares the rest.
    const isCertain = ({ node }: SideEffect): boolean =>
      ts.findAncestor(node, (outer) => outer === declaration || isConditional(outer)) === declaration;
    const isParsed = variable.values.some(({ kind }) => kind === "foreign");
    const draw = isParsed ? undefined : this.#drawsIn(declaration).find(isCertain);
    if (draw !== undefined)
      this.refusals.report(declaration, "RVN102", `\`${name}\` would have another value on each thread`, draw.node, {
        label: "each thread loads this module by itself",
        help: "keep the value in a field of the service. Or compute it in the application, and pass it in `args`.",
      });
    const located = this.#locate(variable);
    if (located?.beside !== undefined && mayMissEnvironment(this.facts, declaration))
      this.refusals.report(declaration, "RVN108", `\`${name}\` may have another value on the threads`, declaration, {
        label: "the environment may change between this line and the loading of the class",
        help: `export \`${name}\`, so that the start can compare it.`,
        fixes: exportFixes(this.facts, name, declaration),
      });
    this.compared.push(variable);
    const except = this.#cachesIn(variable).map((field) => [field]);
    if (located !== undefined) this.constants.push({ ...located, ...(except.length > 0 && { except }) });
  }

  /** Lists the fields of a constant that hold a cache, which the threads must neither freeze nor compare. */
  #cachesIn({ name, values, objects }: Variable): readonly string[] {
    return [...cachesOf(this.facts).holders.values()].flatMap((holder) => {
      const { declaration } = holder;
      if (!ts.isPropertyDeclaration(declaration)) return [];
      const hasField = (object: AbstractObject): boolean =>
        isStatic(declaration)
          ? object.node === declaration.parent && object.kind === "function"
          : this.facts.classesOf(object).includes(declaration.parent);
      const owners = [...objects].filter(hasField);
      // No freeze and no comparison reaches a `#` field.
      if (owners.length === 0 || ts.isPrivateIdentifier(declaration.name)) return [];
      if (!holder.uses.some(isAssigned) && owners.every((owner) => values.includes(owner))) return holder.name;
      this.refusals.report(
        declaration,
        "RVN108",
        `\`${holder.name}\` changes inside the constant \`${name}\``,
        declaration.name,
        {
          label: "each thread keeps its constants from changing",
          help: `declare \`${holder.name}\` as a variable at the top of the module.`,
        },
      );
      return [];
    });
  }

  #addSink(variable: Variable): void {
    const { declaration, name, values } = variable;
    const source = declaration.getSourceFile();
    const calls = topLevelCalls(source).filter(
      ({ expression }) => this.facts.libraryNameOf(expression) === "riven:.sink",
    );
    const index = calls.findIndex(
      (call) =>
        ts.isVariableDeclaration(declaration) && declaration.initializer && unwrapped(declaration.initializer) === call,
    );
    if (index < 0 || values.length !== 1)
      return this.refusals.report(
        declaration,
        "RVN108",
        `\`${name}\` holds a sink that the threads cannot find`,
        declaration,
        {
          label: "its calls would not reach the application",
          help: "give each sink a top-level constant of its own, as in `const log = sink(…)`.",
        },
      );
    const located = this.#locate(variable);
    const module = moduleOfSite(source, this.facts.service.node);
    if (located !== undefined) this.sinks.push({ ...located, ...(located.beside && { site: { module, index } }) });
  }

  /**
   * Treats an exported object of a package as a sink, if the service only calls its methods with data and drops the results.
   * A write to that data would be lost, so the service must have no further use for it.
   */
  #forward({ declaration, name, mentions }: Variable): boolean {
    const { checker, root } = this.facts.service.open;
    const value = exportOf(declaration, checker);
    const calls = mentions.flatMap(({ node: { parent }, phase }) => {
      const call = phase === "call" && ts.isPropertyAccessExpression(parent) ? callOf(parent) : undefined;
      if (call === undefined || !ts.isCallExpression(call)) return [];
      if (!ts.isPropertyAccessExpression(parent) || !isDropped(call, checker)) return [];
      const isData = call.arguments.every(
        (operand) => this.signatures.copying(checker.getTypeAtLocation(operand)).blocker === undefined,
      );
      return isData && !passesState(this.facts, call) ? [{ call, method: parent.name.text }] : [];
    });
    if (value === undefined || calls.length < mentions.length) return false;
    for (const { call } of calls) this.forwarded.add(call);
    const methods = [...new Set(calls.map(({ method }) => method))].sort();
    this.sinks.push({ name, file: relativePath(root, declaration.getSourceFile().fileName), value, methods });
    return true;
  }
}
