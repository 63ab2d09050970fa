/** The compiler and the runtime together keep a role's methods as the analysis has seen them. */
import { Role } from "riven";
import type { RoleClass } from "../../../../decorators/binding.ts";
import { partsOfRole } from "../../../../runtime/state/constants/roleParts.ts";
import { rolesToFreeze } from "../../../../runtime/system/layOut.ts";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { checkFixture, removeScratchFolder, type Fixture } from "../../../support/fixtures.ts";
import { expectVerified, serverFixture } from "../../../support/serverFixture.ts";
import { loadProtocol, STOPPED } from "../../../support/startedProtocol.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';
const handlerFor = (result: string): string => `private readonly seen = new Set<string>();
  @Ask() get(m: { id: string }): number { this.seen.add(m.id); return ${result}; }`;
const HANDLER = handlerFor("this.fee()");
const WITH_STATICS = `${handlerFor("this.fee() + Server.rate() + Server.bonus()")} static bonus = (): number => 1;`;
const BASE =
  "export class Base { fee(): number { return 1; } static rate(): number { return 1; } get limit(): number { return 1; } set limit(_: number) {} }";

/** Runs statements as the callback of a package would: the analysis does not execute them. */
const unanalysed = (statements: string): string => `Reflect.apply(() => { ${statements} }, null, []);`;

/** Runs statements at the end of a chain of calls. */
function nested(depth: number, statements: string): string {
  const calls = Array.from({ length: depth }, (_, i) => `function f${String(i)}(): void { f${String(i + 1)}(); }`);
  return `${calls.join(" ")} function f${String(depth)}(): void { ${statements} } f0();`;
}

interface Parts {
  readonly members?: string;
  /** Code between the base class and the role. */
  readonly above?: string;
  readonly below?: string;
  readonly application?: string;
}

function project({
  members = HANDLER,
  above = "",
  below = "",
  application = "",
}: Parts): Pick<Fixture, "name" | "files"> {
  const { name, files } = serverFixture(members, BY_ID, `${BASE} ${above}`);
  const protocol = files["protocol.ts"]?.replace("class Server", "class Server extends Base") ?? "";
  const head = 'import * as protocol from "./protocol.ts"; const { Base, Server } = protocol;';
  return { name, files: { ...files, "protocol.ts": `${protocol} ${below}`, "app.js": `${head} ${application}` } };
}

it.each([
  ["a handler", "Server.prototype.get = () => 0;", "Server.prototype.get"],
  ["an inherited method", "Base.prototype.fee = () => 0;", "Base.prototype.fee"],
  ["a new override", "Server.prototype.fee = () => 0;", "Server.prototype.fee"],
  ["a deleted method", "delete Base.prototype.fee;", "Base.prototype.fee"],
  ["a static method", "Base.rate = () => 0;", "Base.rate"],
  ["a hidden static method", "Server.rate = () => 0;", "Server.rate"],
  ["a setter", 'Object.defineProperty(Base.prototype, "limit", { set() {} });', "Base.prototype.limit"],
  ["a function in a static field", "Server.bonus = () => 0;", "Server.bonus"],
])("stops the application's change of %s, before the start and after it", (_, application, path) => {
  const fixture = project({ members: WITH_STATICS, application });
  const checked = checkFixture(fixture);

  const early = loadProtocol(fixture, checked);
  early.modules.load("app.js");
  expect(early.start).toThrow(`${path} has changed since its class was defined`);

  const late = loadProtocol(fixture, checked);
  const check = late.start("application");
  late.modules.load("app.js");
  expect(check).toThrow(`${path} has changed since the start`);
});

it.each([
  ["a callback", unanalysed("Server.prototype.get = () => 0;")],
  ["a callback that hides a static method", unanalysed("Server.rate = () => 0;")],
  ["a callback that replaces the base", unanalysed("Object.setPrototypeOf(Server.prototype, { fee: () => 0 });")],
  ["the last of more nested calls than the analysis follows", nested(150, "Server.prototype.get = () => 0;")],
])("does not run a role that its module changes in %s", (_, below) => {
  const fixture = project({ below });
  expect(loadProtocol(fixture).start).toThrow(STOPPED);
});

it.each([
  ["above the role", { above: unanalysed("Base.prototype.fee = () => 0;") }],
  [
    "in a decorator of an earlier role",
    {
      above: `function patching(..._: unknown[]): void { ${unanalysed("Base.prototype.fee = () => 0;")} }
        @Role() @patching export class Audit {}`,
    },
  ],
  ["in a static block", { members: `static { ${unanalysed("Server.prototype.fee = () => 0;")} }` }],
  ["in a static field", { members: `static done = ${unanalysed("Base.prototype.fee = () => 0;")}` }],
])("refuses a change %s, which the runtime could not see", (_, parts: Parts) => {
  const members = `${HANDLER} ${parts.members ?? ""}`;
  const { errors } = checkFixture(project({ ...parts, members }));
  expect(errors.map(({ code }) => code)).toEqual(["RVN315"]);
  expect(JSON.stringify(errors)).toContain("before the role is defined");
});

