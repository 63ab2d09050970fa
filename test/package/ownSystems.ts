/** An application that imports a role and builds its own systems from it. */
import { Role } from "riven";
import { instances, start, system as systemOf, type NodeClass } from "riven/runtime";
import { Server } from "./echo/protocol.ts";
import echo from "./echo/run.ts";

class Changed extends Server {
  readonly isChanged = true;
}

@Role()
class Stranger {
  readonly isStrange = true;
}

/** Runs a system of these classes. Returns the version that ran, or the error message. */
async function run(...classes: readonly NodeClass[]): Promise<string> {
  try {
    const own = systemOf({ name: "own", roles: classes.map((role) => instances(role, 1)), clients: echo.clients });
    await (await start({ system: own })).stop();
    return own.rewritten === undefined ? "as written" : "rewritten";
  } catch (error) {
    return (error as Error).message;
  }
}

export async function runOwnSystems(): Promise<Readonly<Record<"same" | "changed" | "mixed", string>>> {
  return { same: await run(Server), changed: await run(Changed), mixed: await run(Server, Stranger) };
}
