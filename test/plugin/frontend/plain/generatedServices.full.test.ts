/** Whatever the proof accepts must answer like one instance, and must have no conflict of keys that the interpreter finds. */
import * as fc from "fast-check";
import { ts } from "ts-morph";
import type { PlainRoute, PlainService } from "../../../../decorators/plainService.ts";
import { provePlain } from "../../../../plugin/frontend/plain/provePlain.ts";
import { readPlans } from "../../../../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../../../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { applyPlans } from "../../../../plugin/planner/applyPlans.ts";
import { ownerText } from "../../../../runtime/threads/plain/keyOwners.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { byTier } from "../../../support/tier.ts";
import { METHODS, service } from "./generateService.ts";

type Instance = { [member: string]: unknown };
type Call = readonly [method: string, a: string, b: string, n: number, m: { id: string }];

const id = fc.constantFrom("a", "b", "c", "d");
const calls = fc.array(fc.tuple(fc.constantFrom(...METHODS), id, id, fc.nat(2), fc.record({ id })), {
  minLength: 60,
  maxLength: 60,
});

let time = 0;

/** Remembers when each key was inserted, so that the parts of a field can be joined in order. */
class TimedMap extends Map<string, unknown> {
  readonly times = new Map<string, number>();

  override set(key: string, value: unknown): this {
    if (!this.has(key)) this.times.set(key, time);
    return super.set(key, value);
  }
}

/** Loads a copy of the module, as a thread does. Timers run at the end of each call. */
function start(javaScript: string): { instance: Instance; call: (call: Call) => unknown } {
  const timers: (() => void)[] = [];
  const exported: { Subject?: new () => Instance } = {};
  const setTimer = (callback: () => void): number => timers.push(callback);
  // oxlint-disable-next-line no-implied-eval
  const load = new Function("exports", "Map", "setTimeout", javaScript) as (...parameters: unknown[]) => void;
  load(exported, TimedMap, setTimer);
  const instance = new (exported.Subject as new () => Instance)();
  const call = ([method, ...operands]: Call): unknown => {
    const result: unknown = structuredClone(
      Reflect.apply(instance[method] as () => unknown, instance, structuredClone(operands)),
    );
    for (const timer of timers.splice(0)) timer();
    return result;
  };
  return { instance, call };
}

function callRouted(threads: readonly ReturnType<typeof start>[], route: PlainRoute, call: Call): unknown {
  const threadAt = (index: number): ReturnType<typeof start> =>
    threads[index % threads.length] as ReturnType<typeof start>;
  const entriesOf = (field: string) =>
    threads
      .flatMap((thread) => {
        const map = thread.instance[field] as TimedMap;
        return [...map].map((entry) => ({ thread, entry, time: map.times.get(entry[0]) ?? 0 }));
      })
      .sort((first, second) => first.time - second.time);
  const callWith = (thread: ReturnType<typeof start>, fields: Instance): unknown => {
    const own = { ...thread.instance };
    Object.assign(thread.instance, fields);
    const result = thread.call(call);
    Object.assign(thread.instance, own);
    return result;
  };
  const [, a, b, n, m] = call;
  if (route.kind === "key") return threadAt(ownerText(route, { values: { a, b, n, m } }).charCodeAt(0)).call(call);
  if (route.kind === "any") return threadAt(time).call(call);
  if (route.kind === "each") return void threads.map((thread) => thread.call(call));
  if (route.kind === "concatenate")
    return entriesOf(route.field).flatMap(({ thread, entry }) => callWith(thread, { [route.field]: new Map([entry]) }));
  const copies = Object.keys(route.fields).map((field) => [
    field,
    new Map(structuredClone(entriesOf(field).map(({ entry }) => entry))),
  ]);
  return callWith(threadAt(0), Object.fromEntries(copies) as Instance);
}

async function expectSameAnswers(source: string, { methods }: PlainService): Promise<void> {
  const undecorated = source.replace(/^import .*/, "").replaceAll(/@\w+\(\)/g, "");
  const { outputText } = ts.transpileModule(undecorated, {
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.CommonJS },
  });
  for (const sequence of await fc.sample(calls, { numRuns: 3 })) {
    const [plain, threads] = [start(outputText), [start(outputText), start(outputText)]];
    const answers = sequence.map((call) => {
      time += 1;
      return [plain.call(call), callRouted(threads, methods[call[0]]?.route ?? { kind: "any" }, call)];
    });
    const [expected, routed] = [0, 1].map((side) => JSON.stringify(answers.map((pair) => pair[side])));
    expect({ source, answers: routed }).toEqual({ source, answers: expected });
  }
}

/** The proof knows that such a Map stays empty under any key, while the interpreter assumes entries that a call could change. */
function readsUnfilledMap(source: string, { keyed }: PlainService): boolean {
  return ["lists", "rooms"].some((field) => !keyed.includes(field) && source.includes(`this.${field}.get(`));
}

it(
  "accepts only generated services that answer like one instance",
  async () => {
    const sources = await fc.sample(service, { numRuns: byTier({ standard: 60, nightly: 2000 }) });
    const kinds = new Set<string>();
    let interpreted = 0;
    for (const source of sources) {
      const open = openInMemory({ "protocol.ts": source });
      const services = roleDeclarations(open.sources);
      for (const verdict of services.map((role) => provePlain(open, role))) {
        kinds.add(verdict.kind);
        if (verdict.kind !== "proved") continue;
        const routes = Object.values(verdict.service.methods).map(({ route }) => route.kind);
        for (const route of routes) kinds.add(route);
        await expectSameAnswers(source, verdict.service);
        if (readsUnfilledMap(source, verdict.service)) continue;
        if (routes.some((route) => route !== "key") || ++interpreted > byTier({ standard: 5, nightly: 300 })) continue;
        const { diagnostics } = applyPlans(readProtocol(open), readPlans(open, services).plans, {});
        const conflicts = diagnostics
          .filter(({ code }) => code === "RVN301" || code === "RVN303")
          .map(({ message }) => message);
        expect({ source, conflicts }).toEqual({ source, conflicts: [] });
      }
    }
    expect([...kinds]).toEqual(expect.arrayContaining(["proved", "refused", "key"]));
    expect(interpreted).toBeGreaterThan(0);
  },
  byTier({ standard: 120_000, nightly: 1_800_000 }),
);
