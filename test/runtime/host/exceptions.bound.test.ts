/** An exception undoes nothing, and stops no instance. A fault does one or the other. */
import { setImmediate } from "node:timers/promises";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { Durable, Role } from "../../../decorators/index.ts";
import { fault } from "../../support/fault.ts";
import { Actor as Base, Stage, type Action } from "../parts/async/stage.ts";
import { messageTo } from "../../support/messages.ts";

type State = Pick<Actor, keyof Undecorated>;
type Say = (value: unknown) => void;

class Meter {
  #total = 0;
  readonly #days = [new Date(0)];

  constructor() {
    Object.freeze(this);
  }

  get #last(): Date {
    return this.#days.at(-1) ?? fail();
  }

  add(day: Date): void {
    this.#last.setUTCSeconds(++this.#total);
    this.#days.push(day);
  }

  read(): unknown {
    return [this.#total, this.#days.map(Number), #total in this, JSON.stringify(this)];
  }
}

/** Keeps the two latest entries. */
class Recent<V> extends Map<string, V> {
  writes = 0;

  override set(key: string, value: V): this {
    this.writes++;
    super.delete(key);
    for (const oldest of [...this.keys()].slice(0, -1)) this.delete(oldest);
    return super.set(key, value);
  }
}

class Tags extends Set<string> {
  toggle(tag: string): unknown {
    return this.delete(tag) || this.add(tag);
  }
}

class Session {
  user?: string = "a";
  #ends = 0;
  readonly #end = (): unknown => [++this.#ends, this.user, delete this.user, "user" in this, this.user];

  end(): unknown {
    return this.#end();
  }
}

@Role()
class Actor extends Base {
  @Durable({ classes: () => [Meter] }) readonly meters = new Recent<Meter>();
  @Durable() tags = new Tags(["a"]);
  @Durable() day = new Date(0);
  @Durable() vote?: string = "a";
  session = new Session();
  #latest: Meter | undefined;

  swap(next: Meter | undefined): Meter | undefined {
    const previous = this.#latest;
    this.#latest = next;
    return previous;
  }

  abstain(): unknown {
    return delete this.vote;
  }
}

/** The same class, without decorators or a host. */
class Undecorated {
  readonly stored: Base["stored"] = new Map();
  readonly entries: Base["entries"] = new Map();
  count = 0;
  readonly meters = new Recent<Meter>();
  tags = new Tags(["a"]);
  day = new Date(0);
  vote?: string = "a";
  session = new Session();
  #latest: Meter | undefined;

  swap(next: Meter | undefined): Meter | undefined {
    const previous = this.#latest;
    this.#latest = next;
    return previous;
  }

  abstain(): unknown {
    return delete this.vote;
  }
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
  install: (node, key) => node.swap(node.meters.set(key + String(node.count), new Meter()).get("a0")),
  measure: (node) => node.meters.forEach((meter) => meter.add(node.day)),
  measureLatest: (node, key) => node.swap(node.meters.get(`${key}0`))?.add(new Date(1)),
  toggle: (node, key) => node.tags.toggle(key),
  copyTags: (node) => (node.tags = new Tags(node.tags)),
  print: (node, _, say) => say([inspect(node.tags), structuredClone(node.tags), node.meters.size]),
  postpone: (node) => node.day.setTime(node.day.getTime() + 1),
  replaceDay: (node) => (node.day = new Date(node.count)),
  vote: (node, key) => (node.vote = node.session.user = key),
  abstain: (node, _, say) => say(["vote" in node, node.abstain(), "vote" in node, node.vote]),
  logIn: (node) => (node.session = new Session()),
  logOut: (node, _, say) => say(node.session.end()),
  fail,
} satisfies Record<string, (node: State, key: string, say: Say) => unknown>;

