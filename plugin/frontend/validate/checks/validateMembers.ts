import { Node, Scope, SyntaxKind, type ClassDeclaration, type PropertyDeclaration, type Type } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { rivenDecorators } from "../../syntax/riven/decoratorOf.ts";
import { addModifier, hide } from "../../syntax/source/modifierEdits.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { assignmentTo, type Check, type LanguageCheck } from "../check.ts";
import { hasTrigger, type RoleCode } from "../../read/roleCode.ts";
import { isOfStandardLibrary } from "../../syntax/isOfStandardLibrary.ts";
import { isAssigned } from "../../syntax/references.ts";
import { declaredFields, type FieldNode } from "../../read/readFields.ts";

const OWN_TRANSPORT = "node_modules/riven/docs/guides/own-transport.md";

/** Reports static state, decorated `#` members and public fields (RVN106, RVN109, RVN111). */
export const validateMembers: LanguageCheck = (check) => {
  checkStatics(check);
  for (const code of check.roles.filter(({ role }) => !role.external)) {
    for (const node of code.classes) {
      checkHashNames(node, check);
      checkQuotedHashNames(node, code, check);
      for (const field of declaredFields(node).filter((declared) => declared.getName() === "__proto__"))
        check.report("RVN109", "a field of a role cannot be named `__proto__`", field.getNameNode(), {
          help: "rename the field.",
        });
      for (const field of declaredFields(node).filter(isPublicAndMutable)) reportPublicField(field, node, code, check);
    }
  }
};

function isPublicAndMutable(field: FieldNode): boolean {
  if (field.isReadonly() || field.getScope() !== Scope.Public) return false;
  return Node.isParameterDeclaration(field) || !(isHashNamed(field) || hasTrigger(field));
}

/** Reports the static fields of roles, and of the classes that they use, that change after their class is defined. */
function checkStatics({ roles, find, report, analysis }: Check): void {
  const isWrite = (node: Node): boolean =>
    Node.isPropertyAccessExpression(node) && isAssigned(node.compilerNode) && staticField(node) !== undefined;
  const assigned = find("assigns a static field", isWrite)
    .filter((node) => !node.getAncestors().some(Node.isClassStaticBlockDeclaration))
    .map(staticField);
  const classes = new Set(
    roles.flatMap(({ role, units }) => (role.external ? [] : units.filter(Node.isClassDeclaration))),
  );
  for (const field of [...classes].flatMap((node) => node.getStaticProperties()).filter(Node.isPropertyDeclaration)) {
    for (const { name, node } of rivenDecorators(field))
      report("RVN120", `\`@${name}\` cannot mark a static field`, node, {
        label: "this field belongs to no node",
        help: "remove `static`, or the decorator.",
      });
    if (rivenDecorators(field).length > 0) continue;
    if (!assigned.includes(field) && analysis.modifiedAt(field.compilerNode) === undefined) continue;
    const owner = field.getParentIfKind(SyntaxKind.ClassDeclaration)?.getName() ?? "";
    report("RVN106", `\`${owner}.${field.getName()}\` is mutable static state`, field.getNameNode());
  }
}

function staticField(access: Node): PropertyDeclaration | undefined {
  const declaration = access.getSymbol()?.getValueDeclaration();
  return Node.isPropertyDeclaration(declaration) && declaration.isStatic() ? declaration : undefined;
}

function reportPublicField(field: FieldNode, node: ClassDeclaration, code: RoleCode, check: Check): void {
  const name = field.getName();
  // A helper's accesses are part of a handler, and need the field to be public.
  const isUse = (access: Node): boolean => Node.isPropertyAccessExpression(access) && access.getName() === name;
  const isOfHelper = (use: Node): boolean =>
    !code.classes.some((owner) => use.getAncestors().includes(owner)) &&
    use.getSymbol()?.getValueDeclaration()?.compilerNode === field.compilerNode;
  if (check.find(`accesses the property ${name}`, isUse).some(isOfHelper)) return;
  const message = `the mutable field \`${code.role.name}.${name}\` is public`;
  const isReplaced = Node.isPropertyDeclaration(field) && assignmentTo(field, code, check) !== undefined;
  // Hiding a transport would leave the role without a way to send.
  if (!isReplaced && mayBeTransport(field.getType().getNonNullableType()))
    return check.report("RVN111", message, field.getNameNode(), {
      scenario: ["Riven constructs each role itself, so the application cannot assign this field."],
      help: `if the field connects the node to a network, remove the decorators from this class, and write a role that connects it, as ${OWN_TRANSPORT} shows. Otherwise, make the field private or \`readonly\`.`,
    });
  const isOfInterface = node
    .getImplements()
    .some((implemented) => implemented.getType().getProperty(name) !== undefined);
  const scope = node === code.role.node ? "private" : "protected";
  const fix = { title: `Make \`${name}\` ${scope}`, edits: [hide(field, scope, check.open.root)] };
  check.report("RVN111", message, field.getNameNode(), { fixes: isOfInterface ? [] : [fix] });
}

