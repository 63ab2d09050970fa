/** Checks the handlers that take their payload as separate arguments (RVN112). */
import { Node, type ClassDeclaration } from "ts-morph";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { listedParameters, parameterNames, parametersOf } from "../types/parameterNames.ts";
import { roleDeclaration } from "../syntax/riven/roleDeclarations.ts";
import { isRef } from "../syntax/riven/rivenTypes.ts";
import { spanBetween } from "../syntax/source/spanOf.ts";
import type { Check } from "./check.ts";
import { isMessage, type EntryMethod } from "../read/roleCode.ts";

export const ONE_PAYLOAD_NOTE = "a message carries exactly one payload, and the runtime adds the sender.";

/** Checks that the decorator of each handler lists its parameters, if it must. One fix completes all the lists. */
export function checkNamedParameters(
  role: ClassDeclaration,
  entries: readonly EntryMethod[],
  { report, open, mayRunPlain }: Pick<Check, "report" | "open" | "mayRunPlain">,
): void {
  // The runtime finds the names of a service's parameters in its schema.
  const mustList = (listed: unknown): boolean => listed !== undefined || roleDeclaration(role)?.isService !== true;
  const incomplete = entries.flatMap((entry) => {
    const { method, trigger } = entry;
    const listed = listedParameters(trigger);
    const names = isMessage(trigger.name) ? parameterNames(role, method.getName()) : undefined;
    if (names === undefined) return [];
    const rest = method.getParameters().find((parameter) => parameter.isRestParameter());
    const surplus = parametersOf(method)[names.length];
    const sender = parametersOf(method).find((parameter) => isRef(parameter.getType()));
    if (sender !== undefined) {
      report("RVN112", `\`${method.getName()}\` cannot both list its parameters and take a sender`, sender, {
        scenario: [ONE_PAYLOAD_NOTE],
        help: "remove the option `parameters`, and take the other arguments as one object before the sender. If the sender only admits the application, replace it with the option `external: true`.",
      });
    } else if (rest !== undefined) {
      // A plain service sends them as one array.
      if (!mayRunPlain)
        report("RVN112", `the handler \`${method.getName()}\` cannot have a rest parameter`, rest, {
          scenario: [ONE_PAYLOAD_NOTE],
          help: "take the values as one array.",
        });
    } else if (surplus !== undefined) {
      report("RVN112", `\`${method.getName()}\` has more parameters than the handler that it overrides`, surplus, {
        scenario: [ONE_PAYLOAD_NOTE],
        help: "give the override a decorator of its own.",
      });
    } else if (mustList(listed) && trigger.computed === undefined && JSON.stringify(listed) !== JSON.stringify(names))
      return [{ ...entry, names }];
    return [];
  });
  const edits = incomplete.flatMap((entry) => listing(entry, entry.names, open.root) ?? []);
  for (const { method, trigger, names } of incomplete) {
    report("RVN112", `\`@${trigger.name}\` must list the parameters of \`${method.getName()}\``, trigger.node, {
      label: "the runtime needs their names to put the arguments in one message",
      scenario: [ONE_PAYLOAD_NOTE],
      help: `give it the option \`${printOption(names)}\`.`,
      fixes: edits.length === 0 ? [] : [{ title: "List the parameters of each handler that needs it", edits }],
    });
  }
}

function printOption(names: readonly string[]): string {
  return `parameters: [${names.map((name) => JSON.stringify(name)).join(", ")}]`;
}

function listing({ trigger }: EntryMethod, names: readonly string[], root: string): Edit | undefined {
  const call = trigger.node.getCallExpression();
  if (call === undefined) return undefined;
  const replace = (start: number, end: number, newText: string): Edit => ({
    span: spanBetween(call.getSourceFile(), start, end, root),
    newText,
  });
  const [options] = call.getArguments();
  if (options === undefined) return replace(call.getEnd() - 1, call.getEnd() - 1, `{ ${printOption(names)} }`);
  if (!Node.isObjectLiteralExpression(options)) return undefined;
  const [own, last] = [options.getProperty("parameters"), options.getProperties().at(-1)];
  if (own !== undefined) return replace(own.getStart(), own.getEnd(), printOption(names));
  return last === undefined
    ? replace(options.getStart(), options.getEnd(), `{ ${printOption(names)} }`)
    : replace(last.getEnd(), last.getEnd(), `, ${printOption(names)}`);
}
