/**
 * The layout under which durable state was written. Stored entries can be found again only with the same partition
 * counts and keys, so the data directory records them in a file that is written before the first log record.
 */
import { hash } from "node:crypto";
import { memberOf } from "../../../wire/routing/fieldPaths.ts";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ComponentRoute } from "../../../wire/routing/routingTable.ts";
import type { Definitions, RoleSchema, Schema } from "../../../../decorators/schema.ts";
import type { DeployedRole, Deployment, DeployedComponent } from "../../../system/deployment.ts";
import { loggedReceivers } from "../../../system/coordinationLayout.ts";
import { digestKeyConstants, sampleOwners } from "../../../system/placement.ts";
import type { InstanceAddress } from "../../../wire/address.ts";
import { digest } from "../../../wire/routing/tableVersion.ts";
import { parseJson, replaceFile, type FileOperations } from "./fileOperations.ts";
import { checkLogPaths, findLogs } from "./instanceDirectory.ts";
import { roleSchemaOf } from "../../../schema/roleSchema.ts";

/** The id of a log, and the position in its last segment that the log is known to have reached. */
export interface LogMark {
  readonly id: string;
  readonly first: number;
  readonly bytes: number;
}

export const LAYOUT_FILE = "layout.json";
const FORMAT = 4;

export interface Layout {
  /** The version of the directory's format. */
  readonly riven: number;
  /** Absent for a generated system, whose name is only that of its folder. */
  readonly system?: string | undefined;
  /** The components that store state, by `Role/id#component`. */
  readonly components: Readonly<Record<string, ComponentLayout>>;
  /** The logs that must exist, as paths relative to the directory. */
  readonly logs: readonly string[];
  /** The mark of the expected log, by path. A backup uses `any` for the logs that it does not hold. */
  readonly marks: Readonly<Record<string, LogMark | "any">>;
  /** True when processes may have created or opened logs since the marks were recorded. */
  readonly starting: boolean;
  /** By role: the types that its durable fields were last written under. Absent while no run has had a schema. */
  readonly types: Readonly<
    Record<string, { readonly fields: RoleSchema["durable"]; readonly definitions: Definitions }>
  >;
  /** In the directory of a process, ties this file to `process.json`. It changes with every incarnation. */
  readonly stamp?: string | undefined;
  /** The migrations that the data has had, or that the version which first wrote it did not need. */
  readonly migrations: readonly RecordedMigration[];
}

export interface RecordedMigration {
  /** The name of its file, without the extension. */
  readonly name: string;
  /** The digest of its text. Absent if only some of the gathered directories had recorded this migration. */
  readonly digest?: string | undefined;
}

export interface ComponentLayout {
  readonly partitions: number;
  /** The source text of the component's routing keys. */
  readonly keys: readonly string[];
  /** The digest of the code that decides the owners of entries. */
  readonly keyCode?: string | undefined;
  /** The digests of the code that each of the keys reaches, if any does. */
  readonly codeByKey?: Readonly<Record<string, string>> | undefined;
  /** The result of `digestKeyConstants`. */
  readonly keyConstants?: Readonly<Record<string, string>> | undefined;
  /** The result of `sampleOwners`. */
  readonly owners?: Readonly<Record<string, string>> | undefined;
  /** The fields of which every partition has a replica. */
  readonly replicates: readonly string[];
  /** The component that orders replicated inputs and logs its decisions, if there is one. */
  readonly coordinator?: string | undefined;
  /** The state that only a loan sees whole. */
  readonly lending?: Pick<ComponentRoute, "lent" | "merges"> | undefined;
  /** The component whose log holds the forwards to this one, and their types. */
  readonly logged?: ComponentRoute["logged"] | undefined;
}

/** Returns `Role/id#component`. */
export function componentName({ role, id, component }: Omit<InstanceAddress, "partition">): string {
  return `${role}/${id}#${component}`;
}

/** Lists the instances of the component `Role/id#component`. */
export function listPartitions(name: string, { partitions }: ComponentLayout): readonly InstanceAddress[] {
  const [slash, hash] = [name.indexOf("/"), name.lastIndexOf("#")];
  const address = { role: name.slice(0, slash), id: name.slice(slash + 1, hash), component: name.slice(hash + 1) };
  return Array.from({ length: partitions }, (_, partition) => ({ ...address, partition }));
}

