/**
 * Converts the durable state of a stopped system to the current durable fields. The author's function sees each logical
 * node as the protocol declares it: all fields in one object, whichever components and partitions held them.
 */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import {
  addressOfLog,
  componentName,
  type DeployedRole,
  type Deployment,
  describeProblems,
  exchangeLogs,
  type ExchangeOptions,
  type ExchangeResult,
  findMismatch,
  hasHadMigration,
  inspectData,
  type Layout,
  layoutOf,
  type LogExchange,
  type LogicalAddress,
  printLogical,
  printMismatch,
  replayFields,
  requireWholeSystem,
} from "../../../runtime/index.ts";
import { stageComponent, mergeComponent } from "../repartition/componentState.ts";
import { encodePartitionState, type PartitionState } from "../repartition/partitionState.ts";
import { listPendingForwards } from "../repartition/pendingForwards.ts";
import { withSubject, MaintenanceRefusal } from "../repartition/refusal.ts";
import { isSameValue } from "../repartition/partitionField.ts";
import { requireAgreement } from "../repartition/reconcile.ts";
import { takePartitions } from "../repartition/readPartitions.ts";

/** Takes the stored fields of one node, and returns all of its durable fields. */
export type RoleMigration = (fields: Record<string, unknown>, node: { readonly id: string }) => unknown;

export interface Migration {
  /** The name of its file, without the extension. The data records it, so that no command applies it twice. */
  readonly name: string;
  /** The digest of its text. */
  readonly digest: string;
  readonly roles: ReadonlyMap<string, RoleMigration>;
}

export interface MigrateOptions extends ExchangeOptions {
  readonly deployment: Deployment;
  /** Without a migration, stored values are unchanged, and must have the current types. */
  readonly migration?: Migration | undefined;
}

export interface MigratedNode {
  /** `Role/id` */
  readonly node: string;
  readonly fields: readonly string[];
  /** Stored fields that the node no longer has. */
  readonly removed: readonly string[];
}

export interface MigrateResult extends ExchangeResult {
  readonly nodes: readonly MigratedNode[];
}

type Fields = ReadonlyMap<string, unknown>;

/**
 * Migrates a data directory atomically. The data is unchanged if this function throws.
 *
 * @throws Error when there is no data, or a run uses it.
 * @throws MaintenanceRefusal when the state belongs to another system, or cannot be converted.
 */
export function convertFields(options: MigrateOptions): Promise<MigrateResult> {
  const { deployment, data, migration } = options;
  return exchangeLogs(options, async (exchange) => {
    requireWholeSystem(data);
    const { stored } = exchange;
    const schema = requireSchema(deployment, migration);
    const problems = inspectData(deployment, data, stored);
    const blocking = problems.filter(({ kind }) => kind === "foreign" || kind === "lost");
    const refusal = describeProblems(blocking, deployment, data);
    if (refusal !== undefined) throw new MaintenanceRefusal(refusal);
    requireAgreement(data, stored);
    const changed = problems.filter((problem) => problem.kind === "changed");
    const alreadyApplied = migration !== undefined && hasHadMigration(stored, migration);
    if (migration !== undefined && !alreadyApplied) requireNew(migration, stored);
    if (alreadyApplied && changed[0] !== undefined) {
      throw new MaintenanceRefusal(`This migration was applied before, and ${changed[0].text}. Write a new one.`);
    }
    const names = new Set([...changed.map(({ role }) => role), ...(migration?.roles.keys() ?? [])]);
    const nodes: MigratedNode[] = [];
    if (alreadyApplied || names.size === 0) return { layout: undefined, result: { nodes } };
    for (const role of [...deployment.roles.values()].filter(({ name }) => names.has(name))) {
      for (const node of role.nodes) nodes.push(...(await migrateNode(options, exchange, schema, role, node)));
    }
    return { layout: layoutAfter(options, stored, names), result: { nodes } };
  });
}

/** A formatter changes the text of an applied migration, and a move changes its name. Neither makes it a new one. */
function requireNew({ name, digest }: Migration, { migrations }: Layout): void {
  const similar = migrations.find((recorded) => recorded.name === name || recorded.digest === digest);
  if (similar === undefined) return;
  const help =
    "If the data needs no conversion, leave out --migration. To convert it again, use a file with a new name and text.";
  if (similar.digest === undefined)
    throw new MaintenanceRefusal(`Only some of the processes have recorded the migration ${name}. ${help}`);
  const likeness = similar.name === name ? "another text" : `the same text as ${name}`;
  throw new MaintenanceRefusal(`The data has had the migration ${similar.name}, with ${likeness}. ${help}`);
}

function requireSchema({ schema, roles }: Deployment, migration: Migration | undefined): ProtocolSchema {
  if (schema === undefined) throw new Error("The types of the protocol cannot be read. Run riven check first.");
  const known = [...roles.values()].filter(({ external }) => !external).map(({ name }) => name);
  const unknown = [...(migration?.roles.keys() ?? [])].find((name) => !known.includes(name));
  if (unknown === undefined) return schema;
  throw new Error(
    `The migration has a function for ${unknown}, which is not a role. The roles are: ${known.join(", ")}.`,
  );
}

