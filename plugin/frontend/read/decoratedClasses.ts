/**
 * Classifies the decorators of the classes whose instances a message may carry. The receiver gets a record, in which a
 * serialiser finds no decorator.
 *
 *     class Signup { @IsEmail() email = ""; }    // harmless: a validator concerns only input
 *     class Row { @Column() id = ""; }           // unknown: no server may send it
 *     class User { @Exclude() password = ""; }   // hiding: neither may a client or a port
 */
import { ts } from "ts-morph";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { modulesReached } from "../project/modulesReached.ts";
import type { OpenProject } from "../project/project.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import { visitTree } from "../syntax/walk.ts";

export type DecoratorEffect = "harmless" | "unknown" | "hiding";

/** The decorators of these packages validate or document, and no serialiser reads them. */
const HARMLESS_PACKAGES = new Set(["class-validator", "@nestjs/swagger"]);
/** Any decorator may use these, so they say nothing about its purpose. */
const NEUTRAL_PACKAGES = new Set([RIVEN, "reflect-metadata", "@nestjs/common"]);

/** Returns the worst effect among the decorators that a class itself has, on any member or parameter. */
export function decoratorEffectOf(node: ts.ClassLikeDeclaration, checker: ts.TypeChecker): DecoratorEffect {
  const parameters = node.members.flatMap((member) => (ts.isFunctionLike(member) ? member.parameters : []));
  const effects = [node, ...node.members, ...parameters]
    .flatMap((part) => (ts.canHaveDecorators(part) ? (ts.getDecorators(part) ?? []) : []))
    .map((decorator) => effectOf(decorator, checker));
  if (effects.includes("hiding")) return "hiding";
  return effects.includes("unknown") ? "unknown" : "harmless";
}

/** A decorator of the project is classified by the packages that it uses. Without any, it may be a serialiser's own. */
function effectOf({ expression }: ts.Decorator, checker: ts.TypeChecker): DecoratorEffect {
  const used = packageMembersUsedBy(ts.isCallExpression(expression) ? expression.expression : expression, checker);
  const telling = used.filter(({ from }) => !NEUTRAL_PACKAGES.has(from));
  // The options of `@Expose({ groups })` hide a property from those outside the groups.
  const hasOptions = ts.isCallExpression(expression) && expression.arguments.length > 0;
  const hiding = hasOptions ? ["Exclude", "Expose"] : ["Exclude"];
  const excludes = telling.some(({ from, name }) => from === "class-transformer" && hiding.includes(name));
  if (excludes || telling.length === 0) return "hiding";
  return telling.every(({ from }) => HARMLESS_PACKAGES.has(from)) ? "harmless" : "unknown";
}

interface PackageMember {
  readonly from: string;
  readonly name: string;
}

function packageMembersUsedBy(root: ts.Node, checker: ts.TypeChecker): readonly PackageMember[] {
  const used: PackageMember[] = [];
  const reached = new Set([root]);
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node)) return;
    if (!ts.isIdentifier(node)) return ts.forEachChild(node, visit);
    const symbol = resolveAlias(checker.getSymbolAtLocation(node), checker);
    const declaration = symbol?.valueDeclaration;
    if (symbol === undefined || declaration === undefined || ts.isSourceFile(declaration)) return;
    const from = packageOf(declaration);
    if (from !== undefined) used.push({ from, name: symbol.name });
    else if (!declaration.getSourceFile().isDeclarationFile) reached.add(declaration);
  };
  for (const node of reached) visit(node);
  return used;
}

/** Returns the installed package, or the ambient module, that has a declaration. The language and Node are neither. */
export function packageOf(declaration: ts.Node): string | undefined {
  const installed = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(declaration.getSourceFile().fileName)?.[1];
  if (installed === "typescript" || installed === "@types/node") return undefined;
  const ambient = ts.findAncestor(declaration, ts.isModuleDeclaration)?.name;
  return installed ?? (ambient !== undefined && ts.isStringLiteral(ambient) ? ambient.text : undefined);
}

type SendableClasses = Pick<ProtocolSchema, "plainClasses" | "hidingClasses" | "inputClasses">;

/** Lists the names by which the runtime checks an instance that its type has hidden from the compiler. */
export function listSendableClasses(open: OpenProject): SendableClasses {
  const classes = classifyClasses(open);
  const namesOf = (some: typeof classes): readonly string[] => [...new Set(some.map(({ name }) => name))].sort();
  const decorated = namesOf(classes.filter(({ effect }) => effect !== "harmless"));
  const plainClasses = namesOf(classes.filter(({ name, isError }) => !isError && !decorated.includes(name)));
  const hidingClasses = namesOf(classes.filter(({ effect }) => effect === "hiding"));
  const isLegacy = open.program.getCompilerOptions().experimentalDecorators === true;
  return {
    ...(plainClasses.length > 0 && { plainClasses }),
    ...(hidingClasses.length > 0 && { hidingClasses }),
    ...(isLegacy && { inputClasses: namesOf(classes.filter(isInput)) }),
  };
}

/** Lists the classes whose instances a client or a port may send under `experimentalDecorators`. */
export function inputClassesOf(open: OpenProject): readonly ts.ClassLikeDeclaration[] {
  return classifyClasses(open)
    .filter(isInput)
    .map(({ node }) => node);
}

interface ClassifiedClass {
  readonly node: ts.ClassLikeDeclaration;
  readonly name: string;
  readonly effect: DecoratorEffect;
  readonly isError: boolean;
}

function isInput({ effect, isError }: ClassifiedClass): boolean {
  return !isError && effect !== "hiding";
}

function classifyClasses(open: OpenProject): readonly ClassifiedClass[] {
  const { checker } = open;
  const roleClasses = analysedRoles(open).flatMap(({ node }) => lineageOf(node).classes);
  const roles = new Set<ts.Node>(roleClasses.map(({ compilerNode }) => compilerNode));
  const isOfAuthor = (specifier: string): boolean => specifier.split("/")[0] !== RIVEN;
  const classes = [...modulesReached(open, isOfAuthor).keys()]
    // JavaScript may be the output of a compiler, which has turned the decorators into calls.
    .filter(({ flags }) => (flags & ts.NodeFlags.JavaScriptFile) === 0)
    .flatMap(classesIn)
    .filter((node) => !roles.has(node))
    .map((node) => ({
      node,
      name: nameOf(node),
      effect: decoratorEffectOf(node, checker),
      isError: isErrorType(checker, checker.getTypeAtLocation(node)),
    }));
  // An instance with methods cannot be sent, but it can be thrown.
  return classes.filter(({ node, isError }) => isError || !hasMethods(node));
}

function classesIn(root: ts.Node): readonly ts.ClassLikeDeclaration[] {
  const found: ts.ClassLikeDeclaration[] = [];
  visitTree(root, (node) => {
    if (ts.isClassLike(node) && !(ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Ambient)) found.push(node);
  });
  return found;
}

/** Returns the `name` that a class has at run time. */
function nameOf(node: ts.ClassLikeDeclaration): string {
  const name = ts.getNameOfDeclaration(node);
  if (name !== undefined && ts.isIdentifier(name)) return name.text;
  return ts.isClassDeclaration(node) ? "default" : "";
}

function hasMethods({ members }: ts.ClassLikeDeclaration): boolean {
  const { Static, Abstract } = ts.ModifierFlags;
  return members
    .filter((member) => ts.isMethodDeclaration(member) || ts.isAccessor(member))
    .some((member) => (ts.getCombinedModifierFlags(member) & (Static | Abstract)) === 0);
}
