/** Reads `export const network` of a plan's file, which says which messages need no order. */
import { Node, type Expression } from "ts-morph";
import { suggestName } from "../../diagnostics/nearestName.ts";
import { UNORDERED, type RequestedNetwork, type RequestedUnordered } from "../../model/requestedPlan.ts";
import type { OpenProject } from "../project/project.ts";
import type { Report } from "../reporter.ts";
import { literalOf, withoutAssertions, type Literal } from "../syntax/literalOf.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

const OPTIONS = ["unordered", "with", "unlessSame"];
const EXAMPLE = '{ unordered: "Role.handler", unlessSame: "id" }';

/** Tests whether the plan's file has the declaration {@link UNORDERED}. */
export function declaresUnordered(open: OpenProject): boolean {
  return readNetwork(open, () => undefined) === "unordered";
}

/** The names are resolved later, by `refuseUnknownMessages`. */
export function readNetwork({ plan, root }: OpenProject, report: Report): RequestedNetwork | "unordered" | undefined {
  const declaration = plan?.getVariableDeclaration("network");
  if (declaration?.getVariableStatement()?.hasExportKeyword() !== true) return undefined;
  const initializer = declaration.getInitializer();
  const value = initializer && withoutAssertions(initializer);
  if (Node.isArrayLiteralExpression(value)) {
    const entries = value.getElements().flatMap((element) => readEntry(element, root, report));
    return { entries, span: spanOf(value, root) };
  }
  const literal = value && literalOf(value);
  if (literal?.kind === "literal" && literal.value === "unordered") return "unordered";
  report("RVN410", '`network` must be a list of messages, or `"unordered"`', value ?? declaration, {
    label: "not a valid value",
    help: `write \`[${EXAMPLE}]\`, or \`${UNORDERED}\` if no message needs an order.`,
  });
  return undefined;
}

/** Returns nothing for an entry that it reports. */
function readEntry(element: Expression, root: string, report: Report): readonly RequestedUnordered[] {
  const refuse = (message: string, help = `write it as \`${EXAMPLE}\`.`): readonly [] => {
    report("RVN410", message, element, { label: "not a valid entry", help });
    return [];
  };
  const literal = literalOf(element);
  if (literal.kind === "computed" || !Node.isObjectLiteralExpression(withoutAssertions(element)))
    return refuse("an entry of `network` must be an object of literals");
  const options = new Map<string, readonly string[]>();
  for (const [name, value] of Object.entries(literal.value as Record<string, Literal>)) {
    if (!OPTIONS.includes(name))
      return refuse(`an entry of \`network\` has no option \`${name}\``, suggestName(name, OPTIONS));
    const list: readonly unknown[] = Array.isArray(value) ? value : [value];
    if (list.length === 0 || !list.every((item) => typeof item === "string"))
      return refuse(`\`${name}\` must be a name, or a list of at least one name`);
    options.set(name, list);
  }
  const [unordered, others, unlessSame] = OPTIONS.map((name) => options.get(name));
  if (unordered === undefined) return refuse("an entry of `network` must name its messages in `unordered`");
  const span = spanOf(element, root);
  return [{ unordered, ...(others && { with: others }), ...(unlessSame && { unlessSame }), span }];
}
