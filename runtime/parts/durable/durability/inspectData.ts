/** Reads a data directory without changing it, and finds every reason why a deployment must not start on it. */
import { encodedOf } from "../../../wire/codec/block.ts";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { APPLIED, FORWARDS, forwardsAfter, type StoredStreams, streamName } from "../../../state/loggedForwards.ts";
import type { WrittenInput } from "../../../state/runtimeState.ts";
import type { DeployedRole, Deployment } from "../../../system/deployment.ts";
import { thawsPayloads } from "../../../host/instanceRoutes.ts";
import { ContainerNumbers } from "./containerNumbers.ts";
import { DurableReplay, replayFields } from "./durableReplay.ts";
import { inspectedLogs, inspectedReplays } from "./inspectedLogs.ts";
import { ANY_CLASS } from "./storedClasses.ts";
import { printInstance, type InstanceAddress, type LogicalAddress } from "../../../wire/address.ts";
import { listMisplacedEntries } from "../../../system/ownership.ts";
import { findMismatch } from "../../../schema/findMismatch.ts";
import { isWidening, type ClosedSchema } from "./isWidening.ts";
import { printMismatch } from "../../../schema/printMismatch.ts";
import { StoredLog } from "../storage/storedLog.ts";
import { addressOfLog, logPath } from "../storage/instanceDirectory.ts";
import {
  compareComponents,
  compareKeyCode,
  compareMembers,
  componentName,
  type DataProblem,
  hasHadMigration,
  type Layout,
  layoutOf,
  listLoggedStreams,
  readLayout,
} from "../storage/layout.ts";
import { identifyLog } from "../storage/logMark.ts";
import { catchDamage, DamagedLogError } from "../storage/readLog.ts";
import { PROCESS_FILE } from "../storage/processFile.ts";

/** The order in which problems must be resolved. */
const URGENCY: readonly DataProblem["kind"][] = ["foreign", "lost", "pending", "unmigrated", "changed", "misplaced"];

/** The result of reading one log, as plain data that can cross threads. */
export interface LogReport {
  readonly problems: readonly DataProblem[];
  /** The last round that a partition has applied. */
  readonly round: number;
  /** The decisions that a coordinator retains, by round. */
  readonly decisions: Readonly<Record<string, WrittenInput>>;
  /** The logged forwards that a sender retains, and the last that a receiver has applied. */
  readonly forwards?: StoredStreams | undefined;
  readonly applied?: number | undefined;
}

/** By the path of the log. */
export type LogReports = ReadonlyMap<string, LogReport>;

/**
 * Returns the problems, the most urgent first.
 *
 * @param known The reports for the logs that their hosts have read already.
 */
export function inspectData(
  deployment: Deployment,
  directory: string,
  stored: Layout,
  known: LogReports = new Map(),
): readonly DataProblem[] {
  const expected = layoutOf(deployment);
  const members = compareMembers(stored, expected, deployment);
  if (members.some(({ kind }) => kind === "foreign")) return members.filter(({ kind }) => kind === "foreign");
  const problems = [...members, ...compareTypes(stored, expected), ...inspectMigration(deployment, stored)];
  const compareEach = (compare: typeof compareComponents): readonly DataProblem[] =>
    Object.entries(stored.components).flatMap(([component, before]) => {
      const now = expected.components[component];
      const text = now === undefined ? undefined : compare(component, before, now);
      return text === undefined ? [] : [{ kind: "misplaced", text, component }];
    });
  problems.push(...compareEach(compareComponents));
  const reports = new Map(
    stored.logs.map((path) => [path, known.get(path) ?? inspectLog({ deployment, directory, stored, expected }, path)]),
  );
  for (const found of reports.values()) problems.push(...found.problems);
  problems.push(...compareEach(compareKeyCode)); // after the misplaced entries, which say more
  problems.push(...inspectDecisions(deployment, stored, reports));
  problems.push(...inspectForwards(deployment, stored, expected, reports));
  return problems.toSorted((a, b) => URGENCY.indexOf(a.kind) - URGENCY.indexOf(b.kind));
}

/**
 * Reads the logs of the instances that this thread is about to host, and leaves their state in {@link inspectedLogs}.
 * Another thread would need the memory for a second copy of that state.
 */
