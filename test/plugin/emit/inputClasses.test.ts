/** Under `experimentalDecorators`, a class that only the application knows may hide a property without a trace. */
import { Exclude } from "class-transformer";
import { instances, system, type NodeClass, type RewrittenSystem } from "../../../runtime/index.ts";
import { classTestsOf } from "../../../runtime/wire/codec/payloadRules.ts";
import { ModulesInMemory } from "../../fuzz/inMemory.ts";
import { checkFixture } from "../../support/fixtures.ts";
import { setCompilerOptions } from "../../support/openInMemory.ts";
import { start } from "../../support/start.ts";

const PROTOCOL = {
  "protocol.ts": `import { Ask, Role, port } from "riven";
    class Base { name = ""; }
    export class User extends Base { password = ""; }
    interface Repository { load(id: string): Promise<unknown> }
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Users {
      private readonly repository = port<Repository>("repository");
      @Ask() echo(m: { value: unknown }): unknown { return m.value; }
      @Ask() async load(m: { id: string }): Promise<unknown> { return await this.repository.load(m.id); }
      @Ask() async detail(): Promise<unknown> { return this.repository.load("error").catch((error: unknown) => ({
        password: (error as User).password, listed: Object.keys(error as object) })); }
    }`,
};

const SERVICE = {
  "protocol.ts": `import { Ask, Service } from "riven";
    import type { Signup } from "./app/dto.ts";
    import type { Settings } from "./app/main.ts";
    export class User { name = ""; password = ""; }
    @Service() export class Signups { @Ask() add(signup: Signup, settings: Settings): string { return signup.name + settings.name; } }`,
  "app/dto.ts": `export class Signup { name = ""; }`,
  "app/main.ts": `export class Settings { name = ""; }
    throw new Error("The application has started twice.");`,
};

class User {
  name = "a";
  password = "hunter2";
}
class Signup {
  name = "a";
}
class Locked extends Error {
  password = "hunter2";
}
for (const { prototype } of [User, Locked]) Exclude()(prototype, "password");

function build(sources: { readonly [path: string]: string }): ModulesInMemory {
  const { errors, files } = checkFixture({ files: sources });
  expect(errors.map(({ message }) => message)).toEqual([]);
  return new ModulesInMemory([...Object.entries(sources), ...files.map(({ path, text }) => [path, text] as const)]);
}

const classIn = (module: object, name: string): NodeClass => Reflect.get(module, name) as NodeClass;

beforeAll(() => setCompilerOptions({ experimentalDecorators: true }));
afterAll(() => setCompilerOptions({}));

it("refuses the namesake of an imported class, and lets no serialiser list the data of an unknown error", async () => {
  const modules = build(PROTOCOL);
  const { schema } = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
  const users = classIn(modules.load("protocol.ts"), "Users");
  const load = (id: string): Promise<User> =>
    id === "error" ? Promise.reject(new Locked()) : Promise.resolve(new User());
  const definition = { ...system({ name: "namesakes", roles: [instances(users, ["users"])] }), schema };
  const running = await start({ system: definition, ports: { repository: () => ({ load }) }, log: () => undefined });
  const client = running.connect(classIn(modules.load("protocol.ts"), "Web"));
  const ask = (handler: string, payload?: unknown): Promise<unknown> =>
    client.ask(users, "users", handler as never, payload as never, { deadline: Infinity });
  try {
    const imported: unknown = Reflect.construct(classIn(modules.load("protocol.ts"), "User"), []);
    expect(await ask("echo", { value: imported })).toEqual({ name: "", password: "" });
    await expect(ask("echo", { value: new User() })).rejects.toThrow("is an instance of User");
    await expect(ask("load", { id: "user" })).rejects.toThrow("is an instance of User");
    expect(await ask("detail")).toEqual({ password: "hunter2", listed: [] });
  } finally {
    await running.stop();
  }
});

it("gives a service the identity of a class that is imported as a type, and starts no application for that", () => {
  const modules = build(SERVICE);
  const { isInput } = classTestsOf((modules.loadDefault("rewritten/service.ts") as RewrittenSystem).schema);
  const [signup, user] = [classIn(modules.load("app/dto.ts"), "Signup"), classIn(modules.load("protocol.ts"), "User")];
  expect([signup, user, Signup, User].filter(({ prototype }) => isInput(prototype as object))).toEqual([signup, user]);
});
