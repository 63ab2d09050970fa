/** Builds a fixture with one role, `Server`, from its members and its plan. */
import { checkFixture, describeDiagnostic, openFixture, type Fixture } from "./fixtures.ts";
import { SHORT_BUDGET, verifyGenerated } from "./generatedClients.ts";

let built = 0;

/**
 * @param components The second argument of `plan`. It can name the functions that `top` exports.
 * @param top Further declarations of the module.
 */
export function serverFixture(members: string, components: string, top = ""): Pick<Fixture, "name" | "files"> {
  built += 1;
  const exported = [...top.matchAll(/export function (\w+)/g)].map(([, name]) => name);
  return {
    name: `server-${String(built)}`,
    files: {
      "protocol.ts": `import { Ask, Determines, Durable, Every, injective, On, peer, peers, pure, Role, Stage, Tally, type Ref } from "riven";
        ${top}
        @Role({ external: true }) export abstract class Client { abstract got(m: { text: string }): void; }
        @Role() export class Server { private readonly clients = peers(() => Client); ${members} }`,
      "riven.plan.ts": `import { plan } from "riven";
        import { ${["Server", ...exported].join(", ")} } from "./protocol.ts";
        export default plan(Server, ${components});`,
    },
  };
}

/** Lists the codes of the fixture's errors. */
export function codesOf(...args: Parameters<typeof serverFixture>): readonly string[] {
  return checkFixture(serverFixture(...args)).errors.map(({ code }) => code);
}

/** Lists the headlines of the errors, which tell the causes under one code apart. */
export function headlinesOf(...args: Parameters<typeof serverFixture>): readonly string[] {
  return checkFixture(serverFixture(...args)).errors.map(({ message }) => message);
}

/** Tells whether the components of an accepted plan restart `alone` or `together`, and otherwise lists the codes of its errors. */
export function restartOf(...args: Parameters<typeof serverFixture>): string {
  const { errors, files } = checkFixture(serverFixture(...args));
  if (errors.length > 0) return errors.map(({ code }) => code).join();
  return files.some(({ text }) => text.includes("observesRestart: true")) ? "together" : "alone";
}

/** Lists the fixture's errors in the form `RVN301 at "this.seq++"`. */
export function refusalsOf(...args: Parameters<typeof serverFixture>): readonly string[] {
  const { protocol, errors } = checkFixture(serverFixture(...args));
  return errors.map((error) => describeDiagnostic(protocol, error));
}

/** Expects the plan to be refused, and the verifier to find a counterexample if it is forced. */
export async function expectCaught(...args: Parameters<typeof serverFixture>): Promise<void> {
  const fixture = serverFixture(...args);
  const compile = openFixture(fixture);
  expect(compile(false).errors).not.toEqual([]);
  const { counterexample } = await verifyGenerated(fixture, compile(true), 60_000);
  expect(counterexample).toBeDefined();
}

/** Expects the plan to be accepted, its output to start, and the verifier to find no counterexample. */
export async function expectVerified(...args: Parameters<typeof serverFixture>): Promise<void> {
  const fixture = serverFixture(...args);
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { counterexample, brokenOutput } = await verifyGenerated(fixture, checked, SHORT_BUDGET);
  expect(counterexample ?? brokenOutput).toBeUndefined();
}