export function inspectOwnLogs(
  deployment: Deployment,
  directory: string,
  instances: readonly InstanceAddress[],
): LogReports {
  const stored = readLayout(directory);
  if (stored === undefined) return new Map();
  const inspection = { deployment, directory, stored, expected: layoutOf(deployment) };
  const own = instances.filter((instance) => stored.logs.includes(logPath(instance)));
  return new Map(
    own.map((instance) => {
      const path = logPath(instance);
      return [path, inspectLog(inspection, path, deployment.roles.get(instance.role))];
    }),
  );
}

interface Inspection {
  readonly deployment: Deployment;
  readonly directory: string;
  readonly stored: Layout;
  readonly expected: Layout;
}

/** @param hosted The role of the log's instance, if that instance takes the state over. */
function inspectLog(inspection: Inspection, path: string, hosted?: DeployedRole): LogReport {
  const { deployment, directory, stored, expected } = inspection;
  const instance = addressOfLog(path);
  const records = readRecords(directory, stored, path);
  if (records instanceof DamagedLogError)
    return { problems: [{ kind: "lost", text: records.message, instance }], round: 0, decisions: {} };
  const fields =
    hosted === undefined ? replayFields(records.transient()) : replayAndKeep(records, join(directory, path), hosted);
  const problems = [...fields].flatMap(
    ([field, value]) =>
      inspectType(deployment, stored, expected, instance, field, value) ??
      inspectOwners(deployment, instance, field, value) ??
      [],
  );
  const decisions = (fields.get("#decisions") ?? {}) as LogReport["decisions"];
  const [forwards, applied] = [
    fields.get(FORWARDS) as LogReport["forwards"],
    fields.get(APPLIED) as LogReport["applied"],
  ];
  return { problems, round: Number(fields.get("#round") ?? 0), decisions, forwards, applied };
}

/** A migration from euros to cents changes no type, so nothing else would keep the new code off the old values. */
function inspectMigration({ system: { migration } }: Deployment, stored: Layout): readonly DataProblem[] {
  if (migration === undefined || stored.logs.length === 0 || hasHadMigration(stored, migration)) return [];
  return [{ kind: "unmigrated", text: `it has not had the migration ${migration.name} that this bundle holds` }];
}

function replayAndKeep(log: StoredLog, directory: string, role: DeployedRole): ReadonlyMap<string, unknown> {
  const replay = new DurableReplay(log.transient(), ANY_CLASS, thawsPayloads(role), new ContainerNumbers());
  inspectedLogs.set(directory, log);
  inspectedReplays.set(log, replay);
  return replay.fields;
}

/** Returns the records that recovery would read, or the reason why it could not. */
export function readRecords(directory: string, stored: Layout, path: string): StoredLog | DamagedLogError {
  const manifest = identifyLog(directory, stored, path);
  return manifest instanceof DamagedLogError ? manifest : catchDamage(() => new StoredLog(join(directory, path)));
}

/**
 * Finds the stored decisions that some partition has not applied, and that the coordinator could not send again
 * unchanged. Skipping one, or sending it in another node's name, would make the replicated fields diverge.
 */
function inspectDecisions(deployment: Deployment, stored: Layout, reports: LogReports): readonly DataProblem[] {
  return stored.logs.map(addressOfLog).flatMap((instance) => {
    const { coordinator } = stored.components[componentName(instance)] ?? {};
    if (coordinator === undefined) return [];
    const applied = reports.get(logPath(instance))?.round ?? 0;
    const decisions = reports.get(logPath({ ...instance, component: coordinator, partition: 0 }))?.decisions ?? {};
    return Object.entries(decisions).flatMap(([round, input]): readonly DataProblem[] => {
      const reason = Number(round) > applied ? findDeliveryProblem(deployment, instance, input) : undefined;
      if (reason === undefined) return [];
      return [{ kind: "pending", text: `${printInstance(instance)} has yet to apply round ${round}, but ${reason}` }];
    });
  });
}

/**
 * Finds the logged forwards that a receiver may lack, and that this deployment could misread. The directory of the
 * sender's process does not show what the receiver has applied, but a clean stop leaves no forward there.
 */
