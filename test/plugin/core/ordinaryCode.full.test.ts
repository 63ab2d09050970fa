/** Typed arrays, quoted names, stored peers and emitters. The corpus has the simulated cases. */
import { helpOf, isError, labelOf } from "../../../plugin/diagnostics/diagnostic.ts";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

interface Case {
  readonly members: string;
  readonly top?: string;
  /** The options of `main`. Without them, the role has no plan. */
  readonly main?: string;
}

const BY_KEY = `by: "key"`;

function compileCase({ members, top = "", main }: Case): CompileResult {
  const protocol = `
    import { Ask, Durable, On, Role, peer, peers, type Peers, type Ref } from "riven";
    import { EventEmitter } from "node:events";
    type Message = { key: string; other: string; n: number };
    ${top}
    @Role({ external: true })
    export abstract class Edge { abstract write(m: { text: string }): void; }
    @Role()
    export class Server { ${members} }`;
  const plan = `
    import { plan } from "riven";
    import { Server } from "./protocol.ts";
    export const network = "unordered";
    export default plan(Server, { main: { into: 2, ${main ?? ""} } });`;
  const files = { "protocol.ts": protocol, ...(main !== undefined && { "riven.plan.ts": plan }) };
  return compileProject(openInMemory(files), { emit: false });
}

function errorsOf(example: Case): readonly string[] {
  const errors = compileCase(example).diagnostics.filter(isError);
  return errors.map((error) => `${error.code} ${error.message}: ${labelOf(error)}; ${helpOf(error)}`);
}

const EDGES = "private readonly edges = peers(() => Edge);";
const CONNECTIONS = `${EDGES}
  private readonly connections = new Map<string, { edges: Peers<Edge>; id: string }>();
  @On() enter(m: Message, from: Ref<Edge>): void { this.connections.set(m.key, { edges: this.edges, id: from.id }); }`;
const COUNTS = "private readonly counts = new Map<string, number>();";

const ACCEPTED: { readonly [name: string]: Case } = {
  "a table that a module fills": {
    top: "const TABLE = new Uint32Array(4); for (let i = 0; i < 4; i++) TABLE[i] = i * i;",
    members: `${COUNTS} @On() put(m: Message): void { this.counts.set(m.key, TABLE[m.n] ?? 0); }`,
    main: BY_KEY,
  },
  "a loan of typed arrays that never change": {
    members: `private readonly vectors = new Map<string, Float32Array>();
      @On() put(m: Message): void { this.vectors.set(m.key, Float32Array.of(m.n)); }
      @On() add(m: Message): void {
        const other = this.vectors.get(m.other);
        if (other !== undefined) this.vectors.set(m.key, other.map((x) => x + 1));
      }`,
    main: `${BY_KEY}, borrows: ["add"]`,
  },
  "a quoted name in the path of a key, in a pattern and in a class": {
    top: `export class Tags { "#p": string[] = []; }`,
    members: `${COUNTS} @On() put({ filter: { "#e": event }, tags }: { filter: { "#e": string }; tags: Tags }): void {
      this.counts.set(event, tags["#p"].length);
    }`,
    main: `by: "filter.#e"`,
  },
  "a quoted name beside a private field of the role": {
    members: `#e = new Map<string, { "#e": number }>();
      @On() put(m: { "#e": string }): void { this.#e.set(m["#e"], { "#e": 1 }); }`,
    main: `by: "#e"`,
  },
  "peers in a record": {
    members: `${CONNECTIONS} @On() say(m: Message): void {
      const found = this.connections.get(m.key);
      found?.edges.at(found.id).write({ text: m.other });
    }`,
    main: BY_KEY,
  },
  "an emitter beside a durable number, without a plan": {
    top: "class Room extends EventEmitter { n = 0; }",
    members: `private readonly bus = new EventEmitter();
      private readonly rooms = new Map<string, Room>();
      @Durable() private count = 0;
      constructor() { this.bus.on("entered", () => this.count++); }
      @On() enter(m: Message): void { this.rooms.set(m.key, new Room().on("said", () => this.bus.emit("entered"))); }`,
  },
};

