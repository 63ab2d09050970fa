import { SyntaxKind, type ClassDeclaration, type Node, type MethodDeclaration } from "ts-morph";
import { suggestName } from "../../../diagnostics/nearestName.ts";
import { readColumns } from "../../read/readColumns.ts";
import { rivenDecorators, type RivenDecorator } from "../../syntax/riven/decoratorOf.ts";
import type { Check, LanguageCheck } from "../check.ts";
import { readDependency } from "../../read/readDependency.ts";

const SENDER = "from.id";

/** Checks the target and the columns of `@Determines` (RVN120). */
export const validateAssumptions: LanguageCheck = (check) => {
  for (const { role, classes, messages } of check.roles) {
    for (const method of classes.flatMap((owner) => owner.getMethods())) {
      for (const decorator of rivenDecorators(method)) checkAssumption(decorator, method, role.node, messages, check);
    }
  }
};

function checkAssumption(
  assumption: RivenDecorator,
  method: MethodDeclaration,
  role: ClassDeclaration,
  handlers: readonly MethodDeclaration[],
  { report, open }: Check,
): void {
  const dependency = readDependency(assumption, method.getName());
  if (dependency === undefined) return; // `validateDecorators` reports computed arguments.
  const { from, to } = dependency;
  const known = handlers.map((handler) => handler.getName());
  const literalFor = (name: string): Node =>
    assumption.node
      .getDescendantsOfKind(SyntaxKind.StringLiteral)
      .find((literal) => literal.getLiteralText() === name) ?? assumption.node;
  if (!known.includes(method.getName())) {
    const message = `\`${method.getName()}\` has \`@Determines\` but is not a message handler`;
    report("RVN120", message, assumption.node, {
      label: "invalid assumption",
      help: "add `@On()`, or remove `@Determines`.",
    });
    return;
  }
  if (from.length === 0 || from.includes(to)) {
    const problem = from.length === 0 ? "no determining column" : "the same column twice";
    report("RVN120", `\`@Determines\` names ${problem}`, assumption.node, {
      label: "invalid assumption",
      help: "name two different columns of the payload.",
    });
    return;
  }
  for (const name of dependency.handlers) {
    const handler = name === method.getName() ? method : handlers.find((candidate) => candidate.getName() === name);
    if (handler === undefined) {
      report("RVN120", `\`${name}\` is not a message handler of this role`, literalFor(name), {
        label: "unknown handler",
        help: suggestName(name, known) ?? "name a message handler of this role.",
      });
      continue;
    }
    const columns = readColumns(open, role, handler).map(({ path }) => path.join("."));
    for (const column of [...from, to].filter((named) => named !== SENDER && !columns.includes(named))) {
      const message = `the payload of \`${name}\` has no column \`${column}\``;
      report("RVN120", message, literalFor(column), {
        label: "unknown column",
        help: suggestName(column, [...columns, SENDER]) ?? "name two different columns of the payload.",
      });
    }
  }
}
