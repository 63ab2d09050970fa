/** The compiler, the loader and the runtime together keep the constants of a rewritten protocol from changing. */
import { partsOfConstant } from "../../../../runtime/state/constants/constantParts.ts";
import { checkFixture, removeScratchFolder, type Fixture } from "../../../support/fixtures.ts";
import { expectVerified, serverFixture } from "../../../support/serverFixture.ts";
import { loadProtocol, STOPPED } from "../../../support/startedProtocol.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';
const membersFor = (result: string): string => `private readonly seen = new Set<string>();
  @Ask() get(m: { id: string }): unknown { this.seen.add(m.id); return ${result}; }`;

/** A role that returns `result`, and an application that runs `change`. Both import all exports of `settings` as `s`. */
function project(settings: string, result: string, change: string, top = ""): Pick<Fixture, "name" | "files"> {
  const head = 'import * as s from "./settings.ts";';
  const { name, files } = serverFixture(membersFor(result), BY_ID, `${head} ${top}`);
  return { name, files: { ...files, "settings.ts": settings, "app.js": `${head} ${change}` } };
}

const TARIFF = "export class Tariff { static rate = 1; fee(): number { return Tariff.rate; } }";
const HIDDEN = "const LIMITS = { max: 1 }; export const max = (): number => LIMITS.max;";

it.each([
  ["a setting", "export const LIMITS = { max: 1 };", "s.LIMITS.max", "s.LIMITS.max = 0;", "LIMITS"],
  ["a nested list", "export const A = { b: [[1]] };", "s.A.b[0]?.[0]", "s.A.b[0].push(2);", "A.b.0"],
  ["a map", 'export const M = new Map([["a", { n: 1 }]]);', "s.M.get(m.id)?.n", 's.M.delete("a");', "M"],
  ["an entry", 'export const M = new Map([["a", { n: 1 }]]);', "s.M.get(m.id)?.n", 's.M.get("a").n++;', "M"],
  ["a set", 'export const S = new Set(["a"]);', "s.S.has(m.id)", 's.S.add("b");', "S"],
  ["a date", "export const D = new Date(5);", "s.D.getTime()", "s.D.setTime(6);", "D"],
  ["a default export", "export default { max: 1 };", "s.default.max", "s.default.max = 0;", "default"],
  ["a namespace", "export namespace N { export const T = { n: 1 }; }", "s.N.T.n", "s.N.T.n = 0;", "N.T"],
  ["a method", TARIFF, "new s.Tariff().fee()", "s.Tariff.prototype.fee = () => 0;", "Tariff.prototype.fee"],
  ["a static field", TARIFF, "new s.Tariff().fee()", "s.Tariff.rate = 0;", "Tariff.rate"],
  [
    "an inherited method",
    `${TARIFF} export class Flat extends Tariff {}`,
    "new s.Flat().fee()",
    "s.Flat.prototype.fee = () => 0;",
    "Flat.prototype.fee",
  ],
  [
    "a private table that a function returns",
    `${HIDDEN} export const limits = () => LIMITS;`,
    "s.max()",
    "s.limits().max = 0;",
    "LIMITS.max",
  ],
  [
    "a private table behind a helper",
    `${HIDDEN} function tune(t: { max: number }) { t.max++; } export const raise = () => tune(LIMITS);`,
    "s.max()",
    "s.raise();",
    "LIMITS.max",
  ],
  [
    "a table that a closure has captured",
    "export const A = { b: { n: 1 } }; export const n = ((t) => () => t.n)(A.b);",
    "s.n.call(null)",
    "s.A.b.n = 0;",
    "A.b.n",
  ],
])("stops a change of %s, before the start and after it", (_, settings, result, change, path) => {
  const fixture = project(settings, result, change);
  const checked = checkFixture(fixture);

  const early = loadProtocol(fixture, checked);
  early.modules.load("app.js");
  expect(early.start).toThrow(new RegExp(`^${path}\\S* of \\S*settings.ts has changed`));

  const own = loadProtocol(fixture, checked);
  const checkOwn = own.start();
  expect(() => checkOwn(() => own.modules.load("app.js"))).toThrow(STOPPED);

  const shared = loadProtocol(fixture, checked);
  const check = shared.start("application");
  check();
  shared.modules.load("app.js");
  expect(check).toThrow(new RegExp(`^${path}\\S* of \\S*settings.ts has changed since the start`));
});

it("names the declaration in the error for a write", () => {
  const { modules, start } = loadProtocol(
    project("export const LIMITS = { max: 1 };", "s.LIMITS.max", "s.LIMITS.max = 0;"),
  );
  start();
  expect(() => modules.load("app.js")).toThrow(/^LIMITS of \S*settings.ts is frozen/);
});

