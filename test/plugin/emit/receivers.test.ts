/** A call passes the node as its receiver, so a component needs the members that the callee uses, wherever that is declared. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { expectVerified } from "../../support/serverFixture.ts";

const TOP = `function loose(this: any): string { return String(this.prefix); }
  function typed(this: Server): string { return this.prefix; }
  function rename(this: { prefix: string }): number { this.prefix = "changed"; return 1; }
  function patch(node: { text(): string }): number { node.text = () => "patched"; return 1; }
  export interface Server { extra?: string }`;

const METHOD = 'text(): string { return "method"; }';

afterAll(removeScratchFolder);

describe.each([
  ["a moved send", "this.n++;", '{ out: { moves: ["put -> Client.got"] } }'],
  ["a partition", "this.seen.add(m.key);", '{ main: { by: "key", into: 2 } }'],
])("%s", (_, statement, plan) => {
  it.each([
    ["readonly text = function (this: any): string { return String(this.prefix); };", "this.text()"],
    ["private readonly text = function (this: Server): string { return this.prefix; };", "this.text()"],
    ["private readonly text = typed;", "this.text()"],
    ["readonly text?: () => string = loose;", "this.text?.()"],
    ["readonly text = loose; readonly first = this.text();", "this.first"],
    ["readonly rename = rename; readonly done = this.rename();", "this.prefix"],
    ["get text(): () => string { return loose; }", "this.text()"],
    ["constructor(private readonly text: () => string = loose) {}", "(this.text!)()"],
    [`${METHOD} readonly done = patch(this);`, "this.text()"],
    [`${METHOD} readonly done = (this.text = loose);`, "this.text()"],
    [`${METHOD} readonly done = (this.text = () => "arrow");`, "this.text()"],
    ['readonly done = (this.extra = "merged");', "this.extra"],
    ["", 'this.hasOwnProperty("prefix")'],
  ])("keeps what `%s` needs for `%s`", (members, value) =>
    expectVerified(
      `prefix = "p"; private n = 0; private readonly seen = new Set<string>(); ${members}
       @On() put(m: { key: string }, from: Ref<Client>): void { ${statement} from.got({ text: String(${value}) }); }`,
      plan,
      TOP,
    ),
  );
});
