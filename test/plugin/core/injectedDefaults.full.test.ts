/** Stores and clocks that a constructor receives, with or without a default. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import {
  clocked,
  NOW,
  expectTwins,
  expectServiceVerified,
  type Service,
  type Twins,
} from "../../support/keyedService.ts";

afterAll(removeScratchFolder);

const injected = (key: string): Service => ({
  top: `export class Store {
    private readonly data = new Map<string, number>();
    add(key: string, n: number): number { return this.data.set(key, (this.data.get(key) ?? 0) + n).get(key)!; }
  }`,
  fields: "@Durable() private readonly store: Store; constructor(store = new Store()) { this.store = store; }",
  body: `return this.store.add(${key}, m.n);`,
});

const withOptions = (clock: string): Service =>
  clocked(
    `private readonly o: { ttl?: number; ${clock}: () => number } = { clock: Math.random }`,
    "(this.o.clock ?? Date.now)()",
  );

const adapted = (key: string, clause = "implements Store"): Service => ({
  top: `export interface Store { add: (key: string, n: number) => Promise<number>; close?: () => void }
  export class Memory ${clause} {
    private readonly data = new Map<string, number>();
    async add(key: string, n: number): Promise<number> { return this.data.set(key, (this.data.get(key) ?? 0) + n).get(key)!; }
  }`,
  fields: "constructor(private readonly store: Store) {}",
  body: `return await this.store.add(${key}, m.n);`,
});

it.each<Twins>([
  ["a durable store that may be injected", injected("m.k"), injected('"all"'), "RVN301"],
  ["an injected clock", NOW, clocked("private readonly now: () => number", "this.now()"), "RVN315"],
  [
    "a default that counts",
    NOW,
    clocked("private n = 0, private readonly now = () => this.n++", "this.now()"),
    "RVN301",
  ],
  [
    "a clock among options",
    withOptions("clock?"),
    clocked("private readonly o: { clock: () => number }", "this.o.clock()"),
    "RVN315",
  ],
  [
    "options with a default",
    withOptions("clock"),
    clocked("private readonly o: { ttl: number; clock: () => number }", "this.o.clock()"),
    "RVN315",
  ],
  ["an interface whose methods are properties", adapted("m.k"), adapted('"all"'), "RVN301"],
  ["the class that implements it", adapted("m.k"), adapted("m.k", ""), "RVN315"],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  ["injected-durable-store", injected("m.k")],
  ["injected-clock", NOW],
])("verifies the rewrite of %s", expectServiceVerified);