const steps = fc.array(
  fc.tuple(fc.constantFrom(...(Object.keys(STEPS) as (keyof typeof STEPS)[])), fc.constantFrom("a", "b")),
  { maxLength: 10 },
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

function durableOf({ stored, meters, tags, day, vote }: State): unknown {
  return [
    [...stored],
    [...meters].map(([key, meter]) => [key, meter.read()]),
    meters.writes,
    [...tags],
    Number(day),
    vote,
  ];
}

const contentOf = (node: State): unknown => [durableOf(node), [...node.entries], node.count, node.session.user];
const UNTRACKED = { isVolatile: true, tracksAll: false };

it.each([
  ["durable", {}],
  ["observed", { observer: { onRead: () => undefined, onWrite: () => undefined } }],
  ["untracked", UNTRACKED],
])("a role with %s state answers, sends and stores what the undecorated class does", async (kind, options) => {
  const property = fc.property(calls, async (history) => {
    const stage = new Stage({ ...options, role: Actor });
    const plain = new Undecorated();
    const said: unknown[] = [];
    const replies: unknown[] = [];
    for (const handler of history.map(handlerOf)) {
      stage.ask((node, say) => handler(node as Actor, say));
      try {
        replies.push({ value: await handler(plain, (value) => void said.push(value)) });
      } catch {
        replies.push({ error: { name: "Error", message: "no" } });
      }
      await setImmediate();
    }
    expect([stage.said, stage.payloadsOf("answer@reply"), stage.stops]).toEqual([said, replies, []]);
    expect(stage.read((node) => contentOf(node as Actor))).toEqual(contentOf(plain));
    if (kind !== "untracked")
      expect(stage.restart().read((node) => durableOf(node as Actor))).toEqual(durableOf(plain));
  });
  await fc.assert(property, { numRuns: 200 });
});

it.each(["stored", "new"])("logs the writes through locals that hold %s objects across a timer", (kind) => {
  const hold = (node: State): (() => unknown) => {
    if (kind === "new") Object.assign(node, { day: new Date(1), tags: new Tags() });
    const { day, tags } = node;
    const meter = new Meter();
    node.meters.set("a", meter);
    return () => {
      day.setTime(7);
      tags.toggle("b");
      meter.add(day);
    };
  };
  const stage = new Stage({ role: Actor });
  const plain = new Undecorated();
  stage.act((node) => void setTimeout(hold(node as Actor), 1));
  stage.ring();
  hold(plain)();
  expect(stage.restart().read((node) => durableOf(node as Actor))).toEqual(durableOf(plain));
});

it("undoes deletions, setters of dates, and writes to `#` fields and subclasses after a fault", () => {
  const stage = new Stage({ role: Actor });
  stage.act((node) => void STEPS.install(node as Actor, "a"));
  const before = stage.read((node) => contentOf(node as Actor));
  stage.act((node, say) => {
    for (const step of ["measure", "toggle", "postpone", "abstain", "logOut"] as const)
      STEPS[step](node as Actor, "a", say);
    fault();
  });
  expect(stage.read((node) => contentOf(node as Actor))).toEqual(before);
});

it("refuses to store an instance whose `#` members the loader has left alone", () => {
  class Local {
    readonly #n = 1;
    read(): number {
      return this.#n;
    }
  }
  const stage = new Stage();
  stage.act((node) => void node.stored.set("a", { n: 1, extra: new Local() }));
  expect(String(stage.failures[0]?.error)).toContain("cannot see the # members of Local");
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
    expect([stage.host.membrane.canUndo, stage.stops, stage.read(({ count }) => count)]).toEqual([false, [], 1]);
  });

  it("continues after a payload that cannot be decoded", () => {
    const stage = new Stage(UNTRACKED);
    const message = messageTo(stage.host.instance, "act", { role: "Audience", id: "audience" }, undefined);
    stage.host.deliver(message.with({ payload: Uint8Array.of(0xc1) }));
    expect([stage.failures.length, stage.stops, stage.read(({ count }) => count)]).toEqual([1, [], 0]);
  });
});