/** Lists each instance that receives logged forwards, with their sender. */
export function listLoggedStreams({ components }: Layout): readonly Record<"sender" | "receiver", InstanceAddress>[] {
  return Object.entries(components).flatMap(([name, layout]) => {
    const { by: component } = layout.logged ?? {};
    if (component === undefined) return [];
    return listPartitions(name, layout).map((receiver) => ({
      sender: { ...receiver, component, partition: 0 },
      receiver,
    }));
  });
}

/**
 * Computes the layout that a deployment expects.
 *
 * @param stored Supplies the logs, the migrations, and the types if the deployment has no schema.
 * @throws Error when two instances would share a directory.
 */
export function layoutOf(deployment: Deployment, stored?: Layout): Layout {
  checkLogPaths(deployment.instances.filter(({ role }) => deployment.roles.get(role)?.external === false));
  const components = [...deployment.roles.values()].flatMap((role) =>
    role.external
      ? []
      : role.components
          .filter((component) => storesState(role, component))
          .flatMap((component) => {
            const layout = componentLayout(deployment, role, component);
            return role.nodes.map(
              ({ id }) => [componentName({ role: role.name, id, component: component.name }), layout] as const,
            );
          }),
  );
  const { roles = {}, definitions = {} } = deployment.schema ?? {};
  const types = Object.entries(roles).map(([role, { durable }]) => [role, { fields: durable, definitions }] as const);
  return {
    riven: FORMAT,
    system: deployment.system.generated === undefined ? deployment.system.name : stored?.system,
    components: Object.fromEntries(components),
    logs: stored?.logs ?? [],
    marks: stored?.marks ?? {},
    starting: stored?.starting ?? true,
    types: { ...stored?.types, ...Object.fromEntries(types) },
    stamp: stored?.stamp,
    migrations: stored?.migrations ?? [],
  };
}

export function hasHadMigration({ migrations }: Layout, { name, digest }: RecordedMigration): boolean {
  return migrations.some((recorded) => recorded.name === name && recorded.digest === digest);
}

/**
 * Tests whether a component has durable fields, is an end of logged forwards, or must remember that it has started
 * because its node has durable fields. The state of a durable component's coordinator counts as that component's.
 */
function storesState({ components, timers }: DeployedRole, component: DeployedComponent): boolean {
  const { name, durable, coordinates, route } = component;
  if (durable.length > 0 || route.logged !== undefined) return true;
  if (loggedReceivers({ components }, name).length > 0) return true;
  if (coordinates !== undefined && components[coordinates]?.durable.length !== 0) return false;
  if (components.every((other) => other.durable.length === 0)) return false;
  return [...timers.values()].some(
    ({ component: owner, trigger: { kind } }) => owner === name && (kind === "start" || kind === "recover"),
  );
}

function componentLayout(
  { table, constants, schema }: Deployment,
  role: DeployedRole,
  { name, partitions, route }: DeployedComponent,
): ComponentLayout {
  const routes = table.roles[role.name];
  const keys = Object.values(routes?.handlers ?? {}).flatMap(({ component, by }) =>
    component === name && by !== undefined ? [by] : [],
  );
  const { replicates = [], coordinator, keyCode, owners } = routes?.components[name] ?? {};
  const codes = Object.entries(route.messageKeyCode ?? {});
  const codeOf = (key: string): string =>
    [...new Set(codes.flatMap(([handler, code]) => (routes?.handlers[handler]?.by === key ? code : [])))].sort().join();
  const { lent = [], merges = {} } = route;
  const shares = Object.entries(merges).sort(([a], [b]) => (a < b ? -1 : 1));
  const lending = { lent: lent.toSorted(), merges: Object.fromEntries(shares) };
  return {
    partitions,
    ...(lent.length + shares.length > 0 && { lending }),
    keys: [...new Set(keys)].sort(),
    ...(keyCode !== undefined && { keyCode }),
    ...(codes.length > 0 && { codeByKey: Object.fromEntries(keys.toSorted().map((key) => [key, codeOf(key)])) }),
    ...(route.keyConstants !== undefined && { keyConstants: digestKeyConstants(route, constants) }),
    ...(owners !== undefined && { owners: sampleOwners({ owners }) }),
    replicates: [...replicates].sort(),
    ...(coordinator !== undefined && { coordinator }),
    ...(route.logged !== undefined && { logged: withSchemas(route.logged, role.name, name, table, schema) }),
  };
}

