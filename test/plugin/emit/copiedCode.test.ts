/** Code that could tell a component's copies of classes and of declarations from the originals. */
import { checkFixture } from "../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

const MOVE = '{ out: { moves: ["put -> Client.got"] } }';
/** The moved code uses no field, so `ask` may be opaque. */
const asking = (value: string, members = ""): string => `${members}
  @Ask() ask(): string { return String(${value}); }
  @On() put(m: { text: string }, from: Ref<Client>): void { from.got(m); }`;

it("does not use both a drawn constant and its copy", () =>
  expectVerified(
    asking('sign("a") === "a" + SECRET'),
    MOVE,
    "const SECRET = String(Math.random()); export const sign = (text: string) => text + SECRET;",
  ));

it.each([
  ["(this.constructor as typeof Server).LIMIT", "static readonly LIMIT = 3;"],
  ["this instanceof Server", ""],
  ["this.label", "private readonly label: string; constructor() { this.label = new.target.name; }"],
])("refuses to keep `%s` in a component", (value, members) =>
  expect(codesOf(asking(value, members), MOVE)).toEqual(["RVN431"]),
);

it.each(["Object.keys(this).length", "Object.keys({ ...this }).length", 'Number("out" in this)'])(
  "refuses a constructor that evaluates `%s`",
  (value) => {
    const members = `private readonly n: number; constructor() { this.n = ${value}; }`;
    expect(codesOf(asking("this.n", members), MOVE)).toEqual(["RVN212"]);
  },
);

it("keeps an initialiser that changes an object of a primitive type", () =>
  expectVerified(
    asking(
      "this.list.length",
      "private readonly list = [] as unknown as string; protected readonly size = fill(this.list);",
    ),
    MOVE,
    "const fill = (list: unknown) => (list as number[]).push(1);",
  ));

it.each([
  ["(Loud as typeof Quiet)", ["RVN431"]],
  ["louder(Quiet)", ["RVN431"]],
  ["Alias", ["RVN431"]],
  ["Loud", []],
])("copies the base class `%s` only if it is certain", (base, codes) => {
  const top = `class Quiet { word() { return "a"; } } class Loud extends Quiet { override word() { return "A"; } }
    const Alias = Loud; const louder = (_: typeof Quiet): typeof Quiet => Loud;`;
  const { files } = serverFixture(asking("this.word()"), MOVE, top);
  const protocol = files["protocol.ts"]?.replace("class Server", `class Server extends ${base}`) ?? "";
  expect(checkFixture({ files: { ...files, "protocol.ts": protocol } }).errors.map(({ code }) => code)).toEqual(codes);
});

it("keeps the attributes of an import", () => {
  const line = (path: string): string => `import data from "${path}" with { type: "json" };`;
  const { files } = serverFixture(asking("data.limit"), MOVE, line("./data.json"));
  const emitted = checkFixture({ files: { ...files, "data.json": '{ "limit": 3 }' } }).files;
  expect(emitted.find(({ path }) => path.endsWith("main.ts"))?.text).toContain(line("../data.json"));
});
