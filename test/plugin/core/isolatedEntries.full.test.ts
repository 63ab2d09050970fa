/** The ways in which isolated entries may and may not meet the rest of a role. The corpus has the simulated cases. */
import { helpOf, isError, labelOf } from "../../../plugin/diagnostics/diagnostic.ts";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const PACKAGE = `
  export interface Hit { id: string; score: number; tags: string[] }
  export class Index {
    constructor(options?: object);
    static load(text: string): Index;
    size: number;
    owner: unknown;
    ready: Promise<void>;
    add(doc: unknown): void;
    search(text: string, options?: object): Hit[];
    on(event: string, listener: (hit: Hit) => unknown): void;
    compact(): Promise<void>;
  }
  export function encode(index: Index): Uint8Array;
  export function nextId(): string;
  export function track(value: unknown): void;`;

interface Case {
  /** The body of a handler that has found `index` under `m.key`. */
  readonly body?: string;
  readonly members?: string;
  readonly top?: string;
  /** Further options of `main`. */
  readonly options?: string;
}

function compileCase({ body = "", members = "", top = "", options = "" }: Case, fixes = false): CompileResult {
  const protocol = `
    import { Ask, Durable, Every, Fifo, On, OnRecover, Role, peers, pure, type Ref } from "riven";
    import { encode, Index, nextId, track, type Hit } from "engine";
    type Doc = { id: string; tags: string[] };
    type Message = { key: string; other: string; doc: Doc };
    const OPTIONS = { fields: ["id"], split: (text: string) => text.split(" ") };
    ${top}
    @Role({ external: true })
    export abstract class Client { abstract changed(m: { id: string }): void; }
    @Role()
    export class Search {
      private readonly indexes = new Map<string, Index>();
      ${members}
      @Ask() use(m: Message, from: Ref<Client>): unknown {
        let index = this.indexes.get(m.key);
        if (index === undefined) this.indexes.set(m.key, (index = new Index(OPTIONS)));
        ${body}
        return undefined;
      }
    }`;
  const plan = `
    import { plan } from "riven";
    import { Search } from "./protocol.ts";
    export const network = "unordered";
    export default plan(Search, { main: { by: "key", into: 2, isolated: ["indexes"], ${options} } });`;
  const files = { "protocol.ts": protocol, "riven.plan.ts": plan, "node_modules/engine/index.d.ts": PACKAGE };
  const result = compileProject(openInMemory(files), { emit: false, fixes });
  texts.set(result, protocol);
  return result;
}

const texts = new WeakMap<CompileResult, string>();

/** Prints each error as its code, the text that it marks, its label and its help. */
function errorsOf(example: Case): readonly string[] {
  const result = compileCase(example);
  return result.diagnostics.filter(isError).map((error) => {
    const marked = texts.get(result)?.slice(error.span.start, error.span.end) ?? "";
    return `${error.code} at ${marked}: ${labelOf(error)}; ${helpOf(error)}`;
  });
}

const VOLATILE = "private readonly rows = new Map<string, any>();";
const DURABLE = "@Durable() private readonly docs = new Map<string, Doc>();";
const RECOVER = "@OnRecover() rebuild(): void { for (const [key, doc] of this.docs)";
const REBUILD = "const index = new Index(); index.add(structuredClone(doc)); this.indexes.set(key, index);";
const OPTIONS_OF_ALL = `private options = { n: 0 }; @On() configure(m: { n: number }): void { this.options = { n: m.n }; }`;

