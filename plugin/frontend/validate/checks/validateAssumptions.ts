import { Node, type MethodDeclaration } from "ts-morph";
import { nearestName } from "../../../diagnostics/nearestName.ts";
import { columnsOf } from "../../read/readColumns.ts";
import { rivenDecorators, type RivenDecorator } from "../../syntax/riven/decoratorOf.ts";
import type { Check, Validator } from "../check.ts";
import { isMessage } from "../roleCode.ts";

const SENDER = "from.id";

/** Checks the target and the columns of `@Determines` (RVN147). */
export const validateAssumptions: Validator = (check) => {
  for (const { classes, entries } of check.roles) {
    for (const method of classes.flatMap((owner) => owner.getMethods())) {
      const trigger = entries.find((entry) => entry.method.getName() === method.getName())?.trigger.name;
      for (const decorator of rivenDecorators(method)) {
        if (decorator.name === "Determines") checkAssumption(decorator, method, isMessage(trigger), check);
      }
    }
  }
};

function checkAssumption(
  assumption: RivenDecorator,
  method: MethodDeclaration,
  isHandler: boolean,
  { report }: Check,
): void {
  if (assumption.computed !== undefined) return; // reported as RVN119
  if (!isHandler) {
    const message = `\`${method.getName()}\` has \`@Determines\` but is not a message handler`;
    report("RVN147", message, assumption.node, { help: "add `@On()`, or remove `@Determines`." });
    return;
  }
  const [from, to] = assumption.arguments;
  if (from === to) {
    report("RVN147", "`@Determines` names the same column twice", assumption.node);
    return;
  }
  const [payload] = method.getParameters();
  const columns = payload === undefined ? [] : columnsOf(payload.getType(), payload).map(({ path }) => path.join("."));
  assumption.arguments.forEach((name, i) => {
    if (typeof name !== "string" || name === SENDER || columns.includes(name)) return;
    const meant = nearestName(name, [...columns, SENDER]);
    const help = meant === undefined ? {} : { help: `did you mean \`${meant}\`?` };
    const message = `the payload of \`${method.getName()}\` has no column \`${name}\``;
    const place = assumption.node.getArguments()[i];
    report("RVN147", message, Node.isNode(place) ? place : assumption.node, { label: "unknown column", ...help });
  });
}
