import { openInMemory } from "../../../support/openInMemory.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

const TOP = `import { IsString } from "class-validator";
  export class Checked { @IsString() name = ""; }
  function Exclude(_: unknown, __: unknown): void {}
  export class User { name = ""; @Exclude password = ""; }
  export class Admin extends User {}
  export class Plain { name = ""; }`;

function diagnose(members: string, top: string): readonly string[] {
  const { files } = serverFixture(members, '{ main: { by: "id", into: 2 } }', `${TOP} ${top}`);
  const declarations = 'declare module "class-validator" { export const IsString: any; }';
  return compileProject(openInMemory({ ...files, "packages.d.ts": declarations })).diagnostics.map(({ code }) => code);
}

it.each([
  ["new User()", ["RVN175"]],
  ["{ pages: [[new Admin()]] }", ["RVN175"]],
  ["new Plain()", []],
  ["new Checked()", []],
  ["{ name: new User().name }", []],
])("reports for two handlers that reply `%s`: %j", (reply, expected) => {
  const members = ["one", "async two"].map(
    (name) => `@Ask() ${name}(m: { id: string; user: User }) { return ${reply}; }`,
  );
  expect(diagnose(members.join(""), "")).toEqual(expected);
});

it("requires a durable field to list a class that hides a property", () => {
  const members = `@Durable() private readonly users = new Map<string, { name: string }>();
    @On() put(m: { id: string }): void { this.users.set(m.id, new User()); }`;
  expect(diagnose(members, "")).toEqual(["RVN181"]);
});

it("refuses a decorated class in a message to an external role", () => {
  const top = "@Role({ external: true }) export abstract class Feed { abstract joined(m: User): void; }";
  expect(diagnose("@On() put(m: { id: string }): void {}", top)).toEqual(["RVN175"]);
});

it.each([
  ["Partial<Plain>", []],
  ["{ name: string; greet(): void }", ["RVN121"]],
  ["Map<string, string>", ["RVN121"]],
])("reports for a payload whose computed base class has the type `%s`: %j", (type, expected) => {
  const top = `declare function derive(): new () => ${type}; export class Update extends derive() {}`;
  expect(diagnose("@On() put(m: { id: string; update: Update }): void {}", top)).toEqual(expected);
});
