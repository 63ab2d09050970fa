/** Runs a role with a timer in a child process: as an ES module, as CommonJS, and without the loader. */
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { typescriptLoaderUrl } from "../../support/loader/typescriptLoader.ts";
import { writeFiles } from "../../support/writeFiles.ts";
import { untypedSchema } from "../../support/untypedSchema.ts";

const folder = join(process.cwd(), "test/.tmp", `register-${String(process.pid)}`);
const register = pathToFileURL(join(process.cwd(), "plugin/loader/register.ts")).href;

beforeAll(() => {
  writeFiles(folder, {
    "node_modules/pause/package.json": { peerDependencies: { riven: "*" } },
    "node_modules/pause/index.js": "exports.rest = async () => {};",
    "pause.cjs": `"use strict";
      const timers = require("node:timers/promises");
      exports.pause = async function () { await timers.setTimeout(1); await require("pause").rest(); return this === undefined; };`,
    "roles.ts": `import crypto, * as namespace from "node:crypto";
      import { performance as imported } from "node:perf_hooks";
      import assert, { ok } from "node:assert/strict";
      import { format, inspect, isDeepStrictEqual } from "node:util";
      import { Ask, Role } from "riven";
      import helper from "./pause.cjs";
      @Role({ external: true }) export abstract class Client {}
      class Account { cents = 5; spend(): void { this.cents--; } }
      const fresh = () => ({ list: [{ n: 1 }], map: new Map([["a", new Set([1])]]), at: new Date(0), account: new Account() });
      @Role() export class Server {
        private state = fresh();
        @Ask() compare(): boolean[] {
          assert.deepEqual(this.state, fresh());
          return [
            isDeepStrictEqual(this.state, fresh()),
            isDeepStrictEqual(structuredClone(this.state), structuredClone(fresh())),
            [inspect, JSON.stringify, (x) => format("%o", x), (x) => Object.keys(x.map).join()].every((f) => f(this.state) === f(fresh())),
          ];
        }
        @Ask() async look(): Promise<unknown[]> {
          const isOneReading = imported.now() === performance.now();
          const { pause } = helper;
          const failures = [assert, assert.ok, ok].map((check) => { try { check(0); } catch (error) { return error.message; } });
          assert.deepEqual(new Set(failures), new Set(["The expression evaluated to a falsy value."]));
          return [isOneReading, await pause(), crypto.randomUUID().length, namespace.createHash("md5").digest().length];
        }
      }`,
    "shifted.ts": `import { Ask, Role } from "riven";
      import { instances, start, system } from "riven/runtime";
      import { Client } from "./roles.ts";
      @Role() class Clock { @Ask() read(): number[] { return [Date.now(), Math.random()]; } }
      const [now, random] = [Date.now, Math.random];
      Date.now = () => now() + 1e13;
      Math.random = () => random() / 1e9;
      const schema = ${untypedSchema("Clock", "read")};
      void start({ system: system({ name: "s", roles: [instances(Clock, ["c"])], schema }) }).then(async (running) => {
        const [time, draw] = await running.connect(Client).ask(Clock, "c", "read", undefined, { deadline: 60_000 });
        console.log(time > 1e13 && time < 2e13, draw < 1e-9);
        await running.stop();
      });`,
    "main.ts": `import { instances, start, system } from "riven/runtime";
      import { Client, Server } from "./roles.ts";
      const schema = ${untypedSchema("Server", "look", "compare")};
      const running = await start({ system: system({ name: "s", roles: [instances(Server, ["s"])], schema }) });
      console.log(JSON.stringify(await running.connect(Client).ask(Server, "s", "look", undefined, { deadline: 60_000 })));
      console.log(JSON.stringify(await running.connect(Client).ask(Server, "s", "compare", undefined, { deadline: 60_000 })));
      await running.stop();`,
  });
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(file: string, ...imports: readonly string[]): { readonly stdout: string; readonly stderr: string } {
  const options = [typescriptLoaderUrl(), ...imports].flatMap((url) => ["--import", url]);
  return spawnSync(process.execPath, [...options, join(folder, file)], { encoding: "utf8" });
}

it("binds ES modules, CommonJS modules and their imports from Node, whose functions see the state as plain data", () => {
  expect(run("main.ts", register)).toMatchObject({ stdout: "[true,true,36,16]\n[true,true,true]\n", stderr: "" });
});

it("reads inputs through the application's replacements, which call the original functions", () => {
  expect(run("shifted.ts", register)).toMatchObject({ stdout: "true true\n", stderr: "" });
});

it("is named when a role starts without it", () => {
  expect(run("main.ts").stderr).toMatch(/Server uses promises, .* but .* node --import riven\/register/);
});
