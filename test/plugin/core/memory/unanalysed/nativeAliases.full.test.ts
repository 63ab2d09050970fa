/** Compares the aliases that the analysis accepts with those that the loader binds. */
import { buildSync } from "esbuild";
import { runInNewContext } from "node:vm";
import { bindModule } from "../../../../../plugin/loader/bindModule.ts";
import { removeScratchFolder } from "../../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';

it.each([
  ["const now = Date.now;", "now()", "nothing"],
  ["const now = Date.now || (() => 0);", "now()", "nothing"],
  ['const now = Date["now"];', "now()", "nothing"],
  ["const now = Date?.now;", "now()", "nothing"],
  ["const now = Date.now.bind(Date);", "now()", "nothing"],
  ["const clock = { now: Date.now }; const { now } = clock;", "now()", "nothing"],
  ["const later = (f: () => void) => setTimeout(f, 1);", "later(() => {})", "nothing"],
  ["const now = (Date as DateConstructor).now;", "now()", "nothing"],
  ["const draw = (Math as Math).random;", "draw()", "nothing"],
  ["const draw = () => (Math)[`random`]();", "draw()", "nothing"],
  ["const draw = () => (void 0, Math).random();", "draw()", "RVN315"],
  ["const { now } = Date;", "now()", "RVN315"],
  ["const clock = Date;", "clock.now()", "RVN315"],
  ["const clock = Date; const now = clock.now;", "now()", "RVN315"],
  ["const create = (clock = Date) => () => clock.now(); const now = create();", "now()", "RVN315"],
  ["const draw = Math.random;", "draw()", "nothing"],
  ["const { random } = Math;", "random()", "RVN315"],
  ["const draw = (source = Math) => source.random();", "draw()", "RVN315"],
  ["const done = () => Promise.resolve();", "done()", "nothing"],
  ["const done = Promise.resolve.bind(Promise);", "done()", "RVN101"],
  ["const DONE = Promise.resolve();", "DONE.then(() => {})", "RVN101"],
  ["const later = setTimeout;", "later(() => {}, 1)", "RVN101"],
  ["const timers = { setTimeout };", "timers.setTimeout(() => {}, 1)", "RVN101"],
])("after `%s`, `%s` gets %s, and is accepted only if it reaches the host", (top, call, expected) => {
  const bound = bindModule(`${top} globalThis.use = () => ${call}; Date.now();`, "/module.ts", { buildSync });
  const host =
    '{ Date: { now: () => "host" }, Math: { random: () => "host" }, Promise: { resolve: () => "host" }, setTimeout: () => "host" }';
  const result: unknown = runInNewContext(`${String(bound?.code)}; $riven().scope = ${host}; use()`, {
    setTimeout: () => 0,
  });
  const codes = codesOf(`@On() use(m: { id: string }): void { ${call}; }`, BY_ID, top);
  expect([result === "host", codes]).toEqual(expected === "nothing" ? [true, []] : [false, [expected]]);
});

it("draws an id again whose function has a name outside ASCII", async () => {
  const members = `private readonly ids = new Set<string>();
    @Ask() create(): string { const id = générer(); this.ids.add(id); return id; }
    @Ask() has(m: { id: string }): boolean { return this.ids.has(m.id); }`;
  await expectVerified(members, "{ main: { into: 3 } }", 'import { randomUUID as générer } from "node:crypto";');
});