it("finds a change that another module has copied while it loaded", () => {
  const top = "const IS_SHARED = s.FLAGS.isShared;";
  const { modules, start } = loadProtocol(
    project("export const FLAGS = { isShared: false };", "IS_SHARED", "s.FLAGS.isShared = true;", top),
  );
  modules.load("app.js");
  expect(start).toThrow("FLAGS.isShared");
});

it.each([
  ["a constant that no role uses", "export const A = { n: 1 }, B = { n: 1 };", "s.A.n", "s.B.n++;"],
  [
    "an object of unanalysed code",
    'export const A = { n: 1, pool: Reflect.get({ a: {} }, "a") };',
    "s.A.n",
    "s.A.pool.size = 1;",
  ],
  [
    "an instance that hides a method",
    TARIFF,
    "new s.Tariff().fee()",
    "const t = new s.Tariff(); t.fee = t.fee.bind(t);",
  ],
  [
    "a subclass",
    TARIFF,
    "new s.Tariff().fee()",
    "class Flat extends s.Tariff {} Flat.rate = 2; Flat.prototype.fee = () => 2;",
  ],
])("leaves %s free to change", (_, settings, result, change) => {
  const { modules, start } = loadProtocol(project(settings, result, change));
  const check = start();
  expect(() => check(() => modules.load("app.js"))).not.toThrow();
});

it.each([
  ["an exported typed array", "export const KEY = new Uint8Array(2);", "s.KEY[0]"],
  [
    "a `#` field",
    "class F { #n = 0; get n() { return this.#n; } up() { this.#n++; } } export const f = new F();",
    "s.f.n",
  ],
  ["a captured variable", "export const c = ((n) => ({ get: () => n, up: () => n++ }))(0);", "s.c.get()"],
  ["a captured object that is returned", "export const get = ((t) => () => t)({ n: 1 });", "s.get.call(null).n"],
  [
    "a captured object that is passed on",
    "const up = (t: { n: number }) => t.n++; export const c = ((t) => ({ get: () => t.n, up: () => up(t) }))({ n: 1 });",
    "s.c.get()",
  ],
  [
    "a captured object that is passed on in a branch that no role takes",
    "const up = (t: number[]) => t.push(1); export const c = ((t) => ({ get: (all: boolean) => (all ? up(t) : t.length) }))([1]);",
    "s.c.get(false)",
  ],
  [
    "a typed array that is passed on in a branch that no role takes",
    "const KEY = new Uint8Array(2); const up = (t: Uint8Array) => (t[0] = 1); export const get = (all: boolean) => (all ? up(KEY) : KEY[0]);",
    "s.get(false)",
  ],
  [
    "a typed array whose buffer is returned",
    "const KEY = new Uint8Array(2); export const get = () => KEY[0]; export const raw = () => KEY.buffer;",
    "s.get()",
  ],
])("refuses to rely on %s, which cannot be frozen", (_, settings, result) => {
  expect(checkFixture(project(settings, result, "")).errors.map(({ code }) => code)).toEqual(["RVN315"]);
});

it("accepts a typed array and a captured object that functions only read", () => {
  const settings =
    "const KEY = new Uint8Array(2); export const at = (i: number) => KEY[i]; export const n = ((t) => () => t.n)({ n: 1 });";
  expect(checkFixture(project(settings, "[s.at(0), s.n.call(null)]", "")).errors).toEqual([]);
});

it.each([
  ['{ sizes: [1], names: new Map([["a", 1]]), since: new Date(5) }', "this.held"],
  [
    'new (class Codec { names = new Map([["a", 1]]); of = (id: string) => this.names.get(id); })()',
    "this.held.of(m.id)",
  ],
])("runs a role that keeps `%s` in a field", async (value, result) => {
  await expectVerified(`private readonly held = HELD; ${membersFor(result)}`, BY_ID, `export const HELD = ${value};`);
});

it("refuses a module that the loader has not seen", () => {
  expect(() => partsOfConstant({ name: "LIMITS", file: "limits.ts", value: { max: 1 } })).toThrow(
    "limits.ts was loaded without Riven's loader",
  );
});

it("freezes the copies that a component uses", () => {
  const top = "const LIMITS = { max: 1 }; class Tariff { fee(): number { return 1; } }";
  const fields = "readonly limits = LIMITS; readonly tariff = new Tariff();";
  const { name, files } = serverFixture(fields + membersFor("this.limits.max + this.tariff.fee()"), BY_ID, top);
  const head = 'import { ServerMain } from "./rewritten/server.main.ts"; const { limits, tariff } = new ServerMain();';
  const changes = { "a.js": `${head} limits.max = 0;`, "b.js": `${head} tariff.constructor.prototype.fee = () => 0;` };
  const { modules, start } = loadProtocol({ name, files: { ...files, ...changes } });
  const check = start();
  expect(() => modules.load("a.js")).toThrow("LIMITS of rewritten/server.main.ts is frozen");
  expect(() => check(() => modules.load("b.js"))).toThrow(/^Tariff.prototype\S* of rewritten\/server.main.ts/);
});
