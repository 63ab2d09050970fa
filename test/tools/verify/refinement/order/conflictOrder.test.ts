import * as fc from "fast-check";
import { ActivationGraph } from "../../../../../tools/verify/refinement/order/activationGraph.ts";
import { addConflictOrder } from "../../../../../tools/verify/refinement/order/conflictOrder.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import type {
  Access,
  AccessKind,
  Activation,
  Cell,
  Durability,
  SimulatedRun,
} from "../../../../../tools/simulator/index.ts";
import { NO_FAULTS } from "../../../../../tools/simulator/trace/run.ts";
import { rewrittenVoting, voting } from "../../../../fixtures/verify/voting.ts";

const deployment = deploy(voting, { rewritten: rewrittenVoting });
const partitions = deployment.instances.filter(({ component }) => component === "collector");
const node = deployment.nodes.find(({ role }) => role === "Leader");

/** `votes`, its entry `votes["b1"]`, and that entry's size and order. */
const cells = cellsOf();
function cellsOf(): readonly Cell[] {
  if (node === undefined) throw new Error("The fixture has changed.");
  const outer: Cell = { node, field: "votes", name: "votes", aspect: "value", parent: undefined };
  const inner: Cell = { node, field: "votes", name: 'votes["b1"]', aspect: "value", parent: outer };
  const size: Cell = { node, field: "votes", name: 'votes["b1"].size', aspect: "size", parent: inner };
  const order: Cell = { node, field: "votes", name: 'votes["b1"].order', aspect: "order", parent: inner };
  return [outer, inner, size, order];
}

interface Sketch {
  readonly activation: number;
  readonly cell: number;
  readonly partition: number;
  readonly kind: AccessKind;
}

const ACTIVATIONS = 4;
const sketches = (partitionCount: number): fc.Arbitrary<readonly Sketch[]> =>
  fc.array(
    fc.record({
      activation: fc.nat({ max: ACTIVATIONS - 1 }),
      cell: fc.nat({ max: cells.length - 1 }),
      partition: fc.nat({ max: partitionCount - 1 }),
      kind: fc.constantFrom<AccessKind>("read", "write", "commute"),
    }),
    { maxLength: 12 },
  );

const durability: Durability = {
  position: undefined,
  wroteRecord: false,
  logsForwards: false,
  appended: [],
  stableAt: undefined,
  lost: false,
  undone: false,
  held: 0,
  hasSent: false,
};

interface Scene {
  readonly graph: ActivationGraph;
  readonly accesses: readonly (Access & { readonly activation: number })[];
}

function buildGraph(list: readonly Sketch[]): Scene {
  const accesses = list.flatMap(({ activation, cell: index, partition, kind }, sequence) => {
    const cell = cells[index];
    const instance = partitions[partition];
    if (cell === undefined || instance === undefined) return [];
    // Only changes of a size commute.
    const possible: AccessKind = kind === "commute" && cell.aspect !== "size" ? "write" : kind;
    return [{ activation, cell, instance, kind: possible, value: "", sequence }];
  });
  const activations = Array.from({ length: ACTIVATIONS }, (_, id): Activation => {
    const own = accesses.filter(({ activation }) => activation === id);
    const fragments = own.map((access) => ({
      instance: access.instance,
      incarnation: 0,
      handler: "voted",
      at: access.sequence,
      accesses: [access],
      sent: [],
      inputs: [],
      failure: undefined,
      durability,
    }));
    return {
      id,
      node: cells[0]?.node ?? own[0]?.cell.node ?? fail(),
      incarnation: 0,
      handler: "voted",
      cause: { kind: "start" },
      fragments,
      undone: [],
      redone: [],
      lostForwards: 0,
      isInterrupted: false,
      missed: [],
    };
  });
  const run: SimulatedRun = {
    deployment,
    hasOrderedLinks: false,
    isQuiescent: true,
    steps: 0,
    activations,
    parked: [],
    external: [],
    firedAtDrivers: new Set(),
    restarts: [],
    shards: new Map(),
    operations: { issued: 0, completed: 0 },
    faults: NO_FAULTS,
    forwards: 0,
    channels: {
      once: 0,
      ordered: 0,
      acknowledged: 0,
      stalled: 0,
      held: 0,
      parked: 0,
      predicted: 0,
      unpredicted: 0,
    },
    pendingTimers: new Map(),
    durable: new Map(),
    stopped: [],
    coordination: { begun: 0, decided: 0, overlapping: 0, repeated: 0, stopped: 0, merged: 0 },
    problems: [],
    rejections: [],
    deferred: [],
    hash: "",
  };
  const graph = new ActivationGraph(run);
  addConflictOrder(graph, run);
  return { graph, accesses };
}

function fail(): never {
  throw new Error("The fixture has changed.");
}

function reaches(graph: ActivationGraph, from: number, to: number): boolean {
  const seen = new Set<number>();
  const queue = [from];
  for (let vertex = queue.pop(); vertex !== undefined; vertex = queue.pop()) {
    for (const next of graph.successors[vertex]?.keys() ?? []) {
      if (next === to) return true;
      if (!seen.has(next)) queue.push(next);
      seen.add(next);
    }
  }
  return false;
}

