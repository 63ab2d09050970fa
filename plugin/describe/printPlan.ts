/** Writes `riven.plan.ts` for a plan that the optimizer found. */
import { wrap } from "../diagnostics/renderText.ts";
import { checksumOf } from "../emit/output/ownFiles.ts";
import { specifierOf, type ImportEnding } from "../emit/text/specifiers.ts";
import { declarationsIn, printPredictors, type TopLevelName } from "../model/predictor.ts";
import { printImportOf, type Role } from "../model/protocol.ts";
import { UNORDERED } from "../model/requestedPlan.ts";
import { printNetwork, type UnorderedMessages } from "../model/unorderedMessages.ts";
import type { ComponentRequest } from "../planner/trial.ts";

export interface PlanText {
  /** The paragraphs of the comment at the top. */
  readonly summary: readonly string[];
  readonly roles: readonly {
    readonly role: Role;
    readonly components: readonly (ComponentRequest & { readonly comment?: string })[];
  }[];
  /** The entries of `network`. */
  readonly unordered?: readonly UnorderedMessages[];
}

export const EMPTY_PLAN = "export default [];";

const CLAIM =
  "The plan is correct only if their receivers tolerate these messages in either order. Riven has not proved that: check it.";
const IMPORT = 'import { plan } from "riven";';
const MARK = /^\/\/ Written by `riven plan` \(([\da-f]{8})\)\..*\r?\n/;

/** @param folder The folder of the plan, relative to the project's root. */
export function printPlan({ summary, roles, unordered = [] }: PlanText, folder: string, ending: ImportEnding): string {
  const predictors = roles.flatMap(({ components }) => components.flatMap(({ ahead = [] }) => ahead));
  const imported = [
    ...roles.map(({ role }) => ({ file: role.file, clause: printImportOf(role) })),
    ...declarationsIn(predictors).map((used) => ({ file: used.file, clause: printClause(used) })),
  ];
  const imports = [...Map.groupBy(imported, ({ file }) => file)].map(([file, names]) => {
    const clauses = [...new Set(names.map(({ clause }) => clause))];
    return `import { ${clauses.sort().join(", ")} } from ${JSON.stringify(specifierOf(file, folder, ending))};`;
  });
  const plans = roles.flatMap(({ role, components }) => [
    `  plan(${role.name}, {`,
    ...components.flatMap(({ comment, ...request }) => [
      ...(comment === undefined ? [] : [wrap(comment, "    // ")]),
      `    ${request.name}: { ${printOptions(request)} },`.replace("{  }", "{}"),
    ]),
    "  }),",
  ]);
  const body = [
    ...summary.map((paragraph) => wrap(paragraph, "// ")),
    IMPORT,
    ...imports,
    "",
    "export default [",
    ...plans,
    "];",
    "",
    ...(unordered.length === 0 ? [] : [wrap(CLAIM, "// "), printNetwork(unordered), ""]),
  ].join("\n");
  return `// Written by \`riven plan\` (${checksum(body)}). You may edit this file; replacing it then takes --force.\n${body}`;
}

/** Prints the part of an import statement that gives an exported declaration its own name. */
export function printClause({ name, exportName }: TopLevelName): string {
  return name === exportName ? name : `${exportName} as ${name}`;
}

/** Prints the plan of one role on one line. */
export function printCall(role: string, requests: readonly ComponentRequest[]): string {
  const components = requests
    .filter((request) => printOptions(request) !== "")
    .map((request) => `${request.name}: { ${printOptions(request)} }`);
  return `plan(${role}, { ${components.join(", ")} })`;
}

/** Prints the properties of a component, without braces. */
export function printOptions({ moves, ahead, hold, by, into, borrows, order }: ComponentRequest): string {
  const options = [
    ...(moves === undefined ? [] : [`moves: [${moves.map((move) => JSON.stringify(move)).join(", ")}]`]),
    ...(ahead === undefined ? [] : [`ahead: ${printPredictors(ahead)}`]),
    ...(hold === undefined ? [] : ["hold: true"]),
    ...(by === undefined ? [] : [`by: ${JSON.stringify(by)}`]),
    ...(into === undefined ? [] : [`into: ${String(into)}`]),
    ...Object.entries({ borrows, order }).flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}: ${JSON.stringify(value).replaceAll('","', '", "')}`],
    ),
  ];
  return options.join(", ");
}

/** Tests whether {@link printPlan} wrote a text, and at most a formatter has changed it since. */
export function isUneditedPlan(text: string): boolean {
  return MARK.exec(text)?.[1] === checksum(text.replace(MARK, ""));
}

/** Tests whether a text holds at most the declaration about order, so that nothing is lost if a plan replaces it. */
export function isEmptyPlan(text: string): boolean {
  return ["", EMPTY_PLAN, `${IMPORT}${EMPTY_PLAN}`].map(checksum).includes(checksum(text));
}

/** Ignores the author's declaration about order, which a new plan keeps. */
function checksum(body: string): string {
  return checksumOf(body, UNORDERED);
}