it("finds a change to a base class between its module and that of the role", () => {
  const { name, files } = project({});
  const protocol = files["protocol.ts"]?.replace(BASE, 'import { Base } from "./base.ts";') ?? "";
  const application = 'import { Base } from "./base.ts"; Base.prototype.fee = () => 0;';
  const split = { ...files, "protocol.ts": protocol, "base.ts": BASE, "app.js": application };
  const { modules, start } = loadProtocol({ name, files: split });
  modules.load("app.js");
  expect(start).toThrow("Base.prototype.fee has changed");
});

describe("a base class that the loader has not seen", () => {
  // The loader does not bind code that is evaluated from a string.
  // oxlint-disable-next-line typescript/no-implied-eval
  const declareBase = new Function(
    "return class Base { fee() { return 1; } static rate = () => 1; }",
  ) as () => RoleClass;

  function roleOn(Base: RoleClass): RoleClass {
    @Role()
    class Server extends Base {}
    return Server;
  }

  it("is accepted as it was declared", () => {
    expect(() => partsOfRole({ role: roleOn(declareBase()) })).not.toThrow();
  });

  it("is refused if a method was replaced before the role was defined", () => {
    const Base = declareBase();
    Object.assign(Base.prototype as object, { fee: () => 2 });
    expect(() => partsOfRole({ role: roleOn(Base) })).toThrow("`fee` of the base class Base");
  });
});

it("lets instances and subclasses hide a method of a running role", () => {
  const application = `class Stub extends Base {} Stub.prototype.fee = () => 2;
    const own = new Base(); own.fee = () => 3;
    export const fees = [new Base().fee(), new Stub().fee(), own.fee()];`;
  const { modules, start } = loadProtocol(project({ application }));
  const check = start();
  expect(modules.load("app.js")).toMatchObject({ fees: [1, 2, 3] });
  check();
});

describe("a service whose base class is not in the project", () => {
  const SERVICE = "@Service({ ahead: { get: (id: string) => void lengthOf(id) } }) export class Quotes";
  const MIXIN = "const named = (Parent: new () => object) => class Named extends Parent {};";

  it.each([
    [`${SERVICE} extends Writable`, ["Quotes"]],
    [`${SERVICE} extends (Writable as new () => object)`, ["Quotes"]],
    [`const Typed = Writable as new () => object; ${SERVICE} extends Typed`, ["Quotes"]],
    [`export class Base extends Writable {} ${SERVICE} extends Base`, ["Quotes", "Base"]],
    [`export class Base extends EventEmitter {} ${MIXIN} ${SERVICE} extends named(Base)`, ["Quotes", "Named", "Base"]],
  ])("has only the project's classes compared: %s", (heading, expected) => {
    const protocol = `import { EventEmitter } from "node:events";
      import { Writable } from "node:stream";
      import { Ask, pure, Service } from "riven";
      export const lengthOf = pure((id: string): number => id.length);
      ${heading} { @Ask() get(id: string): number { return lengthOf(id); } }`;
    const files = { "protocol.ts": protocol, "stream.d.ts": 'declare module "node:stream" { class Writable {} }' };
    const { modules } = loadProtocol({ name: "foreign-base", files });
    const roles = rolesToFreeze(modules.loadDefault("rewritten/service.ts") as RewrittenSystem);
    const classes = roles.flatMap(partsOfRole).filter(({ object }) => typeof object === "function");
    expect(classes.map(({ nameOf }) => nameOf([]))).toEqual(expected);
  });
});

it("leaves alone an opaque role, on which no proof relies", () => {
  const below = `@Role() export class Audit { note(): number { return 1; } }
    Reflect.apply((target: typeof Audit) => { target.prototype.note = () => 2; }, null, [Audit]);`;
  const { modules, start } = loadProtocol(project({ below, application: "protocol.Audit.prototype.note = () => 3;" }));
  const check = start();
  expect(() => check(() => modules.load("app.js"))).not.toThrow();
});

it("does not exempt an opaque service, whose threads would run the old method", () => {
  const protocol = `import { Ask, pure, Service } from "riven";
    export const lengthOf = pure((id: string): number => id.length);
    @Service({ ahead: { get: (id: string) => void lengthOf(id) } })
    export class Quotes { @Ask() get(id: string): number { return lengthOf(id); } }
    Reflect.apply((target: typeof Quotes) => void target, null, [Quotes]);`;
  const fixture = { name: "opaque-service", files: { "protocol.ts": protocol } };
  const { modules } = loadProtocol(fixture);
  const { Quotes } = modules.load("protocol.ts") as { readonly Quotes: RoleClass };
  expect(modules.loadDefault("rewritten/index.ts")).toMatchObject({ unfrozenRoles: [Quotes] });
  Object.assign(Quotes.prototype as object, { get: () => 0 });
  const built = modules.loadDefault("rewritten/service.ts") as RewrittenSystem;
  expect(() => rolesToFreeze(built).map(partsOfRole)).toThrow("Quotes.prototype.get has changed");
});

it("accepts unanalysed code below the role that only names its class", () => {
  const { start } = loadProtocol(project({ below: unanalysed("void [Server, new Base()];") }));
  expect(start).not.toThrow();
});

it("verifies a role whose method is wrapped by a decorator that the analysis understands", async () => {
  const twice = "function twice(f: any, _: unknown): any { return function (this: any) { return 2 * f.call(this); }; }";
  const members = `${HANDLER} @twice fee(): number { return 1; }`;
  await expectVerified(members, BY_ID, twice);
});