/**
 * Adds the structure of the forwarded values to their digest, which has only the names of their types. The values of a
 * forward that is no stage's come from the messages and from the state, so the types of all of those count.
 */
function withSchemas(
  { by, types }: NonNullable<ComponentRoute["logged"]>,
  role: string,
  component: string,
  table: Deployment["table"],
  schema: Deployment["schema"],
): ComponentRoute["logged"] {
  const { stages, handlers, durable } = roleSchemaOf(schema, role) ?? {};
  const sources = Object.values(table.roles[role]?.handlers ?? {})
    .filter((route) => route.component === component && route.logged === true)
    .map(({ stage }) => (stage === undefined ? [handlers, durable] : stages?.[stage]));
  const texts = new Set(sources.map((source) => JSON.stringify(source ?? null)));
  for (const text of texts) {
    JSON.parse(text, (_, part: Schema | null) => {
      if (part?.kind === "reference") texts.add(JSON.stringify({ [part.name]: schema?.definitions[part.name] }));
      return part;
    });
  }
  return { by, types: `${types} ${hash("sha256", [...texts].sort().join()).slice(0, 16)}` };
}

/**
 * Reads the layout of a data directory, or returns undefined if the directory has no data.
 *
 * @throws Error when the file is missing beside logs, is damaged, or has an unknown format.
 */
export function readLayout(directory: string): Layout | undefined {
  const file = join(directory, LAYOUT_FILE);
  const found = findLogs(directory);
  const unusable = (state: string): Error =>
    new Error(
      `${file} is ${state}, and the logs cannot be interpreted without it. Nothing was changed. ` +
        "No command rebuilds the file. Put back a copy made since the last start, restore the whole directory from a " +
        "backup, or start without the state in an empty directory.",
    );
  if (!existsSync(file)) {
    if (found.length === 0) return undefined;
    throw unusable("missing");
  }
  const stored = parseJson(readFileSync(file, "utf8")) as (Layout & { readonly digest?: string }) | null | undefined;
  if (typeof stored?.riven !== "number") throw unusable("damaged");
  if (stored.riven !== FORMAT) {
    throw new Error(
      `The data in ${directory} has format ${String(stored.riven)}, but this version of Riven reads only format ${String(FORMAT)}. ` +
        "Use the version that wrote it, or start without the state in an empty directory.",
    );
  }
  const { digest: recorded, ...layout } = stored;
  if (recorded !== digest(layout)) throw unusable("damaged");
  // A run that was killed while it started may have left logs that it had not recorded yet.
  return { ...layout, logs: [...new Set([...layout.logs, ...found])].sort() };
}

/** Replaces the layout file atomically and durably. */
export function writeLayout(files: FileOperations, directory: string, layout: Layout): void {
  replaceFile(files, directory, LAYOUT_FILE, `${JSON.stringify({ ...layout, digest: digest(layout) }, null, 2)}\n`);
}

/** Finds the components that have durable state in only one of two layouts. */
export function compareMembers(stored: Layout, expected: Layout, { roles }: Deployment): readonly DataProblem[] {
  if (stored.system !== undefined && expected.system !== undefined && stored.system !== expected.system) {
    return [{ kind: "foreign", text: `it belongs to the system ${stored.system}, and this is ${expected.system}` }];
  }
  const only = (layout: Layout, other: Layout, describe: (name: string) => string): readonly DataProblem[] =>
    Object.keys(layout.components)
      .filter((name) => other.components[name] === undefined)
      .map((name) => {
        const role = name.slice(0, name.indexOf("/"));
        const id = name.slice(role.length + 1, name.lastIndexOf("#"));
        if (roles.get(role)?.instances.has(id) === true) return { kind: "changed", role, text: describe(name) };
        const absent = roles.has(role) ? `${role} has no node ${id}` : `there is no role class ${role}`;
        return { kind: "foreign", text: `it has state of ${name}, and ${absent} now` };
      });
  return [
    ...only(
      stored,
      expected,
      (name) => `it has state of ${name}, and there is no such component with durable state now`,
    ),
    ...only(expected, stored, (name) => `${name} has durable state now, and had none when the data was written`),
  ];
}

