/** Code that the rules accept builds: the plan is proved, and the output passes validation. */
import { checkFixture } from "../../support/fixtures.ts";

const PLAN = `import { plan } from "riven";
import { Hub } from "./protocol.ts";
export default plan(Hub, { sender: { moves: ["ask -> Client.done"] } });`;

it.each<[what: string, head: string, members: string, body: string]>([
  [
    "an overloaded helper",
    "",
    "private show(n: number): string; private show(n: string): string; private show(n: number | string): string { return String(n); }",
    "from.done({ text: this.show(m.id) });",
  ],
  ["a private static constant", "", 'private static readonly MARK = "!";', "from.done({ text: m.id + Hub.MARK });"],
  [
    "a generic role",
    "<T extends string>",
    "",
    "const id = m.id as T; this.asked += id.length; from.done({ text: id });",
  ],
  [
    "a generic helper",
    "",
    "private tell<T extends string>(text: T, to: Ref<Client>): void { this.asked += 1; to.done({ text }); }",
    "this.tell(m.id, from);",
  ],
  [
    "a local type",
    "",
    "",
    "interface Row { id: string } const row: Row = { id: m.id }; this.asked += row.id.length; from.done({ text: (row as Row).id });",
  ],
  ...[
    ["a value of a local enumeration", "const kind = this.asked++ > 2 ? Kind.A : Kind.B; from.done({ text: kind });"],
    [
      "a comparison with a local enumeration",
      "const kind = this.asked++ > 2 ? Kind.A : Kind.B; from.done({ text: String(kind === Kind.A) });",
    ],
    [
      "a local type that names a local enumeration",
      "interface Row { kind: Kind } const row: Row = { kind: this.asked++ > 2 ? Kind.A : Kind.B }; from.done({ text: JSON.stringify(row) });",
    ],
    [
      "the type of a local variable",
      "const first = { n: this.asked++, kind: Kind.A }; type Row = typeof first; const next: Row = { ...first, n: 1 }; from.done({ text: JSON.stringify(next) });",
    ],
  ].map(([what = "", body = ""]): [string, string, string, string] => [
    what,
    "",
    "",
    `enum Kind { A = "a", B = "b" } ${body}`,
  ]),
  [
    "a hoisted value of a literal type",
    "",
    'private state: "open" | "shut" = "open"; @On() shut(): void { this.state = "shut"; }',
    "from.done({ text: m.id, state: this.state });",
  ],
  [
    "a constructor with statements",
    "",
    "private readonly mark: string; constructor(size: number) { this.mark = String(size); this.asked = size; }",
    "from.done({ text: m.id + this.mark });",
  ],
])("%s", (_, head, members, body) => {
  const protocol = `import { On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract done(m: { text: string; state?: "open" | "shut" }): void }
@Role() export class Hub${head} {
  private asked = 0;
  ${members}
  @On() ask(m: { id: string }, from: Ref<Client>): void { this.asked += 1; ${body} }
}`;
  const { errors, files } = checkFixture({ files: { "protocol.ts": protocol, "riven.plan.ts": PLAN } });
  expect(errors.map(({ code, message, label }) => `${code} ${message}: ${label ?? ""}`)).toEqual([]);
  expect(files.map(({ path }) => path)).toContain("rewritten/hub.sender.ts");
});

it("keeps a constructor whose only effect is in the default of a parameter", () => {
  const protocol = `import { On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract done(m: { text: string }): void }
@Role() export class Hub {
  private asked = 0;
  private readonly marks: string[] = [];
  constructor(readonly size: number = this.marks.push("!")) {}
  @On() ask(m: { id: string }, from: Ref<Client>): void { this.asked += 1; from.done({ text: m.id + this.marks.join() }); }
}`;
  const { errors, files } = checkFixture({ files: { "protocol.ts": protocol, "riven.plan.ts": PLAN } });
  expect(errors).toEqual([]);
  expect(files.find(({ path }) => path.endsWith("hub.sender.ts"))?.text).toContain('this.marks.push("!")');
});
