/** A program whose role awaits timers in three modules, so that it prints 3 only if `riven/register` has bound them all. */
import { untypedSchema } from "../support/untypedSchema.ts";
import type { Files } from "../support/writeFiles.ts";

/** @param type The module format of the role and the service. Their two helpers have one format each. */
export function loadedProgram(type: "module" | "commonjs"): Files {
  const compilerOptions = {
    module: "nodenext",
    target: "es2022",
    outDir: "dist",
    rewriteRelativeImportExtensions: true,
    experimentalDecorators: type === "commonjs",
    noCheck: true,
  };
  return {
    "package.json": { type },
    "tsconfig.json": { compilerOptions },
    "one.cts": `const timers = require("node:timers/promises");
      module.exports = async (): Promise<number> => await timers.setTimeout(1, 1);`,
    "two.mts": `export async function two(): Promise<number> {
        return await new Promise((resolve) => setTimeout(resolve, 1, 2));
      }`,
    "roles.ts": `import { Ask, Role } from "riven";
      import one from "./one.cts";
      import { two } from "./two.mts";
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        @Ask() async add(): Promise<number> { return (await one()) + (await two()); }
      }`,
    "service.ts": `import { instances, start, system } from "riven/runtime";
      import { Client, Server } from "./roles.ts";
      const schema = ${untypedSchema("Server", "add")};
      void start({ system: system({ name: "s", roles: [instances(Server, ["s"])], schema }) }).then(async (running) => {
        console.log(await running.connect(Client).ask(Server, "s", "add", undefined, { deadline: 60_000 }));
        await running.stop();
      });`,
  };
}
