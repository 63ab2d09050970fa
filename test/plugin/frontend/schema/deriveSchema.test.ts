import { rmSync } from "node:fs";
import type { ProtocolSchema } from "../../../../decorators/schema.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { deriveSchema, schemaOfFolder } from "../../../../plugin/frontend/schema/deriveSchema.ts";
import { findMismatch } from "../../../../runtime/schema/findMismatch.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

function schemaOf(source: string): ProtocolSchema {
  const imports = `import { Durable, GrowMap, MaxReg, On, peer, Role, type Ref } from "riven";\n`;
  const open = openInMemory({ "protocol.ts": imports + source });
  return deriveSchema(open, readProtocol(open));
}

const DECLARATIONS = `
  enum Colour { Red, Green = "green" }
  interface Tree { label: string; children: Tree[] }
  interface Nest<T> { value?: T; inner?: Nest<T[]> }
  type Forest = Forest[];
  type Box<T> = readonly [T];
  interface Row extends Array<number> {}
  namespace Own { export interface Set<T> { only: T } }
  declare const brand: unique symbol;`;

/** A type, values that have it, and values that do not. */
const TYPES: readonly (readonly [string, readonly unknown[], readonly unknown[]])[] = [
  ["string", ["", "1"], [1, null, undefined]],
  ["boolean | null", [true, false, null], [0, undefined]],
  ["true | 3 | 'a' | -5n", [true, 3, "a", -5n], [false, 4, "b", 5n]],
  ["Colour", [0, "green"], [1, "Red"]],
  ["`user-${number}.${string}`", ["user-1.", "user-2.5.x"], ["user-.x", "user-1x", 1]],
  ["string & { readonly [brand]: 'id' }", ["a"], [{}]],
  ["{ a: 1 } & { b?: 2 }", [{ a: 1 }, { a: 1, b: 2 }], [{ b: 2 }, { a: 1, b: null }]],
  ["readonly [string, number?]", [["a"], ["a", 1]], [[], ["a", "b"], ["a", 1, 2]]],
  [
    "[string, ...number[], null]",
    [
      ["a", null],
      ["a", 1, 2, null],
    ],
    [["a"], ["a", 1], ["a", null, null]],
  ],
  ["ReadonlyMap<string, Set<number>>", [new Map([["a", new Set([1])]])], [{}, new Map([["a", new Set(["1"])]])]],
  ["Record<number, string>", [{}, { 1: "a" }], [{ a: "a" }, { 1: 1 }, []]],
  ["Partial<Record<'a' | 'b', number>>", [{}, { b: 1 }], [{ a: "1" }]],
  ["Uint8Array", [new Uint8Array(1)], [[0], new Int8Array(1)]],
  ["Row", [[1]], [["1"]]],
  ["Own.Set<number>", [{ only: 1 }], [new Set([1])]],
  [
    "Tree",
    [{ label: "a", children: [{ label: "b", children: [] }] }],
    [{ label: "a", children: [{ label: 1, children: [] }] }],
  ],
  ["Nest<string>", [{ inner: { value: ["a"] } }], [{ inner: { value: "a" } }]],
  ["{ id: string } & object", [{ id: "a" }], [{ id: 1 }, []]],
  ["string[] & { 0: string }", [["a"], ["a", "b"]], [[], ["a", 1]]],
  ["number[] & { 0: unknown }", [[1]], [[], ["a"]]],
  ["number[] & { length: 1 | 2 }", [[1], [1, 2]], [[], [1, 2, 3], ["a"]]],
  ["Uint8Array & { length: 2 | 32 }", [new Uint8Array(2), new Uint8Array(32)], [new Uint8Array(31), [0, 0]]],
  ["Uint8Array & { brand: 'hash' }", [new Uint8Array(1)], [{ brand: "hash" }]],
  ["number[] & [1, ...number[]]", [[1, 2]], [[], [2]]],
  ["ReadonlySet<1 | 2> & ReadonlySet<1>", [new Set([1])], [new Set([2])]],
  ["{ at: [{ n: 1 }] } & { at: [{ n: 1 }] }", [{ at: [{ n: 1 }] }], [{ at: [{ n: 2 }] }]],
  ["Map<1, { n: 1 }> & Map<1, { n: 1 }>", [new Map([[1, { n: 1 }]])], [new Map([[1, {}]])]],
  ["Forest & { brand: 'forest' }", [[[], [[]]]], [[1]]],
  ["Record<string & { brand(): void }, number>", [{ a: 1 }], [{ a: "1" }]],
  ["`${number}`", [".5", "1E3", "-2."], ["", "."]],
  ["Box<Box<Box<Box<Box<Box<Box<1>>>>>>>", [[[[[[[[1]]]]]]]], [[[[[[[null]]]]]]]],
  ["unknown", [1, null, {}], []],
  ["never", [], [undefined]],
];

