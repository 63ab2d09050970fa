/** Reads the members of a service, and decides whether the proof applies to it at all. */
import { ts } from "ts-morph";
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import { cached } from "../../model/lookUp.ts";
import { evaluationOrder } from "../desugar/modules.ts";
import { hasModifier, isErased, isNonPublic, isStatic } from "../desugar/nodes.ts";
import type { OpenProject } from "../project/project.ts";
import { findImport } from "../project/scanModule.ts";
import { optionsOf } from "../read/readIsolated.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { instanceMethods, lineageOf } from "../syntax/lineage.ts";
import { unwrapped } from "../syntax/references.ts";
import { rivenDecorators } from "../syntax/riven/decoratorOf.ts";
import { roleDeclarations, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import { memberType } from "../types/ownClasses.ts";
import { nameOf } from "./pointsTo/evaluate.ts";

export type FunctionCode = ts.FunctionLikeDeclaration & { readonly body: ts.ConciseBody };

export interface HostedFeature {
  readonly node: ts.Node;
  /** A noun phrase. */
  readonly what: string;
}

export interface ServiceClass {
  readonly open: OpenProject;
  readonly role: DecoratedClass;
  readonly node: ts.ClassDeclaration;
  readonly exportedAs: string;
  /** The class, followed by its bases in the project. */
  readonly classes: readonly ts.ClassDeclaration[];
  readonly foreignBase: ts.Node | undefined;
  /** The declarations of each member of an instance, the most derived first. */
  readonly members: ReadonlyMap<string, readonly ts.NamedDeclaration[]>;
  /** The methods that the application can call. */
  readonly methods: ReadonlyMap<string, FunctionCode>;
  /** The other methods that have a decorator of Riven, such as those of timers. The hosted runtime calls them. */
  readonly triggered: readonly FunctionCode[];
  /** The values of the options of `@Service`. */
  readonly options: ReadonlyMap<string, ts.Node>;
  /** It has only `ahead`, and so is one instance. */
  readonly isWhole: boolean;
  /** The declaration that makes it hosted. The abstract interpreter then checks its keys. */
  readonly hostedBecause: string | undefined;
  /** The features that only a hosted service can have. */
  readonly needsHost: readonly HostedFeature[];
  /** The modules of the project that each thread loads. */
  readonly modules: readonly ts.SourceFile[];
  /** Those, and the ones that are imported only for their types. */
  readonly imported: readonly ts.SourceFile[];
}

const NEVER_IN_A_SERVICE: ReadonlySet<string> = new Set(["On", "Stage"]);

export function isCode(node: ts.Node | undefined): node is FunctionCode {
  return node !== undefined && ts.isFunctionLike(node) && !isErased(node);
}

/** Returns the function that a declaration is, or with which it is initialised. */
export function codeOf(declaration: ts.Node | undefined): FunctionCode | undefined {
  if (declaration === undefined || isCode(declaration)) return declaration;
  const value = initializerOf(declaration);
  return isCode(value) ? value : undefined;
}

export function initializerOf(declaration: ts.Node): ts.Expression | undefined {
  const isHolder = ts.isVariableDeclaration(declaration) || ts.isPropertyDeclaration(declaration);
  return isHolder && declaration.initializer ? unwrapped(declaration.initializer) : undefined;
}

/** Returns the service, or the fault in its declaration, which the checks of the language report. */
export function readServiceClass(open: OpenProject, role: DecoratedClass): ServiceClass | string {
  const node = role.node.compilerNode;
  const lineage = lineageOf(role.node);
  const options = new Map(optionsOf(open, role).map(({ name, value }) => [name, value.compilerNode]));
  const exported = [...valueExports(node.getSourceFile(), open.checker)];
  const exportedAs = exported.find(([symbol]) => symbol.valueDeclaration === node)?.[1];
  const { files: modules } = evaluationOrder(open.program, [node.getSourceFile()]);
  const option = ["borrows", "hosted"].find((name) => options.has(name));
  let hostedBecause = option && `it has \`${option}\``;
  if (role.decorator.computed !== undefined) return "an option of `@Service` is not a literal";
  if (exportedAs === undefined || hasModifier(node, ts.SyntaxKind.AbstractKeyword) || role.name === SERVICE_CLIENT)
    return "its class cannot be started";
  if (open.plan !== undefined || roleDeclarations(open.sources).some(({ isService }) => !isService))
    return "its folder holds a protocol";
  if (modules.some(({ text, fileName }) => findImport(text, fileName, "service", "riven/runtime") !== undefined))
    return "its code starts a service";

  const asked = new Set<string>();
  const triggered: FunctionCode[] = [];
  const needsHost: HostedFeature[] = [];
  for (const member of lineage.classes.flatMap((owner) => [...owner.getMethods(), ...owner.getProperties()]))
    for (const { name, computed, node: decorator } of rivenDecorators(member)) {
      const isMethod = ts.isMethodDeclaration(member.compilerNode) && !member.isStatic();
      const isCallable =
        isMethod && !isNonPublic(member.compilerNode) && /^(?!then$)[\p{IDS}$_]/u.test(member.getName());
      if (name === "Ask" && isCallable) asked.add(member.getName());
      else if (isCode(member.compilerNode)) triggered.push(member.compilerNode);
      const isMalformed = name === "Ask" ? computed !== undefined || !isCallable : NEVER_IN_A_SERVICE.has(name);
      if (isMalformed) return `\`${member.getName()}\` cannot have this \`@${name}\``;
      if (name === "Durable") hostedBecause ??= `\`${member.getName()}\` is durable`;
      else if (name !== "Ask") needsHost.push({ node: decorator.compilerNode, what: `\`@${name}\`` });
    }
  const methods = new Map<string, FunctionCode>();
  for (const [name, { compilerNode }] of instanceMethods(role.node)) {
    if (!asked.has(name)) continue;
    if (!isCode(compilerNode)) return `\`${name}\` has no body`;
    // Neither the log of a hosted service nor a predictor takes the arguments as one array.
    if (compilerNode.parameters.some(ts.isRestParameter) && (hostedBecause !== undefined || options.has("ahead")))
      return `\`${name}\` has no fixed list of parameters`;
    methods.set(name, compilerNode);
  }
  if (methods.size === 0) return hostedBecause ?? "it has no `@Ask` method";

  const classes = lineage.classes.map(({ compilerNode }) => compilerNode);
  const members = membersOf(classes);
  const foreignBase = lineage.foreignBase?.compilerNode;
  const isWhole = options.has("ahead") && [...options.keys()].every((name) => ["ahead", "hosted"].includes(name));
  // Nothing restricts its uses of `this`, so it may have listeners of its own.
  if (isWhole && foreignBase !== undefined)
    needsHost.push({ node: foreignBase, what: "both `ahead` and a base class outside the project" });
  const imported = importedBy(node.getSourceFile(), open.checker);
  return {
    open,
    role,
    node,
    exportedAs,
    classes,
    foreignBase,
    members,
    methods,
    triggered,
    options,
    isWhole,
    hostedBecause,
    needsHost,
    modules,
    imported,
  };
}

/** Returns the type of the value with which the call of a method is fulfilled. */
export function resultTypeOf({ open: { checker }, node }: ServiceClass, method: string): ts.Type {
  const returned = memberType(node, method, checker)?.getCallSignatures()[0]?.getReturnType();
  return (returned && checker.getAwaitedType(returned)) ?? checker.getUnknownType();
}

function importedBy(root: ts.SourceFile, checker: ts.TypeChecker): readonly ts.SourceFile[] {
  const files = new Set([root]);
  for (const { statements } of files)
    for (const statement of statements) {
      const specifier =
        ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement) ? statement.moduleSpecifier : undefined;
      const file = specifier && checker.getSymbolAtLocation(specifier)?.declarations?.find(ts.isSourceFile);
      if (file && ts.isStringLiteral(specifier) && isProjectImport(specifier.text, file.fileName)) files.add(file);
    }
  return [...files];
}

/** Lists the members of instances by name, with the parameter properties. */
export function membersOf(
  classes: readonly ts.ClassDeclaration[],
): ReadonlyMap<string, readonly ts.NamedDeclaration[]> {
  const members = new Map<string, ts.NamedDeclaration[]>();
  for (const member of classes.flatMap((owner) => owner.members.filter((own) => !isErased(own) && !isStatic(own)))) {
    const declared = ts.isConstructorDeclaration(member)
      ? member.parameters.filter((parameter) => ts.isParameterPropertyDeclaration(parameter, member))
      : [member];
    for (const candidate of declared)
      if (candidate.name) cached(members, nameOf(candidate.name) ?? "", () => []).push(candidate);
  }
  return members;
}
