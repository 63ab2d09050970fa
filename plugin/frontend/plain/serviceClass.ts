/** Reads the members of a service, and decides whether the proof applies to it at all. */
import { ts } from "ts-morph";
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import { cached } from "../../model/lookUp.ts";
import { evaluationOrder } from "../desugar/modules.ts";
import { hasModifier, isErased, isStatic } from "../desugar/nodes.ts";
import type { OpenProject } from "../project/project.ts";
import { findImport } from "../project/scanModule.ts";
import { optionsOf } from "../read/readIsolated.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { instanceMethods, lineageOf } from "../syntax/lineage.ts";
import { unwrapped } from "../syntax/references.ts";
import { rivenDecorators } from "../syntax/riven/decoratorOf.ts";
import { roleDeclarations, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { nameOf } from "./pointsTo/evaluate.ts";

export type Code = ts.FunctionLikeDeclaration & { readonly body: ts.ConciseBody };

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
  readonly methods: ReadonlyMap<string, Code>;
  /** The values of the options of `@Service`. */
  readonly options: ReadonlyMap<string, ts.Node>;
  /** The modules of the project that each thread loads. */
  readonly modules: readonly ts.SourceFile[];
}

export function isCode(node: ts.Node | undefined): node is Code {
  return node !== undefined && ts.isFunctionLike(node) && "body" in node && node.body !== undefined;
}

/** Returns the function that a declaration is, or with which it is initialised. */
export function codeOf(declaration: ts.Node | undefined): Code | undefined {
  if (declaration === undefined || isCode(declaration)) return declaration;
  const isHolder = ts.isVariableDeclaration(declaration) || ts.isPropertyDeclaration(declaration);
  const value = isHolder && declaration.initializer ? unwrapped(declaration.initializer) : undefined;
  return isCode(value) ? value : undefined;
}

/** Returns the service, or the reason why only the abstract interpreter can judge it. */
export function readServiceClass(open: OpenProject, role: DecoratedClass): ServiceClass | string {
  const node = role.node.compilerNode;
  const lineage = lineageOf(role.node);
  const options = new Map(optionsOf(open, role).map(({ name, value }) => [name, value.compilerNode]));
  const exported = [...valueExports(node.getSourceFile(), open.checker)];
  const exportedAs = exported.find(([symbol]) => symbol.valueDeclaration === node)?.[1];
  const { files: modules } = evaluationOrder(open.program, [node.getSourceFile()]);
  if (options.has("borrows")) return "it has `borrows`";
  if (role.decorator.computed !== undefined) return "an option of `@Service` is not a literal";
  if (exportedAs === undefined || hasModifier(node, ts.SyntaxKind.AbstractKeyword) || role.name === SERVICE_CLIENT)
    return "its class cannot be started";
  if (open.plan !== undefined || roleDeclarations(open.sources).some(({ isService }) => !isService))
    return "its folder holds a protocol";
  if (modules.some(({ text, fileName }) => findImport(text, fileName, "service", "riven/runtime") !== undefined))
    return "its code starts a service";

  const asked = new Set<string>();
  for (const member of lineage.classes.flatMap((one) => [...one.getMethods(), ...one.getProperties()]))
    for (const { name, computed } of rivenDecorators(member)) {
      if (name === "Durable") return `\`${member.getName()}\` is durable`;
      const isMethod = ts.isMethodDeclaration(member.compilerNode) && !member.isStatic();
      const isCallable = isMethod && member.getScope() === "public" && /^(?!then$)[\p{IDS}$_]/u.test(member.getName());
      if (name !== "Ask" || computed !== undefined || !isCallable) return `\`${member.getName()}\` has \`@${name}\``;
      asked.add(member.getName());
    }
  const methods = new Map<string, Code>();
  for (const [name, { compilerNode }] of instanceMethods(role.node)) {
    if (!asked.has(name)) continue;
    if (!isCode(compilerNode) || compilerNode.parameters.some(({ dotDotDotToken }) => dotDotDotToken !== undefined))
      return `\`${name}\` has no fixed list of parameters`;
    methods.set(name, compilerNode);
  }
  if (methods.size === 0) return "it has no `@Ask` method";

  const classes = lineage.classes.map(({ compilerNode }) => compilerNode);
  const members = new Map<string, ts.NamedDeclaration[]>();
  for (const member of classes.flatMap((one) => one.members.filter((own) => !isErased(own) && !isStatic(own)))) {
    const declared = ts.isConstructorDeclaration(member)
      ? member.parameters.filter((parameter) => ts.isParameterPropertyDeclaration(parameter, member))
      : [member];
    for (const one of declared) if (one.name) cached(members, nameOf(one.name) ?? "", () => []).push(one);
  }
  const foreignBase = lineage.foreignBase?.compilerNode;
  return { open, role, node, exportedAs, classes, foreignBase, members, methods, options, modules };
}