/** Describes how the partitioning of a component has changed, if it has. */
export function compareComponents(name: string, before: ComponentLayout, now: ComponentLayout): string | undefined {
  if (before.partitions !== now.partitions) {
    return `${name} stored its state in ${count(before.partitions)}, and now has ${count(now.partitions)}`;
  }
  // Adding a coordinator also counts, because a new one would run the start handlers again.
  if (before.coordinator !== now.coordinator) {
    return `${name} had ${coordinated(before)}, and now has ${coordinated(now)}`;
  }
  if (before.logged?.by !== now.logged?.by)
    return `the forwards to ${name} are now logged by ${now.logged?.by ?? "no component"}`;
  if (JSON.stringify(before.lending) !== JSON.stringify(now.lending)) return `${name} now lends or shares other fields`;
  if (now.partitions === 1) return undefined; // one partition holds every key
  if (before.keys.join() !== now.keys.join() && !onlyAddsOrRemovesKeys(before, now)) {
    return `${name} was partitioned by ${list(before.keys)}, and is now partitioned by ${list(now.keys)}`;
  }
  if (before.replicates.join() !== now.replicates.join()) {
    return `${name} replicated ${list(before.replicates)}, and now replicates ${list(now.replicates)}`;
  }
  // A part of an object that has lost its last writer is a constant, of which each partition needs all entries.
  const kept = Object.keys(now.owners ?? {});
  const members = [...kept, ...now.replicates].map(memberOf);
  const retired = Object.keys(before.owners ?? {}).filter(
    (path) =>
      members.includes(memberOf(path)) &&
      !kept.some((other) => `${path}.`.startsWith(`${other}.`) || other.startsWith(`${path}.`)),
  );
  if (retired.length > 0) return `${name} partitioned ${list(retired)}, and no longer does`;
  return undefined;
}

/**
 * An added handler may reach the same entries by a key of its own, such as `m.name` beside `m.key`, and a rollback
 * removes that key. Every field must keep an owner, against which a start checks each stored entry.
 */
function onlyAddsOrRemovesKeys(before: ComponentLayout, now: ComponentLayout): boolean {
  const shared = before.keys.filter((key) => now.keys.includes(key));
  const keepsOwners = Object.keys(before.owners ?? {}).every((field) => Object.hasOwn(now.owners ?? {}, field));
  return keepsOwners && shared.length > 0 && shared.length === Math.min(before.keys.length, now.keys.length);
}

/** Describes a change to the code behind a component's keys, if there is one. */
export function compareKeyCode(name: string, before: ComponentLayout, now: ComponentLayout): string | undefined {
  if (now.partitions === 1) return undefined;
  const hasMoved = (["owners", "keyConstants"] as const).some((digests) =>
    Object.entries(now[digests] ?? {}).some(([name, current]) => (before[digests]?.[name] ?? current) !== current),
  );
  const hasOtherCode = before.keys.some(
    (key) => now.keys.includes(key) && (before.codeByKey?.[key] ?? "") !== (now.codeByKey?.[key] ?? ""),
  );
  if (before.keyCode === now.keyCode && !hasOtherCode && !hasMoved) return undefined;
  return `the key function of ${name}, or something that it calls or reads, has changed`;
}

function coordinated({ coordinator }: ComponentLayout): string {
  return coordinator === undefined ? "no coordinator" : `the coordinator ${coordinator}`;
}

function list(names: readonly string[]): string {
  return names.length === 0 ? "nothing" : names.join(" and ");
}

export function count(partitions: number): string {
  return partitions === 1 ? "one partition" : `${String(partitions)} partitions`;
}

export type DataProblem =
  /** The data belongs to another system, or to a node that no longer exists. No command resolves this. */
  | { readonly kind: "foreign"; readonly text: string }
  /** A log is missing, damaged or not the recorded one. `riven migrate --accept-data-loss` discards it. */
  | { readonly kind: "lost"; readonly text: string; readonly instance: InstanceAddress }
  /**
   * A partition has yet to apply a decision or a forward that this deployment cannot deliver. A run of the old version
   * resolves this.
   */
  | { readonly kind: "pending"; readonly text: string }
  /** The durable fields of a role have changed. `riven migrate` converts them. */
  | { readonly kind: "changed"; readonly text: string; readonly role: string }
  /** The data has not had the migration that this version holds. `riven migrate --convert` applies it. */
  | { readonly kind: "unmigrated"; readonly text: string }
  /** State is not on the partitions that own it. `riven migrate` moves it. */
  | { readonly kind: "misplaced"; readonly text: string; readonly component: string };
