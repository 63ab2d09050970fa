/** Constructs on which compiled code must agree with the membrane, or which it must leave to the membrane. */
import { compare, protocolSubject, type Subject } from "./differential.ts";

interface Case {
  readonly declarations?: string;
  readonly body: string;
  /** Further members of the role, and the components of its plan. */
  readonly members?: string;
  readonly plan?: string;
  /** The type of the payload, and the client's expression for it. */
  readonly payload?: readonly [type: string, value: string];
}

const STEP = ["Step", "{ n, part: { n }, list: n === 0 ? [2, 1] : [1, 2], members: new Set([1, 2]) }"] as const;

function subjectOf({ declarations = "", body, members = "", plan, payload: [type, value] = STEP }: Case): Subject {
  const protocol = `import { Durable, Every, On, peers, pure, Role, type Ref } from "riven";
    export interface Step { n: number; part: { n: number }; list: number[]; members: Set<number> }
    interface Job { readonly done: number[] }
    interface Counting { add(): number }
    ${declarations}
    @Role({ external: true }) export abstract class Client { abstract told(m: { what: unknown }): void; }
    @Role() export class Server {
      private n = 0;
      private list: number[] = [];
      private members = new Set<number>();
      private record = { n: 0 };
      private bytes = new Uint8Array(1);
      private counter: Counting | undefined;
      private jobs = new Set<Job>();
      private ages = new Map<Job, number>();
      ${members}
      @On() step(m: ${type}, from: Ref<Client>): void { ${body} }
    }`;
  const run = `import { peer } from "riven";
    import { instances, system } from "riven/runtime";
    import { Client, Server } from "./protocol.ts";
    class Driver extends Client {
      server = peer(() => Server);
      request(_, choose) { const n = choose(4); this.server.step(${value}); }
      told() {}
    }
    export default system({ name: "constructs", roles: [instances(Server, 1)], clients: { driver: Driver } });`;
  const planned = plan && {
    "riven.plan.ts": `import { plan } from "riven"; import { Server } from "./protocol.ts"; export default plan(Server, ${plan});`,
  };
  return protocolSubject({ "protocol.ts": protocol, "run.ts": run, ...planned }, 70);
}

