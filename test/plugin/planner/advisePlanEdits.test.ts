import { helpOf, labelOf, type Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

function checkRole(members: string, components: string): CompileResult {
  const protocol = `import { On, peers, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract told(m: { value: number }): void; }
@Role() export class Store { ${members} }`;
  const plan = `import { plan } from "riven";
import { Store } from "./protocol.ts";
export default plan(Store, ${components});
export const network = "unordered";`;
  return compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": plan }), { emit: false });
}

function checkService(members: string, options = ""): readonly Diagnostic[] {
  const protocol = `import { Ask, Service } from "riven";
@Service(${options}) export class Shop { private readonly stock = new Map<string, number>(); ${members} }`;
  return compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false }).diagnostics;
}

const put = (more = ""): string =>
  `@Ask() put(m: { id: string; n: number }): void { ${more} this.stock.set(m.id, m.n); }`;
const LIST = "@Ask() list(): string[] { return [...this.stock.keys()]; }";

describe("an edit of the plan", () => {
  const members = `private readonly topics = new Set<string>(); private joined = 0;
    @On() join(m: { topic: string }, from: Ref<Client>): void { this.topics.add(m.topic); from.told({ value: ++this.joined }); }
    @On() ask(m: { topic: string }, from: Ref<Client>): void { from.told({ value: this.topics.has(m.topic) ? 1 : 0 }); }`;
  const refusalOf = (options: string): Diagnostic | undefined =>
    checkRole(members, `{ index: { moves: ["topics", "ask"], ${options} } }`).diagnostics[0];

  it("is advised if the edited plan is accepted", () => {
    expect(refusalOf("")?.help).toContain("add `hold: true` to `index`");
    expect(refusalOf("hold: true")).toBeUndefined();
  });

  it("is not advised if it leads to another refusal", () => {
    const refusal = refusalOf('by: "from.id", into: 2');
    expect(refusal?.help).not.toContain("hold");
    expect(refusal?.scenario.at(-1)).toMatch(/^`hold: true` would not be enough \(RVN304/);
  });

  it("does not separate code that shares its state with all other handlers", () => {
    const shared = `private readonly ids = new Map<string, number>(); private next = 0;
      @On() open(m: { key: string }, from: Ref<Client>): void { this.ids.set(m.key, ++this.next); from.told({ value: this.next }); }`;
    expect(checkRole(shared, "{ main: { into: 2 } }").diagnostics.map(helpOf)).toEqual([
      expect.not.stringContaining("unpartitioned"),
    ]);
  });
});

describe("a refusal of a service", () => {
  it("names the class and its decorator", () => {
    const [refusal] = checkService(put() + LIST);
    if (refusal === undefined) throw new Error("The service was accepted.");
    const { message, related, scenario } = refusal;
    expect(message).toMatch(/^cannot partition `Shop`/);
    expect(helpOf(refusal)).toContain('add `order: "any"` to `@Service`');
    const texts = [labelOf(refusal), helpOf(refusal), ...scenario, ...related.map((place) => place.message)];
    expect(texts.join()).not.toMatch(/plan|`main`|component/);
  });

  it.each(["", '{ borrows: ["list"] }'])("blames a listing, and not the counter beside it: %s", (options) => {
    const counter = `private calls = 0; ${put("this.calls += 1;")} @Ask() count(): number { return this.calls; }`;
    const refusals = checkService(counter + LIST, options);
    expect(refusals).toMatchObject([{ code: "RVN335" }]);
    expect(refusals[0]?.scenario.join()).not.toContain("`put`");
  });
});

describe("the key that Riven chooses", () => {
  it("is the position in the log for a broadcast, and not a number that is compared with the sender's last one", () => {
    const { diagnostics, rewrite } = checkRole(
      `private readonly clients = peers(() => Client); private readonly log: number[] = [];
      private readonly last = new Map<string, number>();
      @On() request(m: { request: number }, from: Ref<Client>): void {
        if (m.request === this.last.get(from.id)) { this.log.push(0); return; }
        this.last.set(from.id, m.request);
        const position = this.log.push(m.request);
        for (const client of this.clients) client.told({ value: position });
      }`,
      '{ broadcaster: { moves: ["request -> Client.told"], into: 2 } }',
    );
    expect(diagnostics).toEqual([]);
    const keys = rewrite.roles
      .flatMap(({ components }) => components)
      .flatMap(({ partitioning }) => Object.values(partitioning?.keys ?? {}));
    expect(keys).toEqual([[{ kind: "column", path: ["position"] }]]);
  });

  it.each([
    ["one value is a special case", 'if (m.id === "admin") this.stock.set(m.id, 0); else this.stock.set(m.id, 1);', []],
    ["only one value is accepted", 'if (m.id === "admin") this.stock.set(m.id, 0);', ["RVN351"]],
  ])("has few values only if the state allows no more: %s", (_, body, codes) => {
    expect(checkService(`@Ask() put(m: { id: string }): void { ${body} }`).map(({ code }) => code)).toEqual(codes);
  });
});