const ACCEPTED: { readonly [name: string]: Case } = {
  "a whole payload": { body: "index.add(m);" },
  "a total of the lengths of arrays that entries have received": {
    members: `private readonly sizes = new Map<string, number>();
      @Ask() total(): number { let sum = 0; for (const size of this.sizes.values()) sum += size; return sum; }`,
    body: "index.add(m.doc.tags); this.sizes.set(m.key, (this.sizes.get(m.key) ?? 0) + m.doc.tags.length);",
  },
  "a module's function that splits by a global regular expression": {
    top: 'const WORD = /\\w+/g; const words = (text: string) => /^a/.test(text.replace(WORD, ""));',
    body: "index.add({ words });",
  },
  "a key that is read after a part of the payload was passed": {
    members: VOLATILE,
    body: "index.add(m.doc); this.rows.set(m.key, index.size);",
  },
  "a result in a reply, a message and a text": {
    body: "from.changed({ id: `${index.size}` }); if (index.size > 1) return { hits: index.search(JSON.stringify(m.doc)) };",
  },
  "loops over a result": {
    body: `let sum = 0; const ids: string[] = [];
      for (const { id, score } of index.search("a")) { sum += score; ids.push(id); }
      index.search("b").forEach((hit) => { sum += hit.score; });
      const [first] = index.search("c");
      return [sum, ids, { ...first }, index.search("d").slice(0, 9).map(({ id }) => ({ id })), Object.keys(index)];`,
  },
  "a function inside the options of a call": {
    body: `return index.search("a", { filter: (hit: Hit) => hit.id === m.other });`,
  },
  "functions of the package": {
    body: `this.indexes.set(m.key, Index.load(m.other)); return Buffer.from(encode(index)).toString("base64");`,
  },
  "an object of the package that joins an entry": { body: "index.add([new Index()]);" },
  "state of the same key, in both directions": {
    members: VOLATILE,
    body: `index.add(this.rows.get(m.key)); this.rows.set(m.key, index.search("a"));`,
  },
  "an instance of the author's class": {
    top: "class Row { constructor(readonly id: string) {} text(): string { return this.id; } }",
    body: "index.add(new Row(m.other));",
  },
  "a caught exception": {
    body: "try { index.add(m.doc); } catch (error) { return error instanceof Error ? error.message : String(error); }",
  },
  "copies in a durable field": {
    members: `${DURABLE} @Durable() private readonly hits = new Map<string, unknown>();`,
    body: `this.docs.set(m.key, m.doc); index.add(structuredClone(m.doc));
      this.hits.set(m.key, [Number(index.size), structuredClone(index.search("a"))]);`,
  },
  "a listener that sends and uses the state of its key": {
    members: VOLATILE,
    body: `index.on("hit", (hit) => { this.rows.set(m.key, hit); from.changed({ id: hit.id }); });`,
  },
  "a recovery with a `try` for each key": {
    members: `${DURABLE} ${RECOVER} try { ${REBUILD} } catch {} }`,
    body: "this.docs.set(m.key, m.doc);",
  },
  "a periodic handler with a `try` for each key": {
    members: "@Every(1000) tidy(): void { for (const index of this.indexes.values()) try { index.add(1); } catch {} }",
  },
  "a total over a Map of numbers beside the entries": {
    members: `private readonly sizes = new Map<string, number>();
      @Ask() total(): number { let sum = 0; for (const size of this.sizes.values()) sum += size; return sum; }`,
    body: "this.sizes.set(m.key, index.size | 0);",
  },
  "a count of the entries": { members: "@Ask() count(): number { return this.indexes.size; }" },
};

