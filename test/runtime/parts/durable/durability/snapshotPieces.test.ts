import * as fc from "fast-check";
import { GrowMap, GrowSet, type Journal } from "riven";
import { journalEntriesOf } from "../../../../../runtime/parts/durable/durability/durableRecord.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { FieldSlot } from "../../../../../runtime/state/changes.ts";
import type { RuntimeState } from "../../../../../runtime/state/runtimeState.ts";
import { Durability } from "../../../../../runtime/parts/durable/durability/durability.ts";
import { replayFields } from "../../../../../runtime/parts/durable/durability/durableReplay.ts";
import { SIZE_LIMITS } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../../../../runtime/parts/membrane/createMembrane.ts";
import { Journals } from "../../../../../runtime/state/journals.ts";
import { activations, copyOf, dump, perform, Sample } from "../../../state/stateSteps.ts";
import { MemoryLog } from "../storage/memoryLog.ts";

function open<T extends object>(
  object: T,
  log = new MemoryLog(),
  pieceBytes = 500,
  names = Object.keys(object),
  thaws = false,
) {
  const limits = { ...SIZE_LIMITS, pieceBytes, dueBytes: 0 };
  const durable = new Durability(names, log, new Journals(), [], undefined, limits);
  const membrane = createMembrane(object, { durable });
  durable.recover(undefined, thaws);
  const activate = (handler: (object: T) => unknown, fails = false): void => {
    membrane.begin();
    durable.begin();
    handler(object);
    if (fails) {
      membrane.rollback();
      return durable.rollback();
    }
    membrane.conclude();
    durable.prepare();
    membrane.commit();
    durable.commit();
  };
  const endTurn = (): void => durable.endTurn(() => undefined);
  const run: typeof activate = (handler, fails) => {
    activate(handler, fails);
    endTurn();
  };
  const beginSnapshot = (): void => run(() => (durable.state.charged = Infinity));
  const sync = (): void => log.syncs.splice(0).forEach((done) => done());
  const finish = (): void => {
    while (log.syncs.length > 0) sync();
  };
  return { object, log, state: durable.state, activate, endTurn, run, beginSnapshot, sync, finish };
}

/** Prints values with their order, their holes and their aliases. */
function print(values: readonly unknown[]): string {
  const seen = new Map<object, number>();
  const visit = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return typeof value + String(dump(value));
    if (seen.has(value)) return seen.get(value);
    seen.set(value, seen.size);
    const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
    return [value.constructor.name, Array.isArray(value) && value.length, entries.map((entry) => entry.map(visit))];
  };
  return JSON.stringify(values.map(visit));
}

const stored = (log: MemoryLog, length?: number): string =>
  print([...replayFields(new MemoryLog(log.entries.slice(0, length)).recover()).values()]);
const range = (length: number): readonly number[] => Array.from({ length }, (_, n) => n);

it.each<readonly [string, (keyof Sample)[]]>([
  ["all", ["count", "map", "set", "list", "record", "bytes"]],
  ["some", ["map", "list"]],
])("recovers from a crash after any record, while %s fields are written during snapshots", async (_, names) => {
  const events = fc.iterator(fc.constantFrom("none", "none", "sync", "sync", "sync", "begin", "begin", "crash"), {
    minLength: Infinity,
  });
  const history = fc.array(activations, { minLength: 8, maxLength: 12 });
  let completed = 0;
  await fc.assert(
    fc.property(history, events, fc.constantFrom(1, 12, 40), fc.nat(12), (all, next, pieceBytes, most) => {
      let [node, plain] = [open(new Sample(), new MemoryLog(), pieceBytes, names), new Sample()];
      const { entries } = node.log;
      for (const { steps, fails } of all.flat()) {
        const [before, taken] = [entries.length, steps.slice(0, most + 1)];
        node.run((sample) => taken.forEach((step) => perform(sample, step)), fails);
        if (!fails) for (const step of taken) perform(plain, step);
        const event: unknown = next.next().value;
        if (event === "sync") node.sync();
        if (event === "begin") node.beginSnapshot();
        if (event === "crash") {
          node = open(new Sample(), new MemoryLog(entries), pieceBytes, names);
          plain = copyOf(Object.assign(new Sample(), Object.fromEntries(names.map((name) => [name, plain[name]]))));
        }
        const expected = print(names.map((name) => plain[name]));
        for (let length = Math.min(before + 1, entries.length); length <= entries.length; length++)
          expect(stored(node.log, length)).toBe(expected);
      }
      completed += entries.filter(([kind]) => kind === "last piece").length;
    }),
    { numRuns: 100 },
  );
  expect(completed).toBeGreaterThan(100);
});