it.each(
  Object.entries<Case>({
    "an instance that a pure function creates": {
      declarations: "class Count { n = 0; add() { return ++this.n; } } const create = pure(() => new Count());",
      body: "(this.counter ??= create()).add();",
    },
    "a pure function with syntax outside the allow-list": {
      declarations:
        "const twice = pure((n: number) => new (class { #n = n; get() { return (this.#n *= 2); } })().get());",
      body: "this.n += twice(m.n);",
    },
    "a pure function that freezes what compiled code has built": {
      declarations: `function build(n: number) { const list = [0]; list[1] = n; list.push(n); return list; }
        const frozen = pure((n: number) => Object.freeze(build(n)).length);`,
      body: "this.n++; this.n += frozen(m.n) + build(m.n).length;",
    },
    "static members that are reached through a value or through `this`": {
      declarations: `class Append { static run(list: number[]) { list.push(1); } }
        class Base { n = 0; static create<T>(this: new () => T) { return new this(); } }
        class Count extends Base { add() { return ++this.n; } }`,
      body: "for (const kind of [Append] as { run(list: number[]): void }[]) kind.run(this.list); (this.counter ??= Count.create()).add();",
    },
    "`new` before a literal with a spread": {
      declarations: "class Count { n = 0; add() { return ++this.n; } }",
      body: "this.n += new { ...m.part, Count }.Count().add();",
    },
    "a payload that is an array": {
      body: "m.forEach(({ part }) => { this.n += part.n; });",
      payload: ["readonly { part: { n: number } }[]", "[{ part: { n } }, { part: { n } }]"],
    },
    "a payload that is the default of a pattern": {
      body: "let x: Step | undefined; ({ x = m } = {} as { x?: Step }); this.n += x.part.n;",
    },
    "an error that the handler has changed": {
      body: 'const error = new Error("x"); error.name = "Mine"; throw error;',
    },
    "writes that would not change a received container": {
      body: `if (this.n === 0) { this.list = m.list; this.members = m.members; this.record = m; this.n = 1; }
        else if (m.n === 0) this.list.length = 2;
        else if (m.n === 1) this.list[0] = this.list[0] ?? 0;
        else if (m.n === 2) this.members.delete(0);
        else this.record.n += 0;`,
    },
    "an array that its comparator sends": {
      body: "const list = [2, 1]; list.sort((a, b) => (from.told({ what: list }), a - b)); from.told({ what: list });",
    },
    "a test for a method that a collection lacks": {
      body: "const it: { set?(n: number): void; add(n: number): unknown } = this.members; it.set?.(1); it.add(m.n);",
    },
    "a pure function that is not compiled, and reads state": {
      declarations: "const print = pure((...all: unknown[]) => btoa(JSON.stringify(all)));",
      body: "this.list.push(m.n); from.told({ what: print(this.list, { record: this.record }, new Uint8Array(m.n)) });",
    },
    "a pure function that compares its argument with a constant": {
      declarations: `const LEVELS: readonly { readonly n: number }[] = [{ n: 0 }, { n: 1 }];
        const rank = pure((level: { readonly n: number }) => btoa(String(LEVELS.indexOf(level))));`,
      body: "from.told({ what: rank(LEVELS[m.n] ?? m.part) });",
    },
    "a pure function that refills the bytes that it returns": {
      declarations: `function writer() { const bytes = Buffer.alloc(4); return (n: number) => (bytes.writeUInt32BE(n), bytes); }
        const word = pure(writer());`,
      body: "for (const n of [m.n, m.n + 1]) from.told({ what: word(n) });",
    },
    "a pure function that refills the bytes of another": {
      declarations: `const shared = () => ((globalThis as { scratch?: Uint8Array }).scratch ??= new Uint8Array(1));
        const bytes = pure((): Uint8Array => shared());
        const refill = pure((n: number): number => shared().fill(n).length);`,
      body: "const what = bytes(); for (const n of [m.n, m.n + 1]) { refill(n); from.told({ what }); }",
    },
    "a pure function that fills a table at its first call": {
      declarations: `function squares() {
          let table: number[] | undefined;
          return (n: number) => (table ?? ((table = []).push(0, 1, 4, 9), table))[n] ?? -1;
        }
        const square = pure(squares());`,
      body: "this.n += square(m.n);",
    },
    "a durable array with holes that is rearranged": {
      members: "@Durable() private kept: (number | undefined)[] = [];",
      body: `const { kept } = this;
        kept[kept.length + m.n] = m.n;
        if (m.n === 0) kept.copyWithin(0, 2, 4); else if (m.n === 1) kept.reverse(); else if (m.n === 2) kept.sort();
        kept.fill(undefined, -2, -1);
        kept.splice(1, kept.length > 8 ? 4 : 0);`,
    },
    "the ids of a membership that the state holds": {
      members: "private readonly clients = peers(() => Client); private ids: readonly string[] = [];",
      body: "from.told({ what: this.ids === this.clients.ids }); this.ids = m.n === 0 ? [] : this.clients.ids;",
    },
    "objects as the members of a Set inside a frozen record": {
      members: "private frozen: { readonly seen: Set<unknown> } = { seen: new Set() };",
      body: `from.told({ what: this.frozen.seen.has(this.list) });
        this.frozen = Object.freeze({ seen: new Set<unknown>([this.list]) });`,
    },
    "a send to a missing receiver": {
      body: "this.n++; [from][m.n]!.told({ what: m.part });",
    },
    "an error that the handler catches": {
      body: "try { this.list.push(m.n); if (m.n > 1) throw new Error(); } catch { this.list.pop(); this.n++; }",
    },
    "objects as members and as keys": {
      body: `this.jobs.add({ done: [] });
        for (const job of this.jobs) this.ages.set(job, (this.ages.get(job) ?? 0) + 1);
        for (const job of this.ages.keys()) if (job.done.push(m.n) > 2) { this.jobs.delete(job); this.ages.delete(job); }
        if (m.n === 0) { this.jobs = new Set(this.jobs); this.ages = new Map(this.ages); }`,
    },
  }),
)("agrees on %s", (_, one) => {
  expect(compare(subjectOf(one), [1])).toMatchObject({ difference: undefined, instances: 1, left: 0 });
});

/** Makes compiled code leave when its argument is true. The analysis takes it for harmless. */
const LEAVE = "const leaveIf = pure((isDue: boolean) => { const row = [0]; row[isDue ? -1 : 0] = 1; return 0; });";

