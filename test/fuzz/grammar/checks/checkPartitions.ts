/** Runs each partitioning that the planner accepts against the whole role. */
import type { Partitioning } from "../../../../plugin/model/component.ts";
import type { Protocol, Role } from "../../../../plugin/model/protocol.ts";
import { requestedColumn, type RequestedComponent } from "../../../../plugin/model/requestedPlan.ts";
import { applyPlans } from "../../../../plugin/planner/applyPlans.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { evaluateTerm, termOf, UNKNOWN } from "../evaluateTerm.ts";
import { Instance, printStep, type Engine, type Observed, type Step } from "../instance.ts";
import { printMessage, type FuzzedProgram, type Message } from "../printProgram.ts";
import type { Count, Fault } from "../report.ts";

export function checkPartitions(
  protocol: Protocol,
  program: FuzzedProgram,
  engine: Engine,
  run: readonly Observed[],
  count: Count,
): Fault | undefined {
  const role = protocol.roles.find(({ external }) => !external) as Role;
  const hasState = role.fields.some(({ is }) => is.kind === "state");
  for (const partitioning of acceptedPartitionings(protocol, role)) {
    const kind =
      partitioning.replication !== undefined ? "with replication" : hasState ? "with state" : "without state";
    count(`partitionings ${kind}`);
    if (role.handlers.some(({ body }) => body?.sinks !== undefined)) count("partitionings with sinks");
    const details = compare(partitioning, program, engine, run);
    if (details !== undefined)
      return { kind: "wrong partitioning", details: `${JSON.stringify(partitioning)}\n${details}` };
  }
  return undefined;
}

/** Asks for the planner's own choice, and for each column that productions use as a key. */
function acceptedPartitionings(protocol: Protocol, role: Role): readonly Partitioning[] {
  const span = role.nameSpan;
  const columns = role.handlers[0]?.payload?.columns.map(({ path }) => path.join(".")) ?? [];
  const keys = ["k", "j"].filter((column) => columns.includes(column));
  const requests: RequestedComponent["by"][] = [
    undefined,
    ...keys.map((key) => ({ kind: "everywhere" as const, key: [requestedColumn(key)], span })),
  ];
  const accepted = requests.flatMap((by) => {
    // `compare` has no coordinator that could run a loan. The fuzzer of protocols covers borrowing.
    const into = { partitions: 2, span };
    const main: RequestedComponent = { name: "main", nameSpan: span, moves: undefined, by, into };
    const { rewrite } = applyPlans(protocol, [{ role: role.name, span, components: [main] }]);
    return rewrite.roles.flatMap(({ components }) => components.flatMap(({ partitioning }) => partitioning ?? []));
  });
  return [...new Map(accepted.map((one) => [JSON.stringify(one), one])).values()];
}

/** Gives each key a partition of its own, which separates everything that any hash could separate. */
function compare(
  { keys, replication }: Partitioning,
  program: FuzzedProgram,
  engine: Engine,
  run: readonly Observed[],
): string | undefined {
  const sender = new Instance(engine, program);
  const keyOf = (message: Message): readonly unknown[] =>
    (keys[message.handler] ?? []).map((segment) =>
      evaluateTerm(termOf(segment), { instance: sender, message, isSteady: () => false }),
    );
  const routes = run.map(({ message }) => keyOf(message));
  const partitions = new Map(routes.map((key) => [printGraph(key), new Instance(engine, program)]));
  for (const [i, expected] of run.entries()) {
    const { message } = expected;
    const key = routes[i] ?? [];
    // The sender's exception loses the message, which is right only if the handler would have thrown too.
    if (key.includes(UNKNOWN) && expected.thrown === undefined)
      return `${printMessage(message)}: the key function throws`;
    const replicated = replication?.handlers[message.handler];
    const receivers = [...partitions].filter(([name]) => replicated !== undefined || name === printGraph(key));
    // Merging the sends of a replicated handler is the runtime's work, so only those that happen once are compared.
    const outcome = ({ sends, thrown }: Step): string =>
      printStep({
        thrown: thrown === undefined ? undefined : "an exception",
        sends: sends.filter(
          (sent) => (replicated?.sends[`Client${program.name}.${sent.message}`]?.kind ?? "once") === "once",
        ),
      });
    for (const [name, partition] of receivers) {
      const actual = outcome(partition.deliver(message));
      if (actual !== outcome(expected))
        return `${printMessage(message)} at ${name}: ${actual}\ninstead of: ${outcome(expected)}`;
    }
  }
  return undefined;
}
