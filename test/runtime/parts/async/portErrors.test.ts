/** The error of a port holds a password. A handler may read it, and the handler's caller may not. */
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import type { RoleClass } from "../../../../decorators/binding.ts";
import type { SystemDefinition } from "../../../../runtime/system/system.ts";
import { errorOfRejection, rejectionOf } from "../../../../runtime/system/errors.ts";
import { start } from "../../../../runtime/embedded/start.ts";
import { ModulesInMemory } from "../../../fuzz/inMemory.ts";
import { checkFixture } from "../../../support/fixtures.ts";

const read = (file: string): string => readFileSync(`test/fixtures/errors/error-reveals-a-secret/${file}`, "utf8");

interface Exports {
  readonly Client: RoleClass;
  readonly Server: RoleClass<{ read(m: { key: string }): string }> & { readonly name: string };
}

async function outcomeOf(protocol: string): Promise<unknown> {
  const files = { "protocol.ts": protocol, "run.ts": read("run.ts") };
  const { errors, schema } = checkFixture({ files });
  expect(errors).toEqual([]);
  const modules = new ModulesInMemory(Object.entries(files));
  const { Client, Server } = modules.load("protocol.ts") as Exports;
  const system = { ...(modules.loadDefault("run.ts") as SystemDefinition), ...(schema && { schema }) };
  const running = await start({ system, log: () => undefined });
  const call = running.connect(Client).ask(Server, "server", "read", { key: "a" });
  return call.catch((error: unknown) => error).finally(() => running.stop());
}

it("gives a caller the message and the code of a port's error, but not its data", async () => {
  const error = await outcomeOf(read("protocol.ts"));
  expect(error).toMatchObject({ name: "TypeError", message: "Invalid URL", code: "ERR_INVALID_URL" });
  expect(inspect(error, { showHidden: true })).not.toContain("hunter2");
});

it("gives a handler the data of a port's error", async () => {
  const catching = "this.cache.get(m.key).catch((error: { input: string }) => error.input)";
  expect(await outcomeOf(read("protocol.ts").replace("this.cache.get(m.key)", catching))).toContain("hunter2");
});

it("keeps the data of an error with toJSON for the handler and the application, but from serialisers and peers", () => {
  class ApiError extends Error {
    readonly token = "hunter2";

    toJSON(): string {
      return this.message;
    }
  }
  const send = (error: Error, staysInProcess: boolean): Error =>
    errorOfRejection({ ...rejectionOf(error, new Map(), staysInProcess) }, new Map());
  const inHandler = send(new ApiError("busy"), true);
  for (const copy of [inHandler, send(inHandler, true)]) {
    expect(Reflect.get(copy, "token")).toBe("hunter2");
    expect(JSON.stringify(copy)).not.toContain("hunter2");
  }
  expect(Reflect.get(send(inHandler, false), "token")).toBeUndefined();
});