describe("deriveSchema", () => {
  const handlers = TYPES.map(([type], i) => `@On() h${String(i)}(m: ${type}, _: Ref<Hub>): void {}`).join("\n");
  const derived = schemaOf(`${DECLARATIONS}\n@Role() export class Hub {\n${handlers}\n}`);
  const { roles, definitions } = JSON.parse(JSON.stringify(derived)) as ProtocolSchema;

  it.each(TYPES.map((row, i) => [...row, i] as const))("describes %s", (_, valid, invalid, i) => {
    const payload = roles["Hub"]?.handlers[`h${String(i)}`]?.payload;
    if (payload === undefined) throw new Error("The handler has no payload schema.");
    const matches = (value: unknown): boolean => findMismatch(payload, value, definitions) === undefined;
    expect([...valid, ...invalid].filter(matches)).toEqual(valid);
  });

  it("describes constructor parameters and the stored content of durable fields", () => {
    const { roles } = schemaOf(`@Role() export class Hub {
      @Durable() private readonly highest = new GrowMap<string, MaxReg<0>>(() => new MaxReg(0));
      private volatile = 0;
      constructor(private readonly quorum: number, log: () => void = () => {}) {}
    }`);
    const register = { kind: "object", properties: [{ name: "value", schema: { kind: "number" } }] };
    expect(roles["Hub"]).toMatchObject({
      parameters: [
        { name: "quorum", schema: { kind: "number" } },
        { name: "log", schema: { kind: "opaque" }, optional: true },
      ],
      durable: { highest: { name: "GrowMap", content: { kind: "map", value: { name: "MaxReg", content: register } } } },
    });
    expect(Object.keys(roles["Hub"]?.durable ?? {})).toEqual(["highest"]);
  });

  it("instantiates the type parameters of a base class", () => {
    const { roles } = schemaOf(`class Base<T> { @On() put(m: T): void {} }
      @Role() export class Hub extends Base<number> {}`);
    expect(roles["Hub"]?.handlers["put"]?.payload).toEqual({ kind: "number" });
  });

  it("keeps null in a project without strictNullChecks", () => {
    const source = `import { On, Role } from "riven";
      @Role() export class Hub { @On() put(m: Map<string, string | null>): void {} }`;
    const root = writeTemporaryProject({ "protocol.ts": source }, { strict: false, exactOptionalPropertyTypes: false });
    const roles = schemaOfFolder(root)?.roles ?? {};
    rmSync(root, { recursive: true });
    expect(roles["Hub"]?.handlers["put"]?.payload).toMatchObject({
      value: { kind: "union", members: [{ kind: "null" }, { kind: "string" }] },
    });
  });

  it.each([true, false])("lets a role reply with nothing only without strictNullChecks (strict: %s)", (strict) => {
    const source = `import { Ask, On, peer, Role } from "riven";
      @Role({ external: true, asks: ["load"] }) export abstract class Disk { abstract load(m: {}): Promise<string>; }
      @Role() export class Store {
        private readonly names: Record<string, string> = {};
        @Ask() async find(m: { id: string }): Promise<string> { return this.names[m.id]!; }
        @Ask() tally(): Map<string, number> { return new Map(); }
        @Ask() vote(): { term: number; log: { by: string }[] } { return { term: 1, log: [] }; }
      }
      @Role() export class Audit { @On() record(m: { name: string }): void {} }
      @Role() export class Front {
        private readonly store = peer(() => Store);
        private readonly audit = peer(() => Audit);
        @On() async go(m: { id: string }): Promise<void> { this.audit.record({ name: await this.store.find(m) }); }
      }`;
    const root = writeTemporaryProject({ "protocol.ts": source }, { strict, exactOptionalPropertyTypes: false });
    const roles = schemaOfFolder(root)?.roles ?? {};
    rmSync(root, { recursive: true });
    const admitted = (role: string, handler: string): readonly unknown[] => {
      const reply = roles[role]?.handlers[handler]?.reply;
      return ["a", 1, null, undefined].filter((value) => reply && findMismatch(reply, value) === undefined);
    };
    expect(admitted("Store", "find")).toEqual(strict ? ["a"] : ["a", null, undefined]);
    const vote = roles["Store"]?.handlers["vote"]?.reply;
    const votes = [{ term: null, log: [{}, null] }, { term: "1" }];
    expect(votes.map((value) => vote && findMismatch(vote, value) === undefined)).toEqual([!strict, false]);
    const tally = roles["Store"]?.handlers["tally"]?.reply;
    expect(tally && findMismatch(tally, new Map([[null, 1]])) === undefined).toBe(!strict);
    expect(admitted("Disk", "load")).toEqual(["a"]);
    // The analysis knows that the name may be missing, so the next receiver validates it.
    expect(roles["Audit"]?.handlers["record"]?.unproven).toEqual(strict ? undefined : ["Front"]);
  });

  it("counts a send inside a foreign decorator as one of the decorated role", () => {
    const { roles } = schemaOf(`@Role({ external: true }) export abstract class Client {}
      function audited(method: (this: Front, m: {}) => void, _: ClassMethodDecoratorContext) {
        return function (this: Front, m: {}): void { this.audit.record(m); method.call(this, m); };
      }
      @Role() export class Audit { @On() record(m: {}): void {} }
      @Role() export class Front {
        readonly audit = peer(() => Audit);
        @On() @audited erase(m: {}): void {}
      }`);
    expect(roles["Audit"]?.handlers["record"]?.senders).toEqual(["Front"]);
  });

  it("lists the roles that may send to each handler", () => {
    const { roles } = schemaOf(`@Role({ external: true }) export abstract class Client {}
      @Role() export class Front {
        private readonly back = peer(() => Back);
        @On() put(m: {}): void { this.back.store(m); }
      }
      @Role() export class Back {
        @On() store(m: {}): void {}
        @On() read(m: {}, from: Ref<Client | Front>): void {}
      }`);
    expect(roles["Front"]?.handlers).toMatchObject({ put: { senders: ["Client"] } });
    expect(roles["Back"]?.handlers).toMatchObject({
      store: { senders: ["Front"] },
      read: { senders: ["Client", "Front"] },
    });
  });
});

it("admits no value of a type that does not resolve, but every value of `any`", () => {
  const { roles } = schemaOf(`import type { Gone } from "./gone.ts";
    @Role() export class Node { @Durable() private a?: any; @Durable() private b = new Map<string, Gone>(); }`);
  expect(roles["Node"]?.durable).toMatchObject({ a: { kind: "unknown" }, b: { value: { kind: "opaque" } } });
});

it("describes an infinite literal as opaque, because JSON would turn it into null", () => {
  const schema = schemaOf("@Role() export class Server { @On() step(_: { value: 1e999 }): void {} }");
  expect(schema.roles["Server"]?.handlers["step"]?.payload).toMatchObject({
    properties: [{ schema: { kind: "opaque" } }],
  });
});

it("describes the reply of a request that is analysed by its variants", () => {
  const { roles } = schemaOf(`import { Ask } from "riven";
    @Role() export class Shelf {
      private count = 0;
      @Ask() use(m: { kind: "add"; amount: number } | { kind: "get" }): number {
        if (m.kind === "add") this.count += m.amount;
        return this.count;
      }
    }`);
  expect(roles["Shelf"]?.handlers["use"]?.reply).toEqual({ kind: "number" });
});