function inspectForwards(
  deployment: Deployment,
  stored: Layout,
  expected: Layout,
  reports: LogReports,
): readonly DataProblem[] {
  return listLoggedStreams(stored).flatMap(({ sender, receiver }): readonly DataProblem[] => {
    const stream = reports.get(logPath(sender))?.forwards?.get(streamName(receiver));
    const pending = stream === undefined ? [] : forwardsAfter(stream, reports.get(logPath(receiver))?.applied ?? 0);
    if (pending.length === 0) return [];
    const [before, now] = [stored, expected].map(({ components }) => components[componentName(receiver)]?.logged);
    const reason = isDeepStrictEqual(before, now)
      ? pending.map(({ from }) => findAbsentSender(deployment, from)).find((found) => found !== undefined)
      : "this version forwards other values";
    if (reason === undefined) return [];
    return [
      { kind: "pending", text: `${printInstance(receiver)} may have yet to apply a logged forward, but ${reason}` },
    ];
  });
}

function findAbsentSender({ roles }: Deployment, { role, id }: LogicalAddress): string | undefined {
  const sender = roles.get(role);
  const exists = sender !== undefined && (sender.isOpen || sender.instances.has(id));
  return exists ? undefined : `its sender ${role}/${id} is not part of this run`;
}

function findDeliveryProblem(
  deployment: Deployment,
  instance: InstanceAddress,
  [name, senderRole, senderId, payload, clock]: WrittenInput,
): string | undefined {
  const { roles } = deployment;
  const role = roles.get(instance.role);
  const handler = role?.handlers.get(name);
  if (role?.components[handler?.replicated?.component ?? -1]?.name !== instance.component) {
    return `${instance.role}.${name} is no longer a replicated handler of ${instance.component}`;
  }
  if (handler?.replicated?.readsClock === true && clock === undefined)
    return `${instance.role}.${name} now reads the clock`;
  const absence = findAbsentSender(deployment, { role: senderRole, id: senderId });
  if (absence !== undefined) return absence;
  const isExternal = roles.get(senderRole)?.external === true;
  const problem = isExternal ? handler?.input?.read(senderRole, encodedOf(payload)).problem : undefined;
  return problem && `${instance.role}.${name} no longer accepts its message (${problem})`;
}

function typeOf({ types }: Layout, role: string, field: string): ClosedSchema | undefined {
  const { fields = {}, definitions = {} } = types[role] ?? {};
  const schema = Object.hasOwn(fields, field) ? fields[field] : undefined;
  return schema === undefined ? undefined : { schema, definitions };
}

function compareTypes(stored: Layout, expected: Layout): readonly DataProblem[] {
  return Object.entries(stored.types).flatMap(([role, { fields }]) =>
    Object.keys(fields).flatMap((field): readonly DataProblem[] => {
      const [before, now] = [typeOf(stored, role, field), typeOf(expected, role, field)];
      if (before === undefined || now === undefined || isWidening(before, now)) return [];
      return [{ kind: "changed", role, text: `the type of the durable field ${role}.${field} has changed` }];
    }),
  );
}

/**
 * Checks a stored value against a type that it was not written under. A widened type still needs this: an object may
 * have properties that its old type did not name.
 */
function inspectType(
  { table }: Deployment,
  stored: Layout,
  expected: Layout,
  { role, component }: InstanceAddress,
  field: string,
  value: unknown,
): DataProblem | undefined {
  if (field.startsWith("#")) return undefined; // the runtime's own state
  if (table.roles[role]?.components[component]?.durable?.includes(field) !== true) {
    const text = `it holds ${role}.${field}, and the component ${component} has no durable field of that name now`;
    return { kind: "changed", role, text };
  }
  const [before, now] = [typeOf(stored, role, field), typeOf(expected, role, field)];
  if (now === undefined) return undefined;
  // An equivalent type needs no check, and `compareTypes` has reported a type that is not a widening.
  if (before !== undefined && (isWidening(now, before) || !isWidening(before, now))) return undefined;
  const mismatch = findMismatch(now.schema, value, now.definitions);
  if (mismatch === undefined) return undefined;
  const text = `a stored value of ${role}.${field} does not have its current type (${printMismatch(field, mismatch)})`;
  return { kind: "changed", role, text };
}

