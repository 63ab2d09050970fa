import { Node, SyntaxKind, type ClassDeclaration } from "ts-morph";
import { addModifier, insertBefore } from "../../syntax/source/modifierEdits.ts";
import type { Check, LanguageCheck } from "../check.ts";
import { hasEvents } from "../../read/readEvents.ts";
import type { RoleCode } from "../../read/roleCode.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";

const EXTERNAL_NOTE = "an external role only lists the messages that it receives; the application implements it.";

/** Checks the class declaration of each role (RVN130, RVN131, RVN133, RVN138). */
export const validateRoles: LanguageCheck = (check) => {
  const first = new Map<string, ClassDeclaration>();
  for (const code of check.roles) {
    checkName(code, first, check);
    checkExport(code, check);
    if (code.role.external) checkExternal(code, check);
    else checkInternal(code, check);
  }
};

function checkName({ role: { node, name } }: RoleCode, first: Map<string, ClassDeclaration>, { report }: Check): void {
  if (node.getName() === undefined) {
    report("RVN133", "the class of a role must have a name", keywordOf(node));
    return;
  }
  if (name in Object.prototype) {
    report("RVN133", `a role cannot be named \`${name}\`, which is a member of every object`, nameOf(node), {
      help: "rename the class.",
    });
  }
  const folded = name.normalize().toLowerCase();
  const earlier = first.get(folded);
  if (earlier === undefined) {
    first.set(folded, node);
  } else if (earlier.getName() === name) {
    report("RVN133", `two roles are named \`${name}\``, nameOf(node), {
      related: [{ message: `the first \`${name}\``, at: nameOf(earlier) }],
    });
  } else {
    report("RVN133", `the roles \`${String(earlier.getName())}\` and \`${name}\` differ only in case`, nameOf(node), {
      related: [{ message: "the other role", at: nameOf(earlier) }],
      scenario: ["a role names files, data directories and hosts, where case may be ignored."],
    });
  }
}

function checkExport({ role: { node, name } }: RoleCode, { report, open }: Check): void {
  if (node.isExported()) return;
  const fixes = [{ title: `Export \`${name}\``, edits: [addModifier(node, "export", open.root)] }];
  report("RVN130", `the role \`${name}\` is not exported`, nameOf(node), {
    fixes,
  });
}

function checkExternal({ role: { node, name }, classes }: RoleCode, { report, open }: Check): void {
  if (!node.isAbstract()) {
    const fixes = [
      {
        title: `Make \`${name}\` abstract`,
        edits: [insertBefore(keywordOf(node), "abstract ", open.root)],
      },
    ];
    report("RVN131", `the external role \`${name}\` must be abstract`, nameOf(node), {
      label: "this class is concrete",
      scenario: [EXTERNAL_NOTE],
      help: "make the class abstract.",
      fixes,
    });
  }
  for (const member of classes.flatMap((declaration) => declaration.getMembers())) {
    const isHandler = Node.isMethodDeclaration(member) && member.isAbstract();
    if (isHandler || Node.isIndexSignatureDeclaration(member)) continue;

    const location = Node.hasName(member) ? member.getNameNode() : member.getFirstChildOrThrow();
    report("RVN131", `the external role \`${name}\` can declare only abstract methods`, location, {
      scenario: [EXTERNAL_NOTE],
    });
  }
}

function checkInternal({ role, foreignBase }: RoleCode, { report, open }: Check): void {
  const { node, name } = role;
  if (node.isAbstract()) {
    report("RVN131", `the role \`${name}\` is abstract but not external`, nameOf(node), {
      label: "the runtime cannot instantiate this class",
      help: "write `@Role({ external: true })`, or move `@Role()` to the concrete subclasses.",
    });
  }
  if (foreignBase !== undefined && !hasEvents(open, role)) {
    const message = `\`${name}\` extends ${quoteNode(foreignBase, "a class")}, whose source is not in the project`;
    report("RVN138", message, foreignBase);
  }
}

function nameOf(node: ClassDeclaration): Node {
  return node.getNameNode() ?? keywordOf(node);
}

function keywordOf(node: ClassDeclaration): Node {
  return node.getFirstChildByKindOrThrow(SyntaxKind.ClassKeyword);
}
