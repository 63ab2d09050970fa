/** Compares the aliases that the analysis accepts with those that the loader binds. */
import { buildSync } from "esbuild";
import { runInNewContext } from "node:vm";
import { bindModule } from "../../../../../tools/loader/bindModule.ts";
import { removeScratchFolder } from "../../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';

it.each([
  ["const now = Date.now;", "now()", true],
  ["const now = Date.now || (() => 0);", "now()", true],
  ['const now = Date["now"];', "now()", true],
  ["const now = Date?.now;", "now()", true],
  ["const now = Date.now.bind(Date);", "now()", true],
  ["const clock = { now: Date.now }; const { now } = clock;", "now()", true],
  ["const later = (f: () => void) => setTimeout(f, 1);", "later(() => {})", true],
  ["const { now } = Date;", "now()", false],
  ["const clock = Date;", "clock.now()", false],
  ["const clock = Date; const now = clock.now;", "now()", false],
  ["const create = (clock = Date) => () => clock.now(); const now = create();", "now()", false],
  ["const draw = Math.random;", "draw()", true],
  ["const { random } = Math;", "random()", false],
  ["const draw = (source = Math) => source.random();", "draw()", false],
  ["const done = () => Promise.resolve();", "done()", true],
  ["const done = Promise.resolve.bind(Promise);", "done()", false],
  ["const DONE = Promise.resolve();", "DONE.then(() => {})", false],
  ["const later = setTimeout;", "later(() => {}, 1)", false],
  ["const timers = { setTimeout };", "timers.setTimeout(() => {}, 1)", false],
])("after `%s`, `%s` reaches the host and is accepted: %s", (top, call, expected) => {
  const bound = bindModule(`${top} globalThis.use = () => ${call}; Date.now();`, "/module.ts", { buildSync });
  const host =
    '{ Date: { now: () => "host" }, Math: { random: () => "host" }, Promise: { resolve: () => "host" }, setTimeout: () => "host" }';
  const result: unknown = runInNewContext(`${String(bound?.code)}; $riven.scope = ${host}; use()`, {
    setTimeout: () => 0,
  });
  const codes = codesOf(`@On() use(m: { id: string }): void { ${call}; }`, BY_ID, top);
  expect([result === "host", codes]).toEqual([expected, expected ? [] : ["RVN315"]]);
});

it("draws an id again whose function has a name outside ASCII", async () => {
  const members = `private readonly ids = new Set<string>();
    @Ask() create(): string { const id = générer(); this.ids.add(id); return id; }
    @Ask() has(m: { id: string }): boolean { return this.ids.has(m.id); }`;
  await expectVerified(members, "{ main: { into: 3 } }", 'import { randomUUID as générer } from "node:crypto";');
});
