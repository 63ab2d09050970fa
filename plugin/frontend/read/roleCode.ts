/** Collects the code of a role: its class, its base classes, and the top-level declarations that they use. */
import {
  Node,
  SyntaxKind,
  type ClassDeclaration,
  type Decorator,
  type Identifier,
  type MethodDeclaration,
  type PropertyDeclaration,
  type Symbol as MorphSymbol,
} from "ts-morph";
import { isEvaluated, symbolOf } from "../syntax/declarationOf.ts";
import { rivenDecorators, type RivenDecorator } from "../syntax/riven/decoratorOf.ts";
import { isInvariant } from "../syntax/riven/isInvariant.ts";
import { lineageOf, type Lineage } from "../syntax/lineage.ts";
import { rivenName } from "../syntax/riven/rivenName.ts";
import { roleDeclaration, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import type { SearchedCode } from "./searchedCode.ts";

export interface RoleCode extends Lineage {
  readonly role: DecoratedClass;
  /** The classes, and every top-level function, constant and class that they use transitively. */
  readonly units: readonly Node[];
  /** The methods that the runtime calls, except overridden ones. */
  readonly entries: readonly EntryMethod[];
  /** The message handlers. Those of an external role are its abstract methods. */
  readonly messages: readonly MethodDeclaration[];
}

/** A method that is triggered by a message, a timer, or the start or recovery of the node. */
export interface EntryMethod {
  readonly method: MethodDeclaration;
  /**
   * `On`, `Ask`, `Every`, `After`, `OnStart` or `OnRecover`. An override inherits the trigger of the overridden method.
   */
  readonly trigger: RivenDecorator;
}

export const TRIGGERS: ReadonlySet<string> = new Set(["On", "Ask", "Every", "After", "OnStart", "OnRecover"]);

export function hasTrigger(field: PropertyDeclaration): boolean {
  return rivenDecorators(field).some(({ name }) => TRIGGERS.has(name));
}

/** Tests whether a trigger, given by the name of its decorator, is a message. */
export function isMessage(trigger: string | undefined): boolean {
  return trigger === "On" || trigger === "Ask";
}

export function roleCode(role: DecoratedClass, code: SearchedCode): RoleCode {
  const { classes, foreignBase } = lineageOf(role.node);
  const entries = entriesOf(classes);
  const messages = role.external
    ? classes.flatMap((node) => node.getMethods()).filter((method) => method.isAbstract())
    : entries.filter(({ trigger }) => isMessage(trigger.name)).map(({ method }) => method);
  return { role, classes, foreignBase, units: reachable(classes, code), entries, messages };
}

export function entriesOf(classes: readonly ClassDeclaration[]): readonly EntryMethod[] {
  const methods = new Map<string, MethodDeclaration>();
  const triggers = new Map<string, RivenDecorator>();
  for (const method of classes.flatMap((node) => node.getMethods()).filter((method) => !isInvariant(method))) {
    // A static method neither overrides nor is overridden by an instance method of its name.
    const name = `${String(method.isStatic())} ${method.getName()}`;
    if (!methods.has(name)) methods.set(name, method);
    const trigger = rivenDecorators(method).find((decorator) => TRIGGERS.has(decorator.name));
    if (trigger !== undefined && !triggers.has(name)) triggers.set(name, trigger);
  }
  return [...methods].flatMap(([name, method]) => {
    const trigger = triggers.get(name);
    return trigger === undefined ? [] : [{ method, trigger }];
  });
}

/** Lists the code of the project that the given decorators may run on behalf of a role. */
export function decoratorCode(decorators: readonly Decorator[], code: SearchedCode): readonly Node[] {
  const names = decorators.flatMap((decorator) => decorator.getDescendantsOfKind(SyntaxKind.Identifier));
  const used = names
    .filter((name) => rivenName(name) === undefined)
    .flatMap((name) => declarationAtTop(symbolOf(name)) ?? []);
  return reachable([...decorators.map((decorator) => decorator.getExpression()), ...used], code);
}

function reachable(roots: readonly Node[], code: SearchedCode): readonly Node[] {
  const units = new Set<Node>(roots);
  // Iteration over a set also visits the elements that the loop adds.
  for (const unit of units) {
    for (const name of code.find(unit, "names code of a module", (node) => moduleDeclaration(node) !== undefined)) {
      const used = moduleDeclaration(name);
      if (used !== undefined) units.add(used);
    }
  }
  return [...units];
}

/** Resolves an identifier to a top-level declaration of the project, unless that declaration is a role. */
export function moduleDeclaration(identifier: Node): Node | undefined {
  if (!Node.isIdentifier(identifier)) return undefined;
  const declaration = declarationAtTop(isEvaluated(identifier) ? symbolOf(identifier) : exportNamedBy(identifier));
  if (declaration === undefined) return undefined;
  // Inside this repository, riven itself is a project source, also as `riven.peer`.
  const access = identifier.getParentIfKind(SyntaxKind.PropertyAccessExpression);
  const name = access?.getNameNode() === identifier ? access : identifier;
  return rivenName(name) === undefined ? declaration : undefined;
}

/** Resolves the `name` in `module.name` and in `const { name } = module`. */
function exportNamedBy(name: Identifier): MorphSymbol | undefined {
  const parent = name.getParent();
  const isTaken = Node.isBindingElement(parent) && (parent.getPropertyNameNode() ?? parent.getNameNode()) === name;
  const owner = isTaken
    ? parent.getParent().getParentIfKind(SyntaxKind.VariableDeclaration)?.getInitializer()
    : parent.asKind(SyntaxKind.PropertyAccessExpression)?.getExpression();
  if (!Node.isIdentifier(owner) || !Node.isSourceFile(symbolOf(owner)?.getValueDeclaration())) return undefined;
  const member = owner.getType().getProperty(name.getText());
  return member?.getAliasedSymbol() ?? member;
}

function declarationAtTop(symbol: MorphSymbol | undefined): Node | undefined {
  for (const declaration of symbol?.getDeclarations() ?? []) {
    const file = declaration.getSourceFile();
    if (file.isDeclarationFile() || file.isInNodeModules()) continue;
    if (Node.isExportAssignment(declaration)) return declaration;
    if (Node.isFunctionDeclaration(declaration) && Node.isSourceFile(declaration.getParent())) return declaration;
    if (Node.isClassDeclaration(declaration) && roleDeclaration(declaration) === undefined) return declaration;
    const variable = Node.isBindingElement(declaration)
      ? declaration.getFirstAncestorByKind(SyntaxKind.VariableDeclaration)
      : declaration;
    if (Node.isVariableDeclaration(variable) && isAtTop(variable)) return variable;
  }
  return undefined;
}

/** Tests whether a variable is declared at the top level of a module. */
export function isAtTop(declaration: Node): boolean {
  return Node.isSourceFile(declaration.getParent()?.getParent()?.getParent());
}