const REFUSED: { readonly [name: string]: Case & { readonly error: RegExp } } = {
  "a loan of the entries": {
    members:
      "@Ask() total(): number { let sum = 0; for (const index of this.indexes.values()) sum += index.size; return sum; }",
    options: 'borrows: ["total"]',
    error: /^RVN360 at index.size: .*cannot be copied/,
  },
  "a total over the entries, without `borrows`": {
    members:
      "@Ask() total(): number { let sum = 0; for (const index of this.indexes.values()) sum += index.size; return sum; }",
    error: /`Map` of numbers beside the entries/,
  },
  "a total over numbers that have only their declared type": {
    members: `private readonly sizes = new Map<string, number>();
      @Ask() total(): number { let sum = 0; for (const size of this.sizes.values()) sum += size; return sum; }`,
    body: "this.sizes.set(m.key, index.size);",
    error: /^RVN302 .*`sizes.set\(key, entry.size \| 0\)`/,
  },
  "a loan of results": {
    members: `${VOLATILE} @Ask() all(): number { let n = 0; for (const row of this.rows.values()) n += row.length; return n; }`,
    body: `this.rows.set(m.key, index.search("a"));`,
    options: 'borrows: ["all"]',
    error: /^RVN360 /,
  },
  "an entry that moves to another key": {
    body: "this.indexes.set(m.other, index); this.indexes.delete(m.key);",
    options: 'borrows: ["use"]',
    error: /^RVN360 /,
  },
  "a result under another key": {
    members: VOLATILE,
    body: `this.rows.set(m.other, index.search("a"));`,
    error: /^RVN30/,
  },
  "an exception under another key": {
    members: VOLATILE,
    body: "try { index.add(1); } catch (error) { this.rows.set(m.other, error); }",
    error: /^RVN30/,
  },
  "one payload for every entry": {
    members:
      "@On() all(m: { doc: Doc }): void { for (const index of this.indexes.values()) try { index.add(m.doc); } catch {} }",
    error: /^RVN3/,
  },
  "one object for every entry of a periodic handler": {
    members: `@Every(1000) tidy(): void {
      const seen: string[] = [];
      for (const index of this.indexes.values()) try { index.add(seen); } catch {}
    }`,
    error: /^RVN302 /,
  },
  "a key that the entry may have changed": {
    members: VOLATILE,
    body: "index.add(m); this.rows.set(m.key, 1);",
    error: /^RVN304 .*into a constant/,
  },
  "a branch that only the entry's change of an argument opens": {
    members: "private total = 0; @Ask() read(m: { key: string }): number { return this.total; }",
    body: "const flags = { done: false }; index.add(flags); if (flags.done) this.total *= 2;",
    error: /^RVN3/,
  },
  "such a branch, if the argument holds a function": {
    members: "private total = 0; @Ask() read(m: { key: string }): number { return this.total; }",
    body: "const flags = { done: false, test: () => true }; index.add(flags); if (flags.done) this.total *= 2;",
    error: /^RVN3/,
  },
  "a result in a durable field, despite its type": {
    members: "@Durable() private readonly sizes = new Map<string, number>();",
    body: "this.sizes.set(m.key, index.size);",
    error: /^RVN370 at this.sizes.set.*`Number`/,
  },
  "a part of a result in a durable record": {
    members: DURABLE,
    body: `for (const hit of index.search("a")) this.docs.set(m.key, { id: String(hit.id), tags: hit.tags });`,
    error: /^RVN370 /,
  },
  "an exception in a durable field": {
    members: "@Durable() private readonly errors = new Map<string, unknown>();",
    body: "try { index.add(1); } catch (error) { this.errors.set(m.key, (error as { data: unknown }).data); }",
    error: /^RVN370 /,
  },
  "a result that passes through `pure` into a durable field": {
    top: "const tagsOf = pure((hit: Hit): string[] => hit.tags);",
    members: DURABLE,
    body: `this.docs.set(m.key, { id: "", tags: tagsOf(index.search("a")[0]!) });`,
    error: /^RVN370 /,
  },
  "a payload that is also durable": {
    members: DURABLE,
    body: "this.docs.set(m.key, m.doc); index.add(m.doc);",
    error: /^RVN370 at m.doc: .*durable object/,
  },
  "a shallow copy of a durable object": {
    members: DURABLE,
    body: "index.add({ ...this.docs.get(m.key) }); this.docs.set(m.key, m.doc);",
    error: /^RVN370 .*durable object/,
  },
  "a durable object that enters an argument afterwards": {
    members: DURABLE,
    body: "const box: unknown[] = []; index.add(box); this.docs.set(m.key, m.doc); box.push(m.doc);",
    error: /^RVN370 at box: .*durable object/,
  },
  "a durable object that a callback returns": {
    members: DURABLE,
    body: `this.docs.set(m.key, m.doc); index.on("miss", () => this.docs.get(m.key));`,
    error: /^RVN370 .*durable object/,
  },
  "a durable object that a callback throws": {
    members: DURABLE,
    body: `this.docs.set(m.key, m.doc); index.on("miss", () => { throw this.docs.get(m.key); });`,
    error: /^RVN370 .*durable object/,
  },
  "a durable object that a listener has captured": {
    members: DURABLE,
    body: `const doc = { id: "", tags: [] }; this.docs.set(m.key, doc); index.on("hit", (hit) => { doc.id = String(hit.id); });`,
    error: /^RVN370 .*captured a durable object/,
  },
  "a field of the constructor": {
    members: "private readonly options = { n: 0 };",
    body: "index.owner = { options: this.options };",
    error: /^RVN370 .*all keys share/,
  },
  "a replicated field": {
    members: OPTIONS_OF_ALL,
    body: "index.add(this.options);",
    error: /^RVN370 at this.options: /,
  },
  "a replicated field behind the state of a key": {
    members: `${VOLATILE} ${OPTIONS_OF_ALL} @On() keep(m: { key: string }): void { this.rows.set(m.key, [this.options]); }`,
    body: "index.add(this.rows.get(m.key));",
    error: /^RVN370 .*all keys share/,
  },
  "an element of a replicated list": {
    members: "private readonly rules: Doc[] = []; @On() rule(m: { doc: Doc }): void { this.rules.push(m.doc); }",
    body: "index.add([...this.rules]);",
    error: /^RVN3/,
  },
  "the role": { body: "index.add({ role: this });", error: /^RVN370 .*`this`/ },
  "a `Ref`": { body: "index.add(from);", error: /^RVN370 at from: / },
  "an iterator": { body: "index.add(m.doc.tags.values());", error: /^RVN370 .*iterator/ },
  "an object of a package in a module": {
    top: "const SHARED = new Index();",
    body: "index.add(SHARED);",
    error: /^RVN315 /,
  },
  "such an object as an entry": {
    top: "const SHARED = new Index();",
    body: "this.indexes.set(m.key, SHARED);",
    error: /^RVN315 /,
  },
  "a module's function that changes a variable": {
    top: "let calls = 0; const count = (): number => calls++;",
    body: "index.add({ count });",
    error: /^RVN108 /,
  },
  "a global regular expression": {
    top: "const WORD = /a/g;",
    body: "index.add({ word: WORD });",
    error: /^RVN315 .*remembers its last match/,
  },
  "a module's function that tests a global regular expression": {
    top: "const WORD = /a/g; const hasWord = (text: string): boolean => WORD.test(text);",
    body: "index.add({ hasWord });",
    error: /^RVN315 .*remembers its last match/,
  },
  "a module's function that uses the global object": {
    top: "const count = (): number => ((globalThis as any).calls ??= 0);",
    body: "index.add({ count });",
    error: /^RVN315 .*global object/,
  },
  "an object of the package that is no entry": { body: "return new Index().size;", error: /^RVN315 at new Index\(\)/ },
  "a function of the package without an entry": { body: "index.add(nextId());", error: /^RVN315 / },
  "a function of the package with an argument of an entry": {
    body: "index.add(m.doc); track(m.doc);",
    error: /^RVN315 /,
  },
  "a listener that changes a shared field": {
    members: `private last = ""; @Ask() read(m: { key: string }): string { return this.last; }`,
    body: `index.on("hit", (hit) => { this.last = String(hit.id); });`,
    error: /^RVN3/,
  },
  "a listener that reads a replicated field": {
    members: OPTIONS_OF_ALL,
    body: `index.on("hit", () => this.options.n);`,
    error: /^RVN370 at this.options.*all keys share `options`/,
  },
  "a listener that starts a timer": {
    body: `index.on("hit", () => { setTimeout(() => from.changed({ id: "" }), 1); });`,
    error: /^RVN370 at setTimeout/,
  },
  "an `async` listener": { body: `index.on("hit", async () => undefined);`, error: /^RVN370 .*promise/ },
  "an awaited promise": {
    members:
      "@Ask() async tidy(m: { key: string }): Promise<void> { await (this.indexes.get(m.key) as any).compact(); }",
    error: /^RVN370 .*promise/,
  },
  "a returned promise": { body: "return index.ready;", error: /^RVN370 at index.ready: .*promise/ },
  "a reaction to a promise": {
    body: `index.compact().then(() => from.changed({ id: "" }));`,
    error: /^RVN101 /,
  },
  "a recovery without a `try`": {
    members: `${DURABLE} ${RECOVER} { ${REBUILD} } }`,
    body: "this.docs.set(m.key, m.doc);",
    error: /^RVN334 .*put a `try` around/,
  },
  "an entry of the constructor": {
    members: `constructor() { this.indexes.set("a", new Index()); }`,
    error: /^RVN371 .*empty `Map`/,
  },
  "a `@Fifo` handler": { members: "@Fifo() @On() note(m: { key: string }): void {}", error: /^RVN371 at note/ },
};