const REFUSED: { readonly [name: string]: readonly [Case, RegExp] } = {
  // The elements of the keys 0 and 256 are equal.
  "a key that a typed array has converted": [
    {
      members: `private readonly counts = new Map<number, number>();
        @On() put(m: Message): void { const keys = new Int8Array(1); keys[0] = m.n; this.counts.set(keys[0], 1); }`,
      main: `by: "n"`,
    },
    /^RVN3/,
  ],
  "a second view of the memory": [
    {
      members: `${COUNTS} @On() put(m: Message): void {
        this.counts.set(m.key, new Uint32Array(Float32Array.of(m.n).buffer)[0] ?? 0);
      }`,
      main: BY_KEY,
    },
    /^RVN315 .*`Float32Array.buffer`.*into a `pure` function/,
  ],
  "a typed array in a message": [
    { members: "@On() put(m: { pixels: Uint8ClampedArray }): void {}" },
    /^RVN121 .* a Uint8ClampedArray .*`Array.from`/,
  ],
  "a durable typed array": [
    { members: "@Durable() private readonly sums = new Float64Array(2);" },
    /^RVN122 .* a Float64Array/,
  ],
  "a private member in a message": [
    { top: "export class Tags { #p = 1; }", members: "@On() put(m: { tags: Tags }): void {}" },
    /^RVN121 .*a `#` member/,
  ],
  "a field that is both private and quoted": [{ members: `#n = 1; private "#n" = 2;` }, /^RVN109 .*both/],
  "a durable field with the name of an entry of the log": [{ members: `@Durable() private "#round" = 1;` }, /^RVN109/],
  "a loan of peers": [
    {
      members: `${CONNECTIONS} @On() say(m: Message): void {
        const found = this.connections.get(m.other);
        if (this.connections.has(m.key)) found?.edges.at(found.id).write({ text: "" });
      }`,
      main: `${BY_KEY}, borrows: ["say"]`,
    },
    /^RVN360 .*a part of the runtime/,
  ],
  "peers in a durable field of any type": [
    {
      members: `${EDGES} @Durable() private readonly rows = new Map<string, unknown>();
        @On() put(m: Message): void { this.rows.set(m.key, { edges: this.edges }); }`,
      main: BY_KEY,
    },
    /^RVN/,
  ],
  "an emitter of the module": [
    { top: "const bus = new EventEmitter();", members: `@On() put(m: Message): void { bus.emit(m.key); }` },
    /^RVN103/,
  ],
  "an emitter of the module with a class of its own": [
    {
      top: "class Bus extends EventEmitter {} const bus = new Bus();",
      members: `@On() put(m: Message): void { bus.emit(m.key); }`,
    },
    /^RVN103/,
  ],
  "an emitter that isolated entries share": [
    {
      top: `function create(): EventEmitter { return new EventEmitter(); }
        const bus = create();
        class Room { n = 0; constructor() { bus.on("said", () => this.n++); } }`,
      members: `private readonly rooms = new Map<string, Room>();
        @On() put(m: Message): void { this.rooms.set(m.key, new Room()); }`,
      main: `${BY_KEY}, isolated: ["rooms"]`,
    },
    /^RVN103/,
  ],
  "one emitter for all keys": [
    {
      members: "private readonly bus = new EventEmitter(); @On() put(m: Message): void { this.bus.emit(m.key); }",
      main: BY_KEY,
    },
    /^RVN122 .*one emitter for each key/,
  ],
  "emitters in entries that are not isolated": [
    {
      members: `private readonly rooms = new Map<string, EventEmitter>();
        @On() put(m: Message): void { this.rooms.set(m.key, new EventEmitter()); }`,
      main: BY_KEY,
    },
    /^RVN122 .*isolated: \["rooms"\]/,
  ],
};

describe("ordinary code", () => {
  it.each(Object.entries(ACCEPTED))("may have %s", (_, example) => {
    expect(errorsOf(example)).toEqual([]);
  });

  it.each(Object.entries(REFUSED))("is refused for %s", (_, [example, pattern]) => {
    expect(errorsOf(example)[0]).toMatch(pattern);
  });
});