it("recovers from a crash after any record, when turns have many activations and overlap snapshots", async () => {
  const names: (keyof Sample)[] = ["count", "map", "set", "list", "record", "bytes"];
  const events = fc.iterator(fc.constantFrom("none", "none", "none", "none", "end", "sync", "sync", "begin"), {
    minLength: Infinity,
  });
  const history = fc.array(activations, { minLength: 8, maxLength: 12 });
  let [shared, completed] = [0, 0];
  await fc.assert(
    fc.property(history, events, fc.constantFrom(40, 400), (all, next, pieceBytes) => {
      const [node, plain] = [open(new Sample(), new MemoryLog(), pieceBytes, names), new Sample()];
      const { entries } = node.log;
      const current = (): string => print(names.map((name) => plain[name]));
      for (const { steps, fails } of all.flat()) {
        const [before, taken, unwritten] = [entries.length, steps.slice(0, 3), node.state.changes.count];
        node.activate((sample) => taken.forEach((step) => perform(sample, step)), fails);
        if (!fails) for (const step of taken) perform(plain, step);
        if (unwritten > 0 && node.state.changes.count > unwritten) shared++;
        const event: unknown = next.next().value;
        if (event === "end") node.endTurn();
        if (event === "sync") node.sync();
        if (event === "begin") node.activate(() => (node.state.charged = Infinity));
        for (let length = before + 1; length <= entries.length; length++)
          expect(stored(node.log, length)).toBe(current());
        if (event === "end") expect(stored(node.log)).toBe(current());
      }
      completed += entries.filter(([kind]) => kind === "last piece").length;
    }),
    { numRuns: 40 },
  );
  expect(Math.min(shared, completed)).toBeGreaterThan(10);
});

class Large {
  map = new Map(range(600).map((n) => [n, { n }]));
  set = new Set(range(600));
  list = range(600).map((n) => ({ n }));
  record = Object.fromEntries(range(600).map((n) => [`k${String(n)}`, { n }]));
  nested = { texts: range(20).map((n) => [String(n).repeat(100)]), sparse: Object.assign([1], { 4e9: 2, "-1": 3 }) };
}

const EDITS: readonly ((state: Large, n: number, name: string) => unknown)[] = [
  ({ map, set, record }, n, name) => [map.set(n, { n }), set.add(n), (record[name] = { n })],
  ({ map, set, record }, n, name) => [map.delete(n), set.delete(n), Reflect.deleteProperty(record, name)],
  (state, n, name) => [EDITS[1]?.(state, n, name), EDITS[0]?.(state, n, name)],
  ({ map, list, record }, n, name) => [map.set(n, list[n] ?? { n }), (list[n % 500] = record[name] ?? { n })],
  ({ map, list, record }, n, name) => [map.get(n), list[n], record[name]].map((row) => row && row.n++),
  ({ list }, n) => (n % 2 === 0 ? list.push({ n }) : list.pop()),
];

it("writes large containers in bounded pieces, and keeps their order and aliases under concurrent writes", async () => {
  const edits = fc.iterator(fc.noBias(fc.tuple(fc.constantFrom(...EDITS), fc.nat(700), fc.nat(5))), {
    minLength: Infinity,
  });
  await fc.assert(
    fc.property(edits, (stream) => {
      let node = open(new Large());
      const plain = new Large();
      for (const restarts of [false, true, false]) {
        node.beginSnapshot();
        // No sync completes, so only the writes drive the snapshot.
        while (node.state.isDrafting) {
          const [edit, n, chance] = stream.next().value as [(typeof EDITS)[number], number, number];
          node.run((state) => edit(state, n, `k${String(n)}`), chance === 0);
          if (chance > 0) edit(plain, n, `k${String(n)}`);
        }
        expect(stored(node.log)).toBe(print(Object.values(plain)));
        if (restarts) node = open(new Large(), new MemoryLog(node.log.entries));
      }
      expect(Math.max(...node.log.entries.slice(1).map(([, { length }]) => length))).toBeLessThan(1500);
    }),
    { numRuns: 5 },
  );
});

it("writes one piece for each sync while no request arrives", () => {
  const { log, beginSnapshot, sync, finish } = open(new Large());
  beginSnapshot();
  sync();
  expect(log.entries.map(([kind]) => kind)).toEqual(["snapshot", "first piece", "piece"]);
  finish();
  expect([log.entries.at(-1)?.[0], stored(log)]).toEqual(["last piece", print(Object.values(new Large()))]);
});