/** Returns the current layout for the migrated roles, and the stored one for the others. */
function layoutAfter({ deployment, migration }: MigrateOptions, stored: Layout, roles: ReadonlySet<string>): Layout {
  const expected = layoutOf(deployment);
  const isMigrated = ([name]: readonly [string, unknown]): boolean => roles.has(name.split("/")[0] ?? "");
  const merge = <T>(before: Readonly<Record<string, T>>, now: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries([
      ...Object.entries(before).filter((entry) => !isMigrated(entry)),
      ...Object.entries(now).filter(isMigrated),
    ]);
  const applied = migration === undefined ? [] : [{ name: migration.name, digest: migration.digest }];
  return {
    ...stored,
    components: merge(stored.components, expected.components),
    types: merge(stored.types, expected.types),
    migrations: [...stored.migrations, ...applied],
  };
}

/** Returns an empty list for a node that has never run. */
async function migrateNode(
  { deployment, data, migration }: MigrateOptions,
  exchange: LogExchange,
  schema: ProtocolSchema,
  role: DeployedRole,
  node: LogicalAddress,
): Promise<readonly MigratedNode[]> {
  const name = printLogical(node);
  // The conversion needs the state after them, which only the code that has sent them can compute.
  const { length: pending } = listPendingForwards(data, exchange.stored, node);
  if (pending > 0) {
    throw new MaintenanceRefusal(
      `${name} has yet to apply ${String(pending)} of its logged forwards. ` +
        "Start the previous version once and stop it cleanly, so that it applies them.",
    );
  }
  const components = takeComponents(exchange, data, node);
  if (components.size === 0) return [];
  const before = withSubject(name, () => mergeNode([...components.values()]));
  const convert = migration?.roles.get(role.name);
  const after = convert === undefined ? before : await applyMigration(convert, before, node);
  withSubject(name, () => checkFields(schema, role, before, after));

  const expected = layoutOf(deployment).components;
  const routes = Object.entries(deployment.table.roles[role.name]?.components ?? {}).filter(
    ([, { coordinates }]) => coordinates === undefined,
  );
  const orphans = [...components].filter(([component]) => !routes.some(([other]) => other === component));
  for (const [index, [component, route]] of routes.entries()) {
    const address = { role: node.role, id: node.id, component };
    // The journals of a removed component move to the log of the first one, where they remain readable.
    const inherited = index === 0 ? orphans.flatMap(([, { journals }]) => journals) : [];
    const journals = [...(components.get(component)?.journals ?? []), ...inherited];
    if (expected[componentName(address)] === undefined && !components.has(component) && journals.length === 0) continue;
    const fields = new Map([...after].filter(([field]) => route.durable?.includes(field)));
    // A component whose logs were all replaced must still start as it did the first time.
    const wasEmptied = componentName(address) in exchange.stored.components && !components.has(component);
    if (wasEmptied && fields.size === 0 && journals.length === 0) continue;
    withSubject(componentName(address), () => stageComponent(exchange, address, route, { fields, journals }));
  }
  return [{ node: name, fields: [...after.keys()], removed: [...before.keys()].filter((field) => !after.has(field)) }];
}

/** Removes all logs of a node from the exchange, and returns the state of each component that has run. */
function takeComponents(
  exchange: LogExchange,
  data: string,
  node: LogicalAddress,
): ReadonlyMap<string, PartitionState> {
  const { logs, components } = exchange.stored;
  const instances = logs.map(addressOfLog).filter(({ role, id }) => role === node.role && id === node.id);
  const firsts = instances.filter(
    (instance) => instance === instances.find(({ component }) => component === instance.component),
  );
  const coordinators = firsts.map((instance) => components[componentName(instance)]?.coordinator);
  const states = firsts
    .filter(({ component }) => !coordinators.includes(component))
    .flatMap((instance) =>
      withSubject(componentName(instance), () => {
        const partitions = takePartitions(exchange, data, instance);
        const { replicates = [] } = components[componentName(instance)] ?? {};
        return partitions.length === 0 ? [] : [[instance.component, mergeComponent(replicates, partitions)] as const];
      }),
    );
  return new Map(states);
}

function mergeNode(components: readonly PartitionState[]): Fields {
  const united = new Map<string, unknown>();
  for (const [name, value] of components.flatMap(({ fields }) => [...fields])) {
    if (united.has(name) && !isSameValue(united.get(name), value)) {
      throw new MaintenanceRefusal(`Two components hold different values of ${name}.`);
    }
    united.set(name, value);
  }
  return united;
}

/** Returns the function's result as it would be stored: a lattice, for example, becomes its content. */
async function applyMigration(convert: RoleMigration, before: Fields, node: LogicalAddress): Promise<Fields> {
  try {
    const result = await convert(Object.fromEntries(before), { id: node.id });
    if (typeof result !== "object" || result === null || Symbol.iterator in result) {
      throw new TypeError("It must return an object with the durable fields of the node.");
    }
    return replayFields(encodePartitionState({ fields: new Map(Object.entries(result)), journals: [] }));
  } catch (error) {
    throw new MaintenanceRefusal(`${printLogical(node)}: the migration failed. ${String(error)}`);
  }
}

function checkFields({ roles, definitions }: ProtocolSchema, role: DeployedRole, before: Fields, after: Fields): void {
  const durable = new Set(role.components.flatMap((component) => component.durable));
  for (const [field, value] of after) {
    if (!durable.has(field)) {
      throw new MaintenanceRefusal(`${role.name} has no durable field ${field}. A migration must rename or omit it.`);
    }
    const type = roles[role.name]?.durable[field];
    const mismatch = type && findMismatch(type, value, definitions);
    if (mismatch !== undefined) throw new MaintenanceRefusal(`${printMismatch(field, mismatch)}.`);
  }
  const omitted = [...before.keys()].find((field) => durable.has(field) && !after.has(field));
  if (omitted !== undefined) {
    throw new MaintenanceRefusal(
      `The migration omits ${omitted}, which is still durable. Return every field: { ...stored, changed }.`,
    );
  }
}
