/** Handlers that take the properties of their payload as separate arguments. */
import { applyFixes } from "../../../../plugin/applyFixes.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const ANY_KEY = "{ main: { into: 3 } }";
const COUNTS = `private readonly counts = new Map<string, number>();
  @Ask({ parameters: ["key"] }) get(key: string): number { return this.counts.get(key) ?? 0; }`;
const ADD = `@Ask({ parameters: ["amount", "key"] }) add(amount = 1, key: string): number {
    this.counts.set(key, this.get(key) + amount);
    return this.get(key);
  }`;

describe("a plan", () => {
  it("partitions by a parameter, and runs a durable sweep on every partition", () =>
    expectVerified(
      `@Durable() ${COUNTS} ${ADD}
      @On({ parameters: ["least"] }) prune(least: number): void {
        for (const [key, count] of this.counts) if (count < least) this.counts.delete(key);
      }`,
      '{ main: { by: "key", into: 3 } }',
    ));

  it("computes a key from a parameter and from a column of the same name", () =>
    expectVerified(
      `private readonly seen = new Set<string>();
      @Ask({ parameters: ["key"] }) has(key: string): boolean { return this.seen.has(key.trim()); }
      @Ask() add(m: { key: string }): void { this.seen.add(m.key.trim()); }`,
      "{ main: { by: (m) => m.key.trim(), into: 3 } }",
    ));

  it("partitions by a parameter with a default", () =>
    expectVerified(
      `${COUNTS} @On({ parameters: ["key"] }) reset(key = "all"): void { this.counts.set(key, 1); }`,
      ANY_KEY,
    ));

  it("forwards parameters to a moved statement", () =>
    expectVerified(
      `${COUNTS} @On({ parameters: ["key", "to", "count"] }) set(key: string, to: string, count = 1): void {
        this.counts.set(key, count);
        this.clients.at(to).got({ text: key + String(count) });
      }`,
      '{ sender: { moves: ["set -> Client.got"], by: "key", into: 2 } }',
    ));

  it("follows the arguments that one node passes to another", () =>
    expectVerified(
      `${COUNTS} ${ADD} private readonly servers = peers(() => Server);
      @Ask({ parameters: ["key"] }) spread(key: string): Promise<number[]> {
        return Promise.all([...this.servers].map((server) => server.add(2, key)));
      }`,
      ANY_KEY,
    ));

  it.each([
    ["RVN303", '@On({ parameters: ["a", "b"] }) copy(a: string, b: string): void { this.counts.set(b, this.get(a)); }'],
    ["RVN310", '@On({ parameters: ["key"] }) set(key?: string): void { this.counts.set(key!, 1); }'],
    ["RVN310", '@On({ parameters: ["key"] }) set(key: string | null = ""): void { this.counts.set(key!, 1); }'],
  ])("is refused with %s for `%s`", (code, member) => {
    expect(codesOf(`${COUNTS} ${member}`, ANY_KEY)).toEqual([code]);
  });
});

describe("the language", () => {
  it.each([
    ["RVN112", "@On() set(key: string, count: number): void { this.counts.set(key, count); }"],
    ["RVN112", "@On() set(m?: { key: string }): void {}"],
    ["RVN112", '@On({ parameters: ["b", "a"] }) set(a: string, b: string): void {}'],
    ["RVN112", '@On({ parameters: ["a"] }) set(a: string, b: string): void {}'],
    ["RVN112", '@On({ parameters: ["a", "b"] }) set(a: string): void {}'],
    ["RVN112", '@On({ parameters: ["a,b"] }) set(a: string, b: string): void {}'],
    ["RVN112", '@On({ parameters: [null as never, "a"] }) set(a: string): void {}'],
    ["RVN112", '@On({ parameters: ["valueOf"] }) set(valueOf: string): void {}'],
    ["RVN112", '@On({ parameters: ["keys"] }) set(...keys: string[]): void {}'],
    ["RVN121", '@On({ parameters: ["key", "done"] }) set(key: string, done: () => void): void {}'],
    ["RVN112", '@On({ parameters: ["key", "from"] }) set(key: string, from: Ref<Client>): void {}'],
    ["RVN112", '@On({ parameters: ["key"] }) set(key: string, from: Ref<Client>): void {}'],
  ])("reports %s for `%s`", (code, member) => {
    expect(codesOf(`${COUNTS} ${member}`, ANY_KEY)).toEqual([code]);
  });

  it("lists the parameters of all handlers in one fix", () => {
    const { files } = serverFixture(
      `${COUNTS}
      @On() a(key: string, { count }: { count: number }): void { this.counts.set(key, count); }
      @Ask({ deadline: 9 }) b(key: string): void { this.counts.delete(key); }
      @On({ parameters: ["id"] }) c(key: string): void { this.counts.delete(key); }`,
      ANY_KEY,
    );
    const { applied, changed, result } = applyFixes(openInMemory(files));
    expect(applied).toHaveLength(1);
    expect(changed[0]?.text.match(/@\w+\(.*?\) [abc]\b/g)).toEqual([
      '@On({ parameters: ["key", "argument2"] }) a',
      '@Ask({ deadline: 9, parameters: ["key"] }) b',
      '@On({ parameters: ["key"] }) c',
    ]);
    expect(result.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  });
});
