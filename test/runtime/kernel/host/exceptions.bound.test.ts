/** An exception undoes nothing, and stops no instance. A fault does one or the other. */
import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { fault } from "../../../support/fault.ts";
import { Stage, type Action, type Actor } from "../../async/stage.ts";

type State = Pick<Actor, "stored" | "entries" | "count">;
type Say = (value: unknown) => void;

/** The fields of `Actor`, without decorators or a host. */
class Undecorated implements State {
  readonly stored: State["stored"] = new Map();
  readonly entries: State["entries"] = new Map();
  count = 0;
}

function fail(): never {
  throw new Error("no");
}

const STEPS = {
  count: (node) => node.count++,
  store: (node, key) => node.stored.set(key, { n: node.count, list: [] }),
  append: (node, key) => (node.stored.get(key) ?? fail()).list?.push(node.count),
  remove: (node, key) => node.stored.delete(key),
  cache: (node, key) => node.entries.set(key, { n: node.count }),
  change: (node, key) => (node.entries.get(key) ?? fail()).n++,
  say: (node, _, say) => say(node.count),
  react: (node, _, say) => Promise.resolve().then(() => say(++node.count)),
  fail,
} satisfies Record<string, (node: State, key: string, say: Say) => unknown>;

const steps = fc.array(
  fc.tuple(fc.constantFrom(...(Object.keys(STEPS) as (keyof typeof STEPS)[])), fc.constantFrom("a", "b")),
  { maxLength: 5 },
);
const calls = fc.array(fc.record({ first: steps, afterAwait: fc.option(steps, { freq: 2 }) }));
type Call = typeof calls extends fc.Arbitrary<(infer T)[]> ? T : never;

function handlerOf({ first, afterAwait }: Call): (node: State, say: Say) => unknown {
  const run = (list: Call["first"], node: State, say: Say): number => {
    for (const [name, key] of list) void STEPS[name](node, key, say);
    return node.count;
  };
  if (afterAwait === null) return (node, say) => run(first, node, say);
  return async (node, say) => (await Promise.resolve(run(first, node, say))) + run(afterAwait, node, say);
}

const contentOf = ({ stored, entries, count }: State): unknown => [[...stored], [...entries], count];
const UNTRACKED = { isVolatile: true, tracksAll: false };

it.each([
  ["durable", {}],
  ["untracked", UNTRACKED],
])("a role with %s state answers, sends and stores what the undecorated class does", async (kind, options) => {
  const property = fc.asyncProperty(calls, async (history) => {
    const stage = new Stage(options);
    const plain = new Undecorated();
    const said: unknown[] = [];
    const replies: unknown[] = [];
    for (const handler of history.map(handlerOf)) {
      stage.ask(handler);
      try {
        replies.push({ value: await handler(plain, (value) => void said.push(value)) });
      } catch {
        replies.push({ error: { name: "Error", message: "no" } });
      }
      await setImmediate();
    }
    expect([stage.said, stage.payloadsOf("answer@reply"), stage.stops]).toEqual([said, replies, []]);
    expect(stage.read(contentOf)).toEqual(contentOf(plain));
    if (kind === "durable") expect(stage.restart().read(({ stored }) => [...stored])).toEqual([...plain.stored]);
  });
  await fc.assert(property, { numRuns: 100 });
});

it("holds a rejection until the writes before the exception are stable", () => {
  const stage = new Stage({ isSlow: true });
  stage.ask((node) => [node.stored.set("a", { n: 1 }), fail()]);
  expect(stage.sent).toEqual([]);
  stage.sync();
  expect(stage.payloadsOf("answer@reply")).toHaveLength(1);
});

it("logs and sends nothing if a handler stores an unstorable value and then throws", () => {
  const stage = new Stage();
  stage.act((node, say) => {
    say(node.stored.set("a", { n: 1, extra: fail }).size);
    fail();
  });
  expect([stage.sent, stage.failures.map(({ isRolledBack }) => isRolledBack)]).toEqual([[], [true]]);
  expect(stage.restart().read(({ stored }) => stored.size)).toBe(0);
});

describe("an instance with untracked state", () => {
  const native = Promise.resolve();
  const unreadable = Object.defineProperty(new Error("no"), "code", { get: fail });

  it.each<readonly [string, Action]>([
    ["an unsendable reply", () => fail],
    ["an unsendable message", (_, say) => say(fail)],
    ["a native promise", () => native],
    ["an error whose getter throws", () => Promise.reject(unreadable)],
    ["a stack overflow", fault],
  ])("rejects the request after %s, and continues", (_, action) => {
    const stage = new Stage(UNTRACKED);
    stage.ask((node, say) => ++node.count && action(node, say));
    expect(stage.payloadsOf("answer@reply")).toMatchObject([{ error: {} }]);
    expect([stage.host.isTracked, stage.stops, stage.read(({ count }) => count)]).toEqual([false, [], 1]);
  });

  it("continues after a payload that cannot be decoded", () => {
    const stage = new Stage(UNTRACKED);
    stage.host.deliver({ handler: "act", from: { role: "Audience", id: "audience" }, payload: Uint8Array.of(0xc1) });
    expect([stage.failures.length, stage.stops, stage.read(({ count }) => count)]).toEqual([1, [], 0]);
  });
});
