import { Node, type ArrowFunction, type PropertyDeclaration, type Type } from "ts-morph";
import { shapeOf } from "../../types/shapes.ts";
import { decoratorOf } from "../../syntax/riven/decoratorOf.ts";
import { mutationsIn } from "../../syntax/mutations.ts";
import { latticeOf } from "../../syntax/riven/rivenTypes.ts";
import { someNode } from "../../syntax/walk.ts";
import type { Check, Validator } from "../check.ts";

/** Checks the field and the condition of `@Forget` (RVN145, RVN146). */
export const validateForget: Validator = (check) => {
  for (const { classes } of check.roles) {
    for (const field of classes.flatMap((owner) => owner.getProperties())) {
      const forget = decoratorOf(field, "Forget");
      if (forget === undefined) continue;
      checkField(field, forget.node, check);
      checkCondition(field, forget.node.getArguments()[0] ?? forget.node, check);
    }
  }
};

function checkField(field: PropertyDeclaration, decorator: Node, { report, mutated }: Check): void {
  const name = field.getName();
  if (!hasEntries(field)) {
    const message = `\`@Forget\` needs a \`Map\`, record, \`GrowMap\` or \`Tally\`, and \`${name}\` is none of these`;
    report("RVN145", message, decorator);
    return;
  }
  const change = mutated.get(field);
  if (change?.kind !== "variable") return;
  report("RVN145", `\`${name}\` has \`@Forget\` but is assigned as a whole`, decorator, {
    related: [{ message: "this assignment replaces every entry", at: change.node }],
  });
}

function hasEntries(field: PropertyDeclaration): boolean {
  return shapeOf(field.getType(), field).kind === "map";
}

function checkCondition(field: PropertyDeclaration, condition: Node, { report }: Check): void {
  if (!Node.isArrowFunction(condition) || condition.getParameters().length !== 1 || condition.isAsync()) {
    report("RVN146", "`@Forget` needs an inline, synchronous arrow function with one parameter", condition);
    return;
  }
  const self = someNode(condition, (node) => Node.isThisExpression(node));
  if (self) {
    report("RVN146", "the condition of `@Forget` cannot use `this`", condition);
    return;
  }
  const [mutation] = mutationsIn(condition);
  if (mutation !== undefined) {
    report("RVN146", "the condition of `@Forget` cannot have side effects", mutation.node);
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
  report("RVN146", message, parameter, { help: `give the parameter the type \`${entry.getText(field)}\`.` });
}

/** Returns the type of an entry, or undefined for a `Tally`, whose entries handlers cannot access. */
function entryType(type: Type): Type | undefined {
  const bare = type.getNonNullableType();
  const lattice = latticeOf(bare);
  if (lattice !== undefined && lattice !== "GrowMap") return undefined;
  return bare.getStringIndexType() ?? bare.getNumberIndexType() ?? bare.getTypeArguments()[1];
}
