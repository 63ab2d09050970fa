/** Finds the problems and caveats of isolated entries that comparing the two systems does not show. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { roleSchemaOf } from "../../../runtime/index.ts";
import type { LoadedCode, SimulatedRun } from "../../simulator/index.ts";
import { mayComeFromSharing, type Caveat, type Problem } from "../verdict.ts";

/** Lists the isolated fields, each as `Role.field`. */
export function isolatedFieldsOf(schema: ProtocolSchema | undefined): readonly string[] {
  return Object.entries(schema?.roles ?? {}).flatMap(([role, { isolated = [] }]) =>
    isolated.map((field) => `${role}.${field}`),
  );
}

/**
 * Tests for a role that holds objects of packages, on whose determinism no rule relies. Such a package may read its
 * tables from files on first use, which no simulation can record. Beside a listener that is still an error, because a
 * discarded run would hide the timer that {@link findTimerBesideListener} looks for.
 */
export function packagesMayUseHost(schema: ProtocolSchema | undefined, role: string): boolean {
  const { foreign, isolated = [], listened = [] } = roleSchemaOf(schema, role) ?? {};
  return foreign === true || (isolated.length > 0 && listened.length === 0);
}

/** Reports the code that all simulated processes have shared. State in its modules would have gone unnoticed. */
export function findUntestedIsolation(
  schema: ProtocolSchema | undefined,
  code: LoadedCode | undefined,
): Omit<Caveat, "seed"> | undefined {
  const fields = isolatedFieldsOf(schema);
  const packages = [...(code?.sharedPackages ?? [])].map(([name, reason]) => `the package ${name}. ${reason}`);
  const [shared] = code?.reload === undefined ? ["all modules and packages."] : packages;
  if (fields.length === 0 || shared === undefined) return undefined;
  const summary = `The isolation of ${fields.join(", ")} is untested, because the simulated processes shared ${shared}`;
  return { kind: "isolation", handler: "", summary };
}

/**
 * Finds a timer that a package has started for an entry with a listener. In a deployment the timer may call the
 * listener, which cannot send or use the role's state outside an activation.
 */
export function findTimerBesideListener({ deployment, deferred }: SimulatedRun): Problem | undefined {
  for (const { role, handler, call, fields } of deferred) {
    const listened = roleSchemaOf(deployment.schema, role)?.listened ?? [];
    const field = listened.find((name) => fields?.includes(name) !== false);
    if (field === undefined) continue;
    const summary =
      `A package called ${call} in ${role}.${handler}, and the entries of ${field} have a listener. ` +
      "The package could call that listener outside any handler.";
    return { kind: "timer", handler: `${role}.${handler}`, summary, trace: [] };
  }
  return undefined;
}

/** Reports the first timer of a package that the run has not fired. */
export function findUnfiredTimer({ deferred: [first] }: SimulatedRun): Omit<Caveat, "seed"> | undefined {
  if (first === undefined) return undefined;
  const handler = `${first.role}.${first.handler}`;
  return { kind: "unfired timer", handler, summary: `A package called ${first.call} in ${handler}.` };
}

/** Adds the likely cause to a difference between the two systems. */
export function suspectIsolation(problem: Problem, schema: ProtocolSchema | undefined): Problem {
  const fields = isolatedFieldsOf(schema);
  if (fields.length === 0 || !mayComeFromSharing(problem)) return problem;
  const cause = `The entries of ${fields.join(", ")} are declared isolated, but may share the state of a module.`;
  return { ...problem, trace: [...problem.trace, cause] };
}
