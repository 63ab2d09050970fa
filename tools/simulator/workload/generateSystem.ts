/** Builds a runnable system from a protocol's classes alone, so that no command needs a `run.ts`. */
import type { RoleClass } from "../../../decorators/binding.ts";
import { describeRole } from "../../../decorators/markers.ts";
import type { NamedSchema, RecordedWorkload, WorkloadSpec } from "../../../decorators/schema.ts";
import {
  type ClientStyle,
  createValidator,
  defaultIds,
  externalClientsOf,
  type NodeClass,
  passiveDriver,
  type RoleInstances,
  roleOf,
  system,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { decodeValue } from "../../../runtime/recording/index.ts";
import { operationsOfLongRun } from "./bursts.ts";
import { generateDriver } from "./generateDriver.ts";
import { generateValue, UninhabitedError, type ValueSource } from "./generateValue.ts";
import { operationsOfReplay } from "./recordedClient.ts";

/** Enough for a write, a conflicting write and a read of the same key, from each client. */
const OPERATIONS = 5;

/**
 * Creates a system whose clients are generated from the protocol's payload types.
 *
 * @param modules The namespaces of the modules that export the roles.
 * @param declared The system of `run.ts`, if there is one. Its nodes and constructor arguments replace the defaults.
 * @throws Error when a role is not exported, or a constructor parameter has no default.
 */
export function generateSystem(
  spec: WorkloadSpec,
  modules: readonly object[],
  style: ClientStyle,
  declared?: SystemDefinition,
): SystemDefinition {
  const described = Object.entries(spec.schema.roles);
  const test = style === "recorded" ? spec.recorded?.[0] : undefined;
  const roles = (
    declared?.roles ??
    described.flatMap(([name, { external }]) => (external ? [] : [defaultInstances(name, spec, modules, style)]))
  ).map((nodes) => (test === undefined ? nodes : withRecordedArguments(nodes, test, spec)));
  const usual = style === "long" ? operationsOfLongRun(spec) : OPERATIONS;
  const internal = roles.map(({ role }) => role);
  const declaredClients = declared === undefined ? [] : externalClientsOf(declared);
  const clients = described
    .filter(([, { external, isPort }]) => external && !isPort)
    .map(([name, { isImplicit }]) => {
      const nodes = declaredClients.find(({ driver }) => roleOf(driver).name === name)?.nodes ?? spec.nodes[name];
      const external = isImplicit === true ? passiveDriver(name, []) : findClass(name, modules);
      const driver = generateDriver(external, internal, spec, style);
      return { driver, ...(nodes !== undefined && { nodes }) };
    });
  const definition: SystemDefinition = {
    name: declared?.name ?? spec.name,
    roles,
    clients,
    schema: spec.schema,
    simulation: {
      operations: test === undefined ? usual : operationsOfReplay(test),
      faults: style !== "long" && (declared?.simulation?.faults ?? false),
    },
    generated: { spec, style },
  };
  // A protocol that only timers drive has no client that issues operations, which `system` would refuse.
  system({ ...definition, clients: [] });
  return definition;
}

export function findClass(name: string, modules: readonly object[]): RoleClass {
  const exported = modules.flatMap((module): unknown[] => Object.values(module));
  const classes = exported.filter((value): value is RoleClass => typeof value === "function");
  const found = classes.find((value) => describeRole(value)?.name === name && value.name === name);
  const inherited = found ?? classes.find((value) => describeRole(value)?.name === name);
  if (inherited === undefined) throw new Error(`The role ${name} is not exported. Write "export" before its class.`);
  return inherited;
}

/** A test's messages may be valid only under its own arguments, such as a key. Those that are not plain data stay. */
function withRecordedArguments(nodes: RoleInstances, test: RecordedWorkload, { schema }: WorkloadSpec): RoleInstances {
  const { name } = roleOf(nodes.role);
  const recorded = test.nodes.filter(({ role }) => role === name);
  if (recorded.length === 0) return nodes;
  const argumentsOf = (id: string, node: number): readonly unknown[] => {
    const values = recorded[node % recorded.length]?.args.map(decodeValue) ?? [];
    const given = nodes.configurations?.[id] ?? nodes.configuration ?? [];
    const parameters = schema.roles[name]?.parameters ?? [];
    const known = parameters.map(({ schema: type, optional, handle }, index) => {
      const value = values[index];
      if (handle !== undefined) return given[index];
      if (optional === true && index >= values.length) return undefined;
      return createValidator(type, schema.definitions, "open")(value) === undefined ? value : given[index];
    });
    return [...known, ...given.slice(parameters.length)];
  };
  return { ...nodes, configurations: Object.fromEntries(nodes.ids.map((id, node) => [id, argumentsOf(id, node)])) };
}

function defaultInstances(
  name: string,
  spec: WorkloadSpec,
  modules: readonly object[],
  style: ClientStyle,
): RoleInstances {
  const parameters = spec.schema.roles[name]?.parameters ?? [];
  const ids = defaultIds(name, spec.nodes[name] ?? 1);
  const argumentsOf = (node: number): readonly unknown[] =>
    parameters.map((parameter) => defaultArgument(name, parameter, spec, style, node));
  // No rewrite may rely on equal arguments, so the boundary workload gives each node others.
  const differs = style === "boundary" && parameters.length > 0 && ids.length > 1;
  return {
    role: findClass(name, modules) as NodeClass,
    ids,
    configuration: argumentsOf(0),
    ...(differs && { configurations: Object.fromEntries(ids.map((id, node) => [id, argumentsOf(node)])) }),
  };
}

/** The author's own default is the most meaningful value, so only the boundary workload replaces it. */
function defaultArgument(
  role: string,
  parameter: NamedSchema,
  spec: WorkloadSpec,
  style: ClientStyle,
  node: number,
): unknown {
  const optional = parameter.optional === true;
  if (optional && style !== "boundary") return undefined;
  // Two is a majority of the default three nodes, and a limit that a few operations reach.
  const source: ValueSource = {
    choose: () => 0,
    definitions: spec.schema.definitions,
    string: () => (10 + node).toString(36),
    number: () => 2 + (node % 2),
  };
  try {
    return generateValue(parameter.schema, source);
  } catch (error) {
    if (!(error instanceof UninhabitedError)) throw error;
    // A simulation skips the calls of a sink.
    if (optional || parameter.sink !== undefined) return undefined;
    throw new Error(
      `The parameter ${parameter.name} of ${role}'s constructor has no default. ${error.message} ` +
        `Give the parameter a default value, or pass one in run.ts: instances(${role}, 1, ${parameter.name}).`,
    );
  }
}
