/**
 * Checks the arguments of constructors against their declared types, and against what the analysis has assumed of them.
 * `instances(Leader, 1, { quorum: "2" })` is refused for a `quorum: number`.
 */
import type { ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { findInstanceOf } from "../schema/isCopyable.ts";
import { roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { RewrittenSystem } from "./system.ts";
import type { Members } from "./layOut.ts";
import { omitting } from "../../decorators/omittedArguments.ts";
import { createValidator } from "../schema/findMismatch.ts";
import { printMismatch } from "../schema/printMismatch.ts";

/** @throws Error when a constructor argument has the wrong type, or a driver lacks a method of its role. */
export function checkMembers(
  { roleClass, configurations }: Pick<Members, "roleClass" | "configurations">,
  schema: ProtocolSchema | undefined,
  rewritten: RewrittenSystem | undefined,
): void {
  const { name, external } = roleOf(roleClass);
  if (external) return checkDriver(roleClass, name, schema);
  const isRewritten = rewritten?.components[name] !== undefined;
  // A subclass has its own constructor, which the schema does not describe. Components have that of the role.
  if (roleClass.name !== name && !isRewritten) return;
  const { uncopyable = [], omitted, needsDefaults = false } = roleSchemaOf(schema, name) ?? {};
  const timed = findInstanceOf(uncopyable, [...configurations.values()]);
  if (timed !== undefined)
    throw new Error(
      `${name} cannot be constructed: each node would get a copy of the argument's ${timed}, without the timer that its constructor has started. ` +
        `Create the ${timed} in the role, and pass only its settings.`,
    );
  checkArgumentTypes(name, configurations, schema);
  // The rewrite of one role relies on the messages that the others send.
  const isAnyRoleRewritten = Object.keys(rewritten?.components ?? {}).length > 0;
  const reliesOnDefaults = needsDefaults || (omitted !== undefined && isAnyRoleRewritten);
  if (isRewritten || reliesOnDefaults) checkAnalysedArguments(name, configurations, schema);
}

function checkDriver(driver: RoleClass, role: string, schema: ProtocolSchema | undefined): void {
  const methods = triggersOf(driver);
  const messages = Object.keys(roleSchemaOf(schema, role)?.handlers ?? {});
  const missing = messages.find((handler) => methods.get(handler)?.kind !== "message");
  if (missing === undefined) return;
  if (methods.has(missing))
    throw new Error(
      `The method ${missing} of the driver ${driver.name} receives a message of ${role}, so it cannot also be a timer or a start handler. Move its decorator to another method.`,
    );
  throw new Error(
    `The driver ${driver.name} has no method ${missing}, which ${role} declares. Implement it in a class that extends ${role}.`,
  );
}

/** Blames a single node, unless all nodes have the same problem. */
function checkArgumentTypes(
  role: string,
  configurations: Members["configurations"],
  schema: ProtocolSchema | undefined,
): void {
  const problems = [...configurations].map(([id, own]) => [id, findArgumentProblem(schema, role, own)] as const);
  const [id, problem] = problems.find(([, found]) => found !== undefined) ?? [];
  if (id === undefined || problem === undefined) return;
  if (problems.some(([, other]) => other !== problem))
    throw new Error(`${role} ${id} cannot be constructed: ${problem}. Correct the arguments of that node.`);
  const help =
    configurations.get(id)?.length === 0
      ? `Pass the arguments after the nodes: instances(${role}, nodes, …).`
      : `Correct the arguments of instances(${role}, nodes, …), or omit one that cannot be copied, and make it the parameter's default.`;
  throw new Error(`${role} cannot be constructed: ${problem}. ${help}`);
}

/**
 * @throws Error when an argument holds something that the compiler has not seen, and that could invalidate the rewrite.
 */
function checkAnalysedArguments(
  role: string,
  configurations: Members["configurations"],
  schema: ProtocolSchema | undefined,
): void {
  for (const [id, own] of configurations) {
    const problem = findArgumentProblem(schema, role, own, "analysed");
    if (problem === undefined) continue;
    throw new Error(
      `${role} ${id} cannot be constructed: ${problem}. ${explainAssumption(roleSchemaOf(schema, role))}`,
    );
  }
}

function explainAssumption({ omitted, needsDefaults }: Partial<RoleSchema> = {}): string {
  if (omitted === undefined)
    return "The rewrite relies on the parameter's type, so declare this part in the type, or omit it.";
  if (omitted === "wrappers")
    return "The rewrite relies on the parameter's type, with at most one wrapper around a store. Create further wrappers in the role.";
  const reason =
    needsDefaults === true
      ? "Injected code could keep a durable object and change it unseen"
      : "The rewrite relies on the parameter's type and on the defaults of injected code";
  return `${reason}, so omit this part, or make it the default. For a logger, store \`sink(logger)\` in the constructor without testing it first; \`sink\` accepts \`undefined\`.`;
}

/** Describes the first constructor argument that does not have its parameter's type, if there is one. */
export function findArgumentProblem(
  schema: ProtocolSchema | undefined,
  role: string,
  values: readonly unknown[],
  strictness: "argument" | "analysed" = "argument",
): string | undefined {
  const { parameters: declared = [], rest, omitted } = roleSchemaOf(schema, role) ?? {};
  const parameters = strictness === "analysed" ? omitting(omitted, declared, schema?.definitions ?? {}) : declared;
  for (const [index, parameter] of [...parameters, ...(rest === undefined ? [] : [rest])].entries()) {
    const value = parameter === rest ? values.slice(index) : values[index];
    if (value === undefined && parameter.optional === true) continue;
    const mismatch = createValidator(parameter.schema, schema?.definitions ?? {}, strictness)(value);
    if (mismatch !== undefined) return printMismatch(parameter.name, mismatch);
  }
  return undefined;
}