/** Tests for a function, or for an interface with a method. Collections and dates are data. */
function mayBeTransport(type: Type): boolean {
  const symbol = type.getSymbol();
  if (type.getCallSignatures().length > 0) return true;
  if (
    symbol === undefined ||
    type.isClass() ||
    symbol.getDeclarations().some(({ compilerNode }) => isOfStandardLibrary(compilerNode))
  )
    return false;
  return type
    .getProperties()
    .some((member) => member.getValueDeclaration()?.getType().getCallSignatures()[0] !== undefined);
}

function isHashNamed(member: PropertyDeclaration): boolean {
  return member.getName().startsWith("#");
}

function checkHashNames(node: ClassDeclaration, { report, open, checker }: Check): void {
  for (const member of node.getProperties().filter(isHashNamed)) {
    const [decorator] = rivenDecorators(member);
    if (decorator === undefined) continue;
    const message = `\`@${decorator.name}\` cannot mark the \`#\` field \`${member.getName()}\``;
    const bare = member.getName().slice(1);
    // The new name must not hide an inherited member either, such as `toString`.
    const instance = checker.getTypeAtLocation(node.compilerNode);
    const isTaken = checker.getPropertyOfType(instance, bare) !== undefined;
    const details = isTaken
      ? {
          help: `use the \`private\` modifier instead of \`#\`, and choose another name, because the class has a member \`${bare}\`.`,
        }
      : { fixes: hashFix(node, member, open.root) };
    report("RVN109", message, member.getNameNode(), details);
  }
}

/** The runtime knows a role's field `#round`, and its own entries in the log, by names such as `"#round"`. */
function checkQuotedHashNames(node: ClassDeclaration, { classes }: RoleCode, { report }: Check): void {
  const privateNames = classes.flatMap((owner) =>
    owner
      .getProperties()
      .filter(isHashNamed)
      .map((field) => field.getName()),
  );
  for (const field of node.getProperties().filter((member) => !isHashNamed(member))) {
    const name = field.getSymbol()?.getName() ?? "";
    if (!name.startsWith("#")) continue;
    const details = { help: "rename the field." };
    if (rivenDecorators(field).length > 0)
      report("RVN109", "the name of a decorated field cannot begin with `#`", field.getNameNode(), details);
    else if (privateNames.includes(name))
      report(
        "RVN109",
        `a role cannot have both the fields \`${name}\` and \`"${name}"\``,
        field.getNameNode(),
        details,
      );
  }
}

/** Renames `#name` to `name` throughout its class, unless the class tests `#name in object`. */
function hashFix(node: ClassDeclaration, member: PropertyDeclaration, root: string): readonly Fix[] {
  const name = member.getName();
  const bare = name.slice(1);
  const uses = node.getDescendantsOfKind(SyntaxKind.PrivateIdentifier).filter((use) => use.getText() === name);
  const isProbed = uses.some((use) => Node.isBinaryExpression(use.getParent()));
  if (isProbed) return [];
  const modifier = addModifier(member, "private", root);
  const edits = uses.map((use) => {
    const span = spanOf(use, root);
    return { span, newText: span.start === modifier.span.start ? `private ${bare}` : bare };
  });
  const isModifierUnedited = edits.every(({ span }) => span.start !== modifier.span.start);
  return [
    { title: `Replace \`${name}\` with \`private ${bare}\``, edits: isModifierUnedited ? [modifier, ...edits] : edits },
  ];
}
