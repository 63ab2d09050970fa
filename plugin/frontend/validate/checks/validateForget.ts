import { Node, type ArrowFunction, type PropertyDeclaration, type Type } from "ts-morph";
import { contains } from "../../../model/span.ts";
import { decoratorOf } from "../../syntax/riven/decoratorOf.ts";
import { latticeOf } from "../../syntax/riven/rivenTypes.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { evaluatedIn } from "../../syntax/walk.ts";
import { assignmentTo, handlersOf, type Check, type Validator } from "../check.ts";
import type { RoleCode } from "../roleCode.ts";

const UNSUPPORTED_FIELD = {
  label: "this needs a field that is updated entry by entry",
  help: "store the data in a `Map`, and update its entries individually.",
};

const UNSUPPORTED_CONDITION = {
  label: "unsupported condition",
  help: "write an inline arrow function that only reads the entry, and store the data it needs in the entry.",
};

/** Checks the field and the condition of `@Forget` (RVN120). */
export const validateForget: Validator = (check) => {
  for (const code of check.roles) {
    for (const field of code.classes.flatMap((owner) => owner.getProperties())) {
      const forget = decoratorOf(field, "Forget");
      if (forget === undefined) continue;
      checkField(field, forget.node, code, check);
      checkCondition(field, forget.node.getArguments()[0] ?? forget.node, check);
    }
  }
};

function checkField(field: PropertyDeclaration, decorator: Node, code: RoleCode, check: Check): void {
  const { report } = check;
  const name = field.getName();
  if (!hasEntries(field)) {
    const message = `\`@Forget\` needs a \`Map\`, record, \`GrowMap\` or \`Tally\`, and \`${name}\` is none of these`;
    report("RVN120", message, decorator, UNSUPPORTED_FIELD);
    return;
  }
  const change = assignmentTo(field, code, check);
  if (change === undefined) return;
  report("RVN120", `\`${name}\` has \`@Forget\` but is assigned as a whole`, decorator, {
    ...UNSUPPORTED_FIELD,
    related: [{ message: "this assignment replaces every entry", at: change }],
  });
}

function hasEntries(field: PropertyDeclaration): boolean {
  const type = field.getType().getNonNullableType();
  const lattice = latticeOf(type);
  if (lattice !== undefined) return lattice === "GrowMap" || lattice === "Tally" || lattice === "Counter";
  const isIndexed = (type.getStringIndexType() ?? type.getNumberIndexType()) !== undefined;
  return type.getSymbol()?.getName() === "Map" || (isIndexed && type.getProperties().length === 0);
}

function checkCondition(field: PropertyDeclaration, condition: Node, check: Check): void {
  const { report } = check;
  if (!Node.isArrowFunction(condition) || condition.getParameters().length !== 1 || condition.isAsync()) {
    report(
      "RVN120",
      "`@Forget` needs an inline, synchronous arrow function with one parameter",
      condition,
      UNSUPPORTED_CONDITION,
    );
    return;
  }
  if (evaluatedIn(condition).some((node) => Node.isThisExpression(node))) {
    report("RVN120", "the condition of `@Forget` cannot use `this`", condition, UNSUPPORTED_CONDITION);
    return;
  }
  const body = spanOf(condition.getBody(), check.open.root);
  const mutation = handlersOf(check, check.roles)
    .flatMap(({ effects }) => effects)
    .find(({ span }) => contains(body, span));
  if (mutation !== undefined) {
    report("RVN120", "the condition of `@Forget` cannot have side effects", mutation.span, UNSUPPORTED_CONDITION);
    return;
  }
  checkParameter(field, condition, report);
}

/** TypeScript cannot check a decorator's argument against the type of the field. */
function checkParameter(field: PropertyDeclaration, condition: ArrowFunction, report: Check["report"]): void {
  const entry = entryType(field.getType());
  const [parameter] = condition.getParameters();
  if (entry === undefined || parameter === undefined || entry.isAssignableTo(parameter.getType())) return;
  const message = `the condition of \`@Forget\` does not accept the entries of \`${field.getName()}\``;
  report("RVN120", message, parameter, {
    label: "unsupported condition",
    help: `give the parameter the type \`${entry.getText(field)}\`.`,
  });
}

/** Returns the type of an entry, or undefined for a `Tally`, whose entries handlers cannot access. */
function entryType(type: Type): Type | undefined {
  const bare = type.getNonNullableType();
  const lattice = latticeOf(bare);
  if (lattice !== undefined && lattice !== "GrowMap") return undefined;
  return bare.getStringIndexType() ?? bare.getNumberIndexType() ?? bare.getTypeArguments()[1];
}
