/** Runs a fixture in memory as it is deployed, either as written or rewritten. */
import { instances, system, type NodeClass, type RewrittenSystem } from "../../runtime/index.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { start } from "./start.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { checkFixture, type Fixture } from "./fixtures.ts";

export type Form = "original" | "rewritten";

export interface RunningFixture {
  /** Sends a request to `Role.handler`. Returns the reply, or the text of the rejection. */
  ask(target: string, payload?: unknown): Promise<unknown>;
  readonly log: readonly string[];
}

export type RunFixture = <T>(form: Form, use: (running: RunningFixture) => Promise<T>, data?: string) => Promise<T>;

/** Compiles a fixture once. Each server role gets one node, whose id is its name in lower case. */
export function compileBothForms(fixture: Pick<Fixture, "name" | "files">): RunFixture {
  const { errors, files, protocol } = checkFixture(fixture);
  expect(errors.map(({ message }) => message)).toEqual([]);
  const emitted = files.map(({ path, text }) => [path, text] as const);
  const modules = new ModulesInMemory([...Object.entries(fixture.files), ...emitted]);
  const classes = modules.load("protocol.ts") as Record<string, RoleClass>;
  const classOf = (name = ""): RoleClass => classes[name] as RoleClass;
  const built = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
  const servers = protocol.roles.filter(({ external }) => !external);
  const roles = servers.map(({ name }) => instances(classOf(name) as NodeClass, [name.toLowerCase()]));
  // As under `--base`, the original receives the schema of the build.
  const definition = { ...system({ name: "fixture", roles }), schema: built.schema };
  return async (form, use, data) => {
    const log: string[] = [];
    const rewritten = form === "rewritten" ? built : undefined;
    const running = await start({ system: definition, rewritten, data, log: (line) => log.push(line) });
    const client = running.connect(classOf(protocol.roles.find(({ external }) => external)?.name));
    const ask = async (target: string, payload?: unknown): Promise<unknown> => {
      const [role = "", handler] = target.split(".");
      try {
        return await client.ask(classOf(role), role.toLowerCase(), handler as never, payload as never);
      } catch (error) {
        return String(error);
      }
    };
    try {
      return await use({ ask, log });
    } finally {
      await running.stop();
    }
  };
}

/** Expects both forms to give these answers to a series of requests. */
export async function expectAnswers(
  run: RunFixture,
  steps: readonly (readonly [target: string, payload: unknown, answer: unknown])[],
): Promise<void> {
  for (const form of ["original", "rewritten"] as const) {
    await run(form, async (running) => {
      for (const [target, payload, answer] of steps)
        expect([form, target, await running.ask(target, payload)]).toEqual([form, target, answer]);
    });
  }
}
