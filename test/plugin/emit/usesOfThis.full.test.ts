/** A component is a copy of a part of its role, and no use of the node may show the difference. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../support/serverFixture.ts";

const TOP = `const LIST = "list";
  function loose(this: any): string { return String(this.prefix); }
  function typed(this: Server): string { return this.prefix; }
  function rename(this: { prefix: string }): number { this.prefix = "changed"; return 1; }
  function patch(node: { text(): string }): number { node.text = () => "patched"; return 1; }
  export interface Server { extra?: string; tags: string[] }`;

const MOVE_REPLY = '{ out: { moves: ["put -> Client.got"] } }';
const role = (members: string, statement: string, value: string): string =>
  `prefix = "p"; private n = 0; private readonly seen = new Set<string>(); ${members}
   @On() put(m: { key: string }, from: Ref<Client>): void { ${statement} from.got({ text: String(${value}) }); }`;
const METHOD = 'text(): string { return "method"; }';

afterAll(removeScratchFolder);

describe.each([
  ["a moved send", "this.n++;", MOVE_REPLY, "RVN212"],
  ["a partition", "this.seen.add(m.key);", '{ main: { by: "key", into: 2 } }', "RVN315"],
])("%s", (_, statement, plan, refusal) => {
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
    ['readonly first = (this.tags = []); readonly second = this.tags.push("a");', "this.tags.join()"],
    ['readonly first = (this.extra = "merged"); readonly second = delete this.extra;', "this.extra"],
    ["size = 1; readonly text: (size: typeof this.size) => string = (size) => String(size);", "this.text(2)"],
    ["private size = 2; text() { let size; ({ size } = this); return size; }", "this.text()"],
    ["[LIST]: number[] = []; readonly done = this.list.push(1);", "this.list.length"],
    ["", "Object.keys({ [(this as any).prefix]() {} })"],
    ['readonly table = { [(this.prefix = "changed")]() {} };', "this.prefix"],
  ])("keeps what `%s` needs for `%s`", (members, value) => expectVerified(role(members, statement, value), plan, TOP));

  it.each([
    ["", "this.text === Server.prototype.text"],
    ["", "new Set<unknown>([Server.prototype.text]).has(this.text)"],
    ["readonly same = this.text === Server.prototype.text;", "this.same"],
    ['static { Object.assign(this.prototype.text, { tag: "t" }); }', "(this.text as any).tag"],
    ["", "Object.hasOwn(this, m.key)"],
  ])("is refused if `%s` and `%s` could tell a component from its role", (members, value) =>
    expect(codesOf(role(METHOD + members, statement, value), plan, TOP)).toEqual([refusal]),
  );
});

it.each([
  ["", "if ((this as any).out === undefined) this.n++;"],
  ["constructor() { (this as any).out = 5; }", "this.n++;"],
  ["constructor() { if ((this as any).out === undefined) this.n = 5; }", "this.n++;"],
])("gives no generated member a name that `%s %s` uses", (members, statement) =>
  expectVerified(role(members, statement, "this.n"), MOVE_REPLY),
);

it.each([
  ["", "new WeakMap([[Server.prototype.text, 1]]).has(this.text)"],
  ["readonly name = function (this: object) { return this.constructor.name; };", "this.name()"],
])("refuses opaque code that could reveal its component through `%s` and `%s`", (members, value) => {
  const echo = "@On() echo(m: { key: string }, from: Ref<Client>): void { from.got({ text: m.key }); }";
  expect(codesOf(role(METHOD + members + echo, "", value), '{ out: { moves: ["echo"] } }')).toEqual(["RVN431"]);
});

describe("a helper that pushes to a list and then replies", () => {
  const calling = (call: string): string => `private readonly log: number[] = [];
    say(from: Ref<Client>, log: number[]): void { const n = log.push(1); from.got({ text: String(n) }); }
    @On() put(m: { yes: boolean }, from: Ref<Client>): void { ${call}; }`;

  it.each(["const self = this; self.say(from, this.log)", "this.say.call(this, from, this.log)"])(
    "forwards its reply after `%s`",
    (call) => expectVerified(calling(call), MOVE_REPLY),
  );

  it.each([
    "this.say.call(m.yes ? this : undefined, from, this.log)",
    "const { say } = this; say(from, this.log)",
    "Server.prototype.say(from, this.log)",
    "Server.prototype.say.call(this, from, this.log)",
    "const { say } = Server.prototype; say.call(this, from, this.log)",
  ])("keeps its reply after `%s`, which may not run the component's method on the node", (call) =>
    expect(codesOf(calling(call), MOVE_REPLY)).toEqual(["RVN209"]),
  );
});
