/** Checks the handlers that take their payload as separate arguments (RVN112). */
import { Node, type MethodDeclaration, type ParameterDeclaration } from "ts-morph";
import { isParameterName } from "../../../decorators/markers.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { listedParameters } from "../syntax/riven/parameterNames.ts";
import { spanBetween } from "../syntax/source/spanOf.ts";
import type { Check } from "./check.ts";
import type { Entry } from "./roleCode.ts";

/** Checks that the decorator of each of these handlers lists its parameters. One fix completes all the lists. */
export function checkNamedParameters(entries: readonly Entry[], { report, open }: Check): void {
  const incomplete = entries.flatMap((entry) => {
    const { method, trigger } = entry;
    const listed = listedParameters(trigger);
    const names = namesFor(decoratedBy(entry), listed ?? []);
    const rest = method.getParameters().find((one) => one.isRestParameter());
    const surplus = parametersOf(method)[names.length];
    if (rest !== undefined) {
      report("RVN112", `the handler \`${method.getName()}\` cannot have a rest parameter`, rest, {
        help: "take the values as one array.",
      });
    } else if (surplus !== undefined) {
      report("RVN112", `\`${method.getName()}\` has more parameters than the handler that it overrides`, surplus, {
        help: "give the override a decorator of its own.",
      });
    } else if (trigger.computed === undefined && JSON.stringify(listed) !== JSON.stringify(names))
      return [{ ...entry, names }];
    return [];
  });
  const edits = incomplete.flatMap((entry) => listing(entry, entry.names, open.root) ?? []);
  for (const { method, trigger, names } of incomplete) {
    report("RVN112", `\`@${trigger.name}\` must list the parameters of \`${method.getName()}\``, trigger.node, {
      label: "the runtime needs their names to put the arguments in one message",
      help: `give it the option \`${printOption(names)}\`.`,
      fixes: edits.length === 0 ? [] : [{ title: "List the parameters of each handler that needs it", edits }],
    });
  }
}

/** Returns the declaration whose decorator an override inherits, or else the method itself. */
function decoratedBy({ method, trigger }: Entry): MethodDeclaration {
  const parent = trigger.node.getParent();
  return Node.isMethodDeclaration(parent) ? parent : method;
}

export function parametersOf(method: MethodDeclaration): readonly ParameterDeclaration[] {
  return method.getParameters().filter((one) => one.getName() !== "this");
}

/** A parameter whose own name cannot be a column, such as a pattern, may be listed under any unused name. */
function namesFor(method: MethodDeclaration, listed: readonly string[]): readonly string[] {
  const own = parametersOf(method).map((one) => one.getName());
  return own.map((name, i) => {
    if (isParameterName(name)) return name;
    const chosen = listed[i] ?? "";
    const isFree = isParameterName(chosen) && !own.includes(chosen) && listed.indexOf(chosen) === i;
    return isFree ? chosen : `argument${String(i + 1)}`;
  });
}

function printOption(names: readonly string[]): string {
  return `parameters: [${names.map((name) => JSON.stringify(name)).join(", ")}]`;
}

function listing({ trigger }: Entry, names: readonly string[], root: string): Edit | undefined {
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