it.each(
  Object.entries<Case>({
    "a round of a partitioned role": {
      declarations: LEAVE,
      members: `@Durable() private readonly hits = new Map<number, number>();
        @Every(10) sweep(): void { for (const [n, hits] of this.hits) if (hits + leaveIf(true) > 1) this.hits.delete(n); }`,
      body: "this.hits.set(m.n, (this.hits.get(m.n) ?? 0) + 1); from.told({ what: this.hits.get(m.n) });",
      plan: '{ main: { by: "n", into: 2 } }',
    },
    "a pure function that sorts its argument": {
      declarations: "const least = pure((list: number[]) => btoa(String(list.sort()[0])));",
      body: "this.list.push(m.n); from.told({ what: least(this.list) });",
    },
    "a pure function that removes from its argument": {
      declarations: "const take = pure(({ members }: { members: Set<number> }) => btoa(String(members.delete(1))));",
      body: "this.members.add(m.n); take({ members: this.members }); from.told({ what: this.members.has(1) });",
    },
    "a pure function that writes bytes": {
      declarations: "const stamp = pure((bytes: Uint8Array, n: number) => bytes.fill(n).length);",
      body: "stamp(this.bytes, m.n);",
    },
    "a pure function that changes a Map and a record": {
      declarations: `const mix = pure((entries: Map<string, number>, record: { n: number }) => {
        entries.set("n", entries.size); return btoa(String(record.n++)); });`,
      body: "const entries = new Map<string, number>(); mix(entries, this.record); from.told({ what: entries });",
    },
    "a pure function that changes the cause of an error": {
      declarations: "const print = pure(({ cause }: Error) => btoa((cause as number[]).sort().join()));",
      body: 'this.list.push(m.n); print(new Error("x", { cause: this.list }));',
    },
    "a pure function that receives a function": {
      declarations: "const grow = pure((find: () => number[]) => btoa(String(find().push(1))));",
      body: "grow(() => this.list);",
    },
    "a pure function that receives much data": {
      declarations: "const print = pure((n: number) => btoa(String(n)));",
      body: "this.n += new Array<number>(50).fill(m.n).map(print).length;",
    },
    "a write to bytes behind another type": {
      declarations: "function put(it: { [index: number]: number }, n: number) { it[0] = n; }",
      body: "put(this.bytes, m.n);",
    },
    "a named property on a new array": {
      body: "const row = [0]; this.list = row; row[m.n - 1] = 1; from.told({ what: row });",
    },
    "a named property on a removed array": {
      body: "const row = this.list; this.list = []; row[m.n - 1] = 1; this.list = row;",
    },
    "a write inside a `try`": {
      body: `from.told({ what: this.n++ });
        for (;;) try { const row = [0]; row[-1] = 1; break; } catch (error) { if ((error as Error).name !== "Error") throw error; }`,
    },
    "a write whose failure a `finally` discards": {
      body: "try { const row = [0]; row[-1] = 1; this.n++; } finally { return; }",
    },
    "an object that has the type of a reference": {
      body: `const to: Ref<Client> = { id: "", told: ({ what }) => { this.n += (what as { n: number }).n; } };
        to.told({ what: m.part });`,
    },
    "an imitated reference that a generic setter stores": {
      declarations: "function put<T, K extends keyof T>(it: T, key: K, value: T[K]) { it[key] = value; }",
      body: `const box = { to: from };
        put(box, "to", { id: "", told: ({ what }) => { this.n += (what as { n: number }).n; } });
        box.to.told({ what: m.part });`,
    },
    "an imitated reference that replaces the sender": {
      body: `var from: Ref<Client> = { id: "", told: ({ what }) => { this.n += (what as { n: number }).n; } };
        from.told({ what: m.part });`,
    },
    "a method of the role that runs on another object": {
      members: "bump(): void { this.n++; }",
      body: `const hidden = (this as unknown as { bump: number }).bump;
        [1].forEach(hidden as unknown as () => void, this.record);`,
    },
    "very many arguments": {
      body: "const all: number[] = []; this.n += all.push(...new Array<number>(20_000).fill(1));",
    },
  }),
)("leaves %s to the membrane", (_, one) => {
  const subject = subjectOf(one);
  for (const isFaultless of [false, true]) {
    const { difference, left } = compare({ ...subject, isFaultless }, [1]);
    expect(difference).toBeUndefined();
    expect(left).toBeGreaterThan(0);
  }
});
