import { Node, type NewExpression, type ParameterDeclaration, type PropertyDeclaration } from "ts-morph";
import type { Lattice } from "../../../model/protocol.ts";
import { withoutAssertions } from "../../syntax/literalOf.ts";
import { insertBefore } from "../../syntax/source/modifierEdits.ts";
import { latticeOf } from "../../syntax/riven/rivenTypes.ts";
import { assignmentTo, checkEach, type Check, type LanguageCheck } from "../check.ts";
import type { RoleCode } from "../../read/roleCode.ts";

/** Checks that each lattice is created by the initializer of its own readonly field (RVN144). */
export const validateLattices: LanguageCheck = (check) => {
  for (const code of check.roles) {
    if (code.role.external) continue;
    for (const owner of code.classes) {
      for (const field of owner.getProperties()) checkField(field, code, check);
      const parameters = owner.getConstructors().flatMap((constructor) => constructor.getParameters());
      for (const parameter of parameters) if (parameter.isParameterProperty()) checkParameter(parameter, check);
    }
  }
  checkEach(check, "makes a lattice", (node, context) => {
    if (Node.isNewExpression(node)) checkCreation(node, context);
  });
};

function checkField(field: PropertyDeclaration, code: RoleCode, check: Check): void {
  const { ask, report, open } = check;
  const lattice = ask(field, "is a lattice", () => latticeOf(field.getType()));
  if (lattice === undefined) return;
  const name = `${code.role.name}.${field.getName()}`;
  const initializer = field.getInitializer();
  const isMade = initializer !== undefined && Node.isNewExpression(withoutAssertions(initializer));
  if (!isMade) {
    report(
      "RVN144",
      `the \`${lattice}\` in \`${name}\` must be created by the field's initializer`,
      field.getNameNode(),
    );
  } else if (!field.isReadonly()) {
    const change = assignmentTo(field, code, check);
    const isAssigned = change !== undefined;
    const title = `Make \`${field.getName()}\` readonly`;
    report("RVN144", `\`${name}\` holds a \`${lattice}\`, so it must be \`readonly\``, field.getNameNode(), {
      label: "this field can be reassigned",
      help: isAssigned ? "remove the assignment, and declare the field `readonly`." : "declare the field `readonly`.",
      related: isAssigned ? [{ message: "the field is assigned here", at: change }] : [],
      fixes: isAssigned ? [] : [{ title, edits: [insertBefore(field.getNameNode(), "readonly ", open.root)] }],
    });
  }
}

function checkParameter(parameter: ParameterDeclaration, { report }: Check): void {
  const lattice = latticeOf(parameter.getType());
  if (lattice !== undefined) {
    const message = `a \`${lattice}\` cannot be a constructor parameter`;
    report("RVN144", message, parameter.getNameNode());
  }
}

function checkCreation(creation: NewExpression, { report }: Check): void {
  const lattice = latticeOf(creation.getType());
  if (lattice === undefined || isWhereItBelongs(creation)) return;
  report("RVN144", `this \`${lattice}\` is created outside a field initializer`, creation, { help: instead(lattice) });
}

function isWhereItBelongs(creation: NewExpression): boolean {
  const parent = creation.getParentWhile((above) => Node.isExpression(above) && withoutAssertions(above) === creation);
  const around = (parent ?? creation).getParent();
  if (Node.isPropertyDeclaration(around)) return true;
  // `new GrowMap(() => new GrowSet())`
  const map = Node.isArrowFunction(around) ? around.getParent() : undefined;
  return Node.isNewExpression(map) && latticeOf(map.getType()) === "GrowMap";
}

function instead(lattice: Lattice): string {
  return `create it in a \`readonly\` field; for one \`${lattice}\` per key, use \`GrowMap.at(key)\`.`;
}