it("keeps a write from outside an activation out of the snapshot", () => {
  const { object, log, beginSnapshot, finish } = open(new Large());
  beginSnapshot();
  object.map.set(599, { n: -1 });
  finish();
  expect(stored(log)).toBe(print(Object.values(new Large())));
});

it("lists the names of a record again that has changed while it was not durable", () => {
  const node = open<Record<string, object | undefined>>({ kept: new Large().record, aside: {} }, undefined, 500, [
    "kept",
  ]);
  const steps: readonly ((state: typeof node.object) => unknown)[] = [
    () => undefined,
    (state) => Object.assign(state, { aside: state["kept"], kept: undefined }),
    (state) => (state["kept"] = Object.assign(state["aside"] ?? {}, { added: 1 })),
  ];
  for (const step of steps) {
    node.run(step);
    node.beginSnapshot();
    node.finish();
  }
  expect(stored(node.log)).toBe(print([{ ...new Large().record, added: 1 }]));
});

it("omits the journal entries of an activation that has neither committed nor been rolled back", () => {
  const [log, journals] = [new MemoryLog(), new Journals()];
  const holder = { events: journals.create() as Journal<string> };
  journals.nameAfterFields(holder);
  const durable = new Durability([], log, journals);
  durable.recover();
  durable.begin();
  holder.events.append("committed");
  durable.prepare();
  durable.commit();
  durable.begin();
  holder.events.append("violating");
  for (const _ of range(2)) durable.endTurn(() => undefined);
  const entries = log.recover().flatMap(journalEntriesOf);
  expect(entries.map(({ journal, record }) => [journal, decodePayload(record)])).toEqual([["events", "committed"]]);
});

describe("a restart", () => {
  it("continues the log without a snapshot, and adds a new field", () => {
    const { log } = open(new Large());
    open(Object.assign(new Large(), { added: [1] }), log).run(({ added }) => added.push(2));
    expect(log.entries.map(([kind]) => kind)).toEqual(["snapshot", "changes", "changes"]);
    expect(stored(log)).toBe(print(Object.values(new Large()).concat([[1, 2]])));
  });

  it("does not apply the runtime's initial entries to the stored ones", () => {
    const log = new MemoryLog();
    for (const initial of ["stored", "initial"]) {
      const entries = new Set([initial]);
      const unwritten = new Set(entries);
      const own: RuntimeState = {
        slot: new FieldSlot("#entries", entries),
        report: (to) => unwritten.forEach((key) => to.entry(entries, key)),
        written: () => unwritten.clear(),
      };
      new Durability([], log, new Journals(), [own]).recover();
    }
    expect(stored(log)).toBe(print([new Set(["stored"])]));
  });

  it("restores the records that depart from a frequent shape", () => {
    const ring: Record<string, unknown> = { a: 0 };
    const others = [{ a: 0, c: [0, -1] }, { b: 0, a: 0 }, JSON.parse('{"a":0,"__proto__":1}') as object];
    const rows = [...range(400).map((a) => ({ a, b: a })), ...others, Object.assign(ring, { b: ring })];
    const node = open<{ rows: object[] }>({ rows: [] });
    node.run((state) => (state.rows = rows));
    expect(stored(node.log)).toBe(print([rows]));
  });

  it("logs the writes to thawed records", () => {
    const initial = () => ({
      rows: range(50).map((n): { inner: { n: number } } => Object.freeze({ inner: Object.freeze({ n }) })),
    });
    const { log } = open(initial());
    for (const _ of range(2)) open(initial(), log, 500, ["rows"], true).run(({ rows }) => rows[7] && rows[7].inner.n++);
    expect(stored(log)).toBe(print([range(50).map((n) => ({ inner: { n: n === 7 ? 9 : n } }))]));
  });

  it("logs the writes to revived lattices and typed arrays", () => {
    const initial = () => ({
      votes: new GrowMap<number, GrowSet<number>>(() => new GrowSet()),
      sums: new Float64Array(50),
    });
    const log = new MemoryLog();
    for (const n of range(3)) open(initial(), log).run(({ votes, sums }) => [votes.at(n % 2).add(n), (sums[n] = 1)]);
    const votes = new Map([
      [0, new Set([0, 2])],
      [1, new Set([1])],
    ]);
    expect(stored(log)).toBe(print([votes, new Float64Array(50).fill(1, 0, 3)]));
  });
});