it.each(Object.entries(ACCEPTED))("accepts %s", (_, example) => {
  expect(errorsOf(example)).toEqual([]);
});

it.each(Object.entries(REFUSED))("refuses %s", (_, example) => {
  expect(errorsOf(example)[0]).toMatch(example.error);
});

it.each([
  ["a block", `${DURABLE} ${RECOVER} { ${REBUILD} } }`],
  ["a statement", `${DURABLE} ${RECOVER} this.indexes.set(key, Index.load(doc.id)); }`],
  ["a callback", `${DURABLE} @OnRecover() rebuild(): void { this.docs.forEach((doc, key) => { ${REBUILD} }); }`],
  [
    "a helper",
    `${DURABLE} @OnRecover() start(): void { this.load(); } private load(): void { for (const [key, doc] of this.docs) { ${REBUILD} } }`,
  ],
  ["a periodic handler", "@Every(1000) tidy(): void { for (const index of this.indexes.values()) index.add(1); }"],
])("offers a `try` for each key around %s", (_, members) => {
  const body = members.includes(DURABLE) ? "this.docs.set(m.key, m.doc);" : "";
  const { diagnostics } = compileCase({ members, body }, true);
  expect(diagnostics.find(isError)?.fixes[0]?.edits).toMatchObject([
    { newText: expect.stringContaining("try {") as string },
  ]);
});

it("counts the sends of a listener for every handler that uses an entry", () => {
  const { protocol } = compileCase({
    members: `@On() edit(m: { key: string }): void { this.indexes.get(m.key)?.add(1); }
      @On() drop(m: { key: string }): void { this.indexes.delete(m.key); }`,
    body: `index.on("hit", (hit) => from.changed({ id: hit.id }));`,
  });
  const senders = protocol.roles
    .flatMap(({ handlers }) => handlers)
    .filter(({ body }) => body?.effects.some(({ kind }) => kind === "send"));
  expect(senders.map(({ name }) => name)).toEqual(["edit", "use"]);
});

it("does not let the runtime freeze a payload that an entry receives", () => {
  const { protocol } = compileCase({ body: "index.add(m.doc);" });
  expect(protocol.roles.find(({ name }) => name === "Search")?.handlers[0]?.isPayloadChanged).toBe(true);
});
