/** Invariants over all nodes of Multi-Paxos, including violations that clients cannot observe. */
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import type { LogicalMessage, SimulatedRun } from "../../../tools/simulator/index.ts";
import type { Command, Proposal, Value } from "../../../samples/paxos/protocol.ts";

/** A sent message. */
export type Sent = Pick<LogicalMessage, "from" | "handler" | "payload">;

/** Returns the agreement violations in a run. */
export function findDisagreements(run: SimulatedRun): readonly string[] {
  const messages = run.activations.flatMap(({ fragments }) => fragments.flatMap(({ sent }) => sent));
  const committed = gatherValues(proposals(messages, "commit"), bySlot);
  return [...findDisagreementsAmong(messages, acceptorsOf(run)), ...wrongReplicas(run, committed)];
}

/** Returns the agreement violations in a run's messages, given the number of acceptors. */
export function findDisagreementsAmong(messages: readonly Sent[], acceptors: number): readonly string[] {
  const proposed = gatherValues(proposals(messages, "p2a"), ({ slot, ballot }) => `${slot} in ballot ${ballot}`);
  const chosen = gatherValues(chosenProposals(messages, acceptors), bySlot);
  const committed = gatherValues(proposals(messages, "commit"), bySlot);
  return [
    ...severalValues("proposed", proposed),
    ...severalValues("chosen", chosen),
    ...severalValues("committed", committed),
    ...[...committed].flatMap(([slot, values]) =>
      [...values].some((value) => chosen.get(slot)?.has(value) !== true)
        ? [`slot ${slot} was committed, not chosen`]
        : [],
    ),
  ];
}

/** Counts the installed snapshots, the no-op slots and the slots with several commands. */
export function countRarities(run: SimulatedRun): { readonly [what in "installs" | "holes" | "batches"]: number } {
  const messages = run.activations.flatMap(({ fragments }) => fragments.flatMap(({ sent }) => sent));
  return {
    installs: messages.filter(({ handler }) => handler === "install").length,
    batches: proposals(messages, "commit").filter(({ value }) => [value].flat().length > 1).length,
    holes: proposals(messages, "commit").filter(({ value }) => value === null).length,
  };
}

const bySlot = ({ slot }: Proposal): string => String(slot);

type Values = ReadonlyMap<string, ReadonlySet<string>>;

function proposals(messages: readonly Sent[], handler: string): readonly Proposal[] {
  return messages
    .filter((message) => message.handler === handler)
    .map(({ payload }) => decodePayload(payload) as Proposal);
}

function acceptorsOf({ deployment }: SimulatedRun): number {
  return new Set(deployment.instances.filter(({ role }) => role === "Acceptor").map(({ id }) => id)).size;
}

/** The proposals that a majority of the acceptors has voted for. */
function chosenProposals(messages: readonly Sent[], acceptors: number): readonly Proposal[] {
  const voters = new Map<string, Set<string>>();
  const votes = messages
    .filter(({ handler }) => handler === "p2b")
    .map(({ from, payload }) => ({ from, vote: decodePayload(payload) as Proposal & { promised: number } }))
    .filter(({ vote }) => vote.promised === vote.ballot);
  return votes.flatMap(({ from, vote }) => {
    const name = `${vote.slot}/${vote.ballot}`;
    const known = voters.get(name) ?? new Set();
    voters.set(name, known.add(from.id));
    return known.size > acceptors / 2 ? [vote] : [];
  });
}

function gatherValues(all: readonly Proposal[], name: (proposal: Proposal) => string): Values {
  const values = new Map<string, Set<string>>();
  for (const proposal of all) {
    const known = values.get(name(proposal)) ?? new Set();
    values.set(name(proposal), known.add(JSON.stringify(proposal.value)));
  }
  return values;
}

function severalValues(what: string, values: Values): readonly string[] {
  return [...values].flatMap(([name, all]) =>
    all.size > 1 ? [`${what}, slot ${name}: ${[...all].join(" and ")}`] : [],
  );
}

/** Finds replicas whose snapshot differs from the result of executing each command in the log once. */
function wrongReplicas(run: SimulatedRun, committed: Values): readonly string[] {
  const replicas = [...run.durable].filter(([{ role }]) => role === "Replica");
  return replicas.flatMap(([{ id }, parts]) => {
    const fields = parts.find((one) => one.fields.has("saved"))?.fields;
    const saved = fields?.get("saved") as number;
    const store = fields?.get("store") as ReadonlyMap<string, string>;
    const log = Array.from({ length: saved }, (_, slot) => [...(committed.get(String(slot)) ?? [])][0]);
    const hole = log.indexOf(undefined);
    if (hole >= 0) return [`${id} has executed slot ${hole}, which was never committed`];
    const expected = JSON.stringify(execute(log.flatMap((value) => JSON.parse(value ?? "null") as Value)));
    const found = JSON.stringify(Object.fromEntries([...store].sort()));
    return expected === found ? [] : [`${id} has ${found} after ${saved} slots, and should have ${expected}`];
  });
}

function execute(log: readonly Value[]): Readonly<Record<string, string>> {
  const store = new Map<string, string>();
  const executed = new Set<string>();
  for (const { client, sequence, operation } of log.filter((value): value is Command => value !== null)) {
    const name = `${client} ${sequence}`;
    if (executed.has(name)) continue;
    executed.add(name);
    if (operation.kind === "put") store.set(operation.key, operation.value);
    if (operation.kind === "append") store.set(operation.key, (store.get(operation.key) ?? "") + operation.value);
  }
  return Object.fromEntries([...store].sort());
}
