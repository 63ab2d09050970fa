import { helpOf, isError } from "../../../plugin/diagnostics/diagnostic.ts";
import { effort } from "../../../plugin/core/memory/precision.ts";
import { isolationOffers, watchAnalysis } from "../../../plugin/frontend/offerIsolation.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const PACKAGE = `
  export class Index { add(text: string): number; }
  export interface Store { add(text: string): number; }
  export function createStore(): Store;
  export function score(text: string): number;`;

interface Case {
  /** The type of an entry, and the expression that creates one. */
  readonly entry: readonly [type: string, creation: string];
  readonly top?: string;
  readonly body?: string;
  readonly decorator?: string;
  readonly fieldDecorator?: string;
  /** The components of a plan. */
  readonly plan?: string;
}

function open({
  entry: [type, creation],
  top = "",
  body = "",
  decorator = "@Service()",
  fieldDecorator = "",
  plan,
}: Case) {
  const protocol = `
    import { Ask, Durable, Role, Service } from "riven";
    import { createStore, Index, score, type Store } from "engine";
    ${top}
    ${decorator} export class Search {
      ${fieldDecorator} private readonly entries = new Map<string, ${type}>();
      @Ask() add(m: { key: string; text: string }): number {
        const entry = this.entries.get(m.key) ?? ${creation};
        this.entries.set(m.key, entry);
        ${body}
        return entry.add(m.text);
      }
    }`;
  const planFile = `import { plan } from "riven"; import { Search } from "./protocol.ts"; export default plan(Search, ${plan ?? ""});`;
  const files = { "protocol.ts": protocol, "node_modules/engine/index.d.ts": PACKAGE };
  return openInMemory(plan === undefined ? files : { ...files, "riven.plan.ts": planFile });
}

const OFFER = 'add `isolated: ["entries"]`';

/** Lists the codes of the errors, and marks those that make the offer. */
function codesOf(example: Case): readonly string[] {
  const { diagnostics } = compileProject(open(example), { emit: false, fixes: true });
  expect(JSON.stringify(diagnostics.map(({ fixes }) => fixes))).not.toContain("isolated");
  return diagnostics
    .filter(isError)
    .map((found) => (helpOf(found).includes(OFFER) ? `${found.code} with the offer` : found.code));
}

const INDEX = ["Index", "new Index()"] as const;
const BOOK = ["Book", "new Book()"] as const;
const OPAQUE_BOOK = `const rate = (text: string): number => score(text);
  class Book { sum = 0; add(text: string): number { return (this.sum += rate(text)); } }`;
const PLAIN_BOOK = "class Book { sum = 0; add(text: string): number { return (this.sum += text.length); } }";
const ROLE = "@Role({ external: true }) export abstract class Client {} @Role()";

it.each<[string, string, Case]>([
  ["a class of a package", "RVN122", { entry: INDEX }],
  ["an interface of a package", "RVN122", { entry: ["Store", "createStore()"] }],
  ["a class of the author that calls opaque code", "RVN315", { entry: BOOK, top: OPAQUE_BOOK }],
])("offers `isolated` for %s, and accepts it", (_, code, example) => {
  expect(codesOf(example)).toEqual([`${code} with the offer`]);
  expect(codesOf({ ...example, decorator: '@Service({ isolated: ["entries"] })' })).toEqual([]);
});

it("offers it in the refusal of a plan", () => {
  const plan = '{ main: { by: "key", into: 2 } }';
  expect(codesOf({ entry: INDEX, decorator: ROLE, plan })).toEqual(["RVN122 with the offer"]);
});

it("offers it for a role without a plan", () => {
  const project = open({ entry: INDEX, decorator: ROLE });
  const { roles } = compileProject(project, { emit: false, precise: true }).protocol;
  expect(roles.flatMap((role) => isolationOffers(project, role))).toEqual([expect.stringContaining(OFFER)]);
});

it.each<[string, Case]>([
  ["a durable Map", { entry: INDEX, fieldDecorator: "@Durable()" }],
  ["opaque code of the role itself", { entry: BOOK, top: PLAIN_BOOK, body: "score(m.text);" }],
  [
    "objects of the language",
    { entry: ["WeakSet<object> & { add(text: string): number }", "(new WeakSet() as never)"] },
  ],
])("does not offer it for %s", (_, example) => {
  expect(codesOf(example)[0]).toMatch(/^RVN\d+$/);
});

describe("a large class", () => {
  const large = (field: string): string =>
    `class Book { sum = 0; ${field} add(text: string): number { ${"this.sum += text.length; ".repeat(600)} return this.sum; } }`;

  it("is refused without an analysis if its type shows an object of a package", () => {
    const { protocol, diagnostics } = compileProject(open({ entry: BOOK, top: large("index = new Index();") }));
    expect(diagnostics.filter(isError).map(helpOf)).toEqual([expect.stringContaining(OFFER)]);
    expect(protocol.roles[0]?.isSkipped).toBe(true);
  });
});

it("offers it once while the analysis is running, when large activations have made that slow", () => {
  const offers: string[] = [];
  const beforeHandler = watchAnalysis(open({ entry: BOOK, top: PLAIN_BOOK }), (offer) => offers.push(offer));
  const analyse = (activations: number, steps: number): void => {
    for (let i = 0; i < activations; i++) {
      effort.steps += steps;
      beforeHandler("Search.add");
    }
  };
  analyse(100, 1000);
  expect(offers).toEqual([]);
  analyse(10, 10_000);
  expect(offers).toEqual([expect.stringContaining(OFFER)]);
});