/** Checks the key functions by their results, which also covers what no digest can, such as the environment. */
function inspectOwners(
  { table }: Deployment,
  instance: InstanceAddress,
  field: string,
  value: unknown,
): DataProblem | undefined {
  const [misplaced] = listMisplacedEntries(table, instance, field, value);
  if (misplaced === undefined) return undefined;
  const text =
    `${printInstance(instance)} holds the entry ${misplaced.keys.map(String).join(", ")} of ${field}, which now belongs to ` +
    `partition ${misplaced.partitions.join(" or ")}: a key function, or something that it uses, has changed`;
  return { kind: "misplaced", text, component: componentName(instance) };
}

/** Describes the most urgent problem, and names the command that resolves it. */
export function describeProblems(
  problems: readonly DataProblem[],
  deployment: Deployment,
  directory: string,
): string | undefined {
  const [first] = problems;
  if (first === undefined) return undefined;
  // One migration must cover every changed field, so all are named.
  const texts = first.kind === "changed" ? problems.filter(({ kind }) => kind === "changed") : [first];
  const reasons = [...new Set(texts.map(({ text }) => text))].join("; ");
  const refusal = `The data in ${directory} does not fit this run: ${reasons}. Nothing was changed.`;
  const misfit = `${refusal} Run the version that wrote it, or`;
  const command = migrateCommand(deployment, directory);
  switch (first.kind) {
    case "foreign":
      return (
        `${refusal} No command renames or removes a system, a role or a node. ` +
        "Restore the name or the node in the source or the cluster file, or start without the state in an empty directory."
      );
    case "lost":
      return describeLostLogs(
        problems.filter((problem) => problem.kind === "lost"),
        deployment,
        directory,
      );
    case "pending":
      return `${refusal} Start the system once with the previous code and number of clients, and stop it cleanly.`;
    case "unmigrated":
      return `${misfit} convert the state: run this bundle's migrate or restore with --convert.`;
    case "changed":
      if (isOfCluster(directory))
        return `${misfit} convert the state: write a bundle with riven deploy --migration <file>, and run its migrate or restore with --convert.`;
      return `${misfit} convert the state: ${command} --migration <file>`;
    case "misplaced":
      return `${misfit} move the state: ${command}`;
  }
}

export function describeLostLogs(
  lost: readonly { readonly instance: InstanceAddress; readonly text: string }[],
  deployment: Deployment,
  directory: string,
): string {
  return [
    ...lost.map(({ instance, text }) => `The log of ${printInstance(instance)} cannot be read: ${text}`),
    "Nothing was changed. Restore these files, restore the whole directory from a backup, or discard these logs: " +
      `${migrateCommand(deployment, directory)} --accept-data-loss`,
  ].join("\n");
}

function isOfCluster(directory: string): boolean {
  return existsSync(join(directory, PROCESS_FILE));
}

/** Returns the command line that makes a directory fit this deployment. A cluster's file describes the deployment. */
function migrateCommand(deployment: Deployment, directory: string): string {
  if (isOfCluster(directory)) return "riven migrate";
  const form = deployment.rewritten ? partitionsOption(deployment) : " --base";
  return `riven migrate <folder of the protocol> --data ${quotePath(directory)}${form}`;
}

function partitionsOption({ table }: Deployment): string {
  const counts = new Set(
    Object.values(table.roles).flatMap(({ components }) =>
      Object.values(components).flatMap(({ partitioned, partitions }) => (partitioned ? [partitions] : [])),
    ),
  );
  // Counts that differ come from the routing table, which the commands use by default.
  const [only, ...others] = counts;
  return only === undefined || others.length > 0 ? "" : ` --partitions ${String(only)}`;
}

/** The command prompt of Windows knows no single quotes. */
function quotePath(path: string): string {
  if (process.platform !== "win32") return quote(path);
  return /^[\w\\.:~-]+$/.test(path) ? path : `"${path}"`;
}

/** Quotes a word for a POSIX shell, if necessary. */
export function quote(word: string): string {
  return /^[\w/.#@:+-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