/** Tests whether two accesses conflict, directly from the definition. */
function conflict(a: Access, b: Access, all: readonly Access[]): boolean {
  const within = (inner: Access, outer: Access): boolean =>
    outer.kind === "write" && ancestors(inner.cell).includes(outer.cell);
  if (a.cell !== b.cell) {
    // Replacing a container writes its cells. An iteration order conflicts only if it is ever read.
    const [inner] = within(a, b) ? [a] : within(b, a) ? [b] : [];
    return inner !== undefined && isObservable(inner.cell, all);
  }
  if (a.kind === "read" && b.kind === "read") return false;
  if (a.kind === "commute" && b.kind === "commute") return false;
  return isObservable(a.cell, all);
}

function isObservable(cell: Cell, all: readonly Access[]): boolean {
  return cell.aspect !== "order" || all.some((access) => access.cell === cell && access.kind === "read");
}

function ancestors(cell: Cell): Cell[] {
  return cell.parent === undefined ? [] : [cell.parent, ...ancestors(cell.parent)];
}

it("orders exactly the conflicting accesses on one instance, in execution order", async () => {
  await fc.assert(
    fc.property(sketches(1), (list) => {
      const { graph, accesses } = buildGraph(list);
      const direct = new Set<string>();
      for (const a of accesses) {
        for (const b of accesses) {
          if (a.sequence >= b.sequence || a.activation === b.activation || !conflict(a, b, accesses)) continue;
          direct.add(`${String(a.activation)} ${String(b.activation)}`);
          expect(reaches(graph, a.activation, b.activation)).toBe(true);
        }
      }
      for (let from = 0; from < ACTIVATIONS; from++) {
        for (const to of graph.successors[from]?.keys() ?? [])
          expect(direct).toContain(`${String(from)} ${String(to)}`);
      }
    }),
    { numRuns: 500 },
  );
});

it("orders a stale read before the write, and forms a cycle from writes on different instances", () => {
  const read = { cell: 2, kind: "read" } as const;
  const insert = { cell: 2, kind: "commute" } as const;
  const stale = buildGraph([
    { activation: 0, partition: 0, ...insert },
    { activation: 1, partition: 1, ...read },
  ]).graph;
  expect([...(stale.successors[1]?.keys() ?? [])]).toEqual([0]);
  expect(stale.successors[0]?.size).toBe(0);

  const split = buildGraph([
    { activation: 0, partition: 0, cell: 0, kind: "write" },
    { activation: 1, partition: 1, cell: 0, kind: "write" },
  ]).graph;
  expect([reaches(split, 0, 1), reaches(split, 1, 0)]).toEqual([true, true]);

  const commuting = buildGraph([
    { activation: 0, partition: 0, ...insert },
    { activation: 1, partition: 1, ...insert },
  ]).graph;
  expect([reaches(commuting, 0, 1), reaches(commuting, 1, 0)]).toEqual([false, false]);

  const replicated = buildGraph([
    { activation: 0, partition: 0, cell: 0, kind: "write" },
    { activation: 0, partition: 1, cell: 0, kind: "write" },
    { activation: 1, partition: 0, cell: 0, kind: "write" },
    { activation: 1, partition: 1, cell: 0, kind: "write" },
  ]).graph;
  expect([reaches(replicated, 0, 1), reaches(replicated, 1, 0)]).toEqual([true, false]);
});

it("treats the fragments of an activation as one vertex", () => {
  const between = buildGraph([
    { activation: 0, partition: 0, cell: 0, kind: "read" },
    { activation: 1, partition: 0, cell: 0, kind: "write" },
    { activation: 0, partition: 0, cell: 0, kind: "write" },
  ]).graph;
  expect([reaches(between, 0, 1), reaches(between, 1, 0)]).toEqual([true, true]);

  const harmless = buildGraph([
    { activation: 0, partition: 0, cell: 2, kind: "commute" },
    { activation: 1, partition: 0, cell: 2, kind: "commute" },
    { activation: 0, partition: 0, cell: 2, kind: "commute" },
  ]).graph;
  expect([reaches(harmless, 0, 1), reaches(harmless, 1, 0)]).toEqual([false, false]);

  const seenAtOneOfTwo = buildGraph([
    { activation: 0, partition: 0, cell: 0, kind: "write" },
    { activation: 0, partition: 1, cell: 0, kind: "write" },
    { activation: 1, partition: 1, cell: 0, kind: "read" },
  ]).graph;
  expect([reaches(seenAtOneOfTwo, 0, 1), reaches(seenAtOneOfTwo, 1, 0)]).toEqual([true, false]);

  const seenBetweenTheTwo = buildGraph([
    { activation: 0, partition: 0, cell: 0, kind: "write" },
    { activation: 1, partition: 0, cell: 0, kind: "read" },
    { activation: 1, partition: 1, cell: 0, kind: "read" },
    { activation: 0, partition: 1, cell: 0, kind: "write" },
  ]).graph;
  expect([reaches(seenBetweenTheTwo, 0, 1), reaches(seenBetweenTheTwo, 1, 0)]).toEqual([true, true]);
});
