/**
 * Checks the monotonicity analysis by execution. Each generated component that it accepts runs on the same inputs in
 * different orders, and must send the same messages. The compiler's own trials must agree.
 */
import * as fc from "fast-check";
import { inferOrderSensitivity } from "../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts";
import { findDivergence } from "../../../plugin/analysis/reordering/findDivergence.ts";
import { readSource, roleOf } from "../../support/protocolInMemory.ts";
import { handlerName, arbitraryComponent, printRoles, roleName, type GeneratedComponent } from "./components.ts";
import { createRunner, twoOrders, type Input } from "./replay.ts";

/** The number of components per seed. */
export const BATCH = 60;

export interface OrderCheck {
  readonly components: number;
  readonly accepted: number;
  /** The number of accepted components that sent at least one message. */
  readonly sending: number;
  /** A description of each wrongly accepted component. */
  readonly wrong: readonly string[];
}

/** @param runs The number of pairs of orders for each accepted component. */
export async function checkOrders(seed: number, runs: number): Promise<OrderCheck> {
  return checkComponents(await fc.sample(arbitraryComponent(), { seed, numRuns: BATCH }), seed, runs);
}

/** @param seed The seed for the inputs. */
export async function checkComponents(
  components: readonly GeneratedComponent[],
  seed: number,
  runs: number,
): Promise<OrderCheck> {
  const { protocol } = readSource(printRoles(components));
  const wrong: string[] = [];
  let [accepted, sending] = [0, 0];
  for (const [i, component] of components.entries()) {
    const forwarded = component.forwarded.flatMap((is, h) => (is ? [handlerName(h)] : []));
    const role = roleOf(protocol, roleName(i));
    const { blockers, parks } = inferOrderSensitivity(role, { forwarded });
    if (blockers.length > 0) continue;
    accepted += 1;
    const run = createRunner(component, parks);
    let sent = 0;
    let orders: Record<"one" | "other", readonly Input[]> | undefined;
    const keepCounterexample: fc.Plugin<[NonNullable<typeof orders>]> = () => ({
      onAllRunsComplete: ({ counterexample }) => void (orders = counterexample?.[0]),
    });
    await fc.assert(
      fc.property(twoOrders(component), ({ one, other }) => {
        const result = run(one);
        if (result !== "") sent += 1;
        return result === run(other);
      }),
      { seed, numRuns: runs, noDefaultPlugins: true, plugins: [keepCounterexample] },
    );
    if (sent > 0) sending += 1;
    if (orders !== undefined)
      wrong.push([...describe(component), `  ${print(orders.one)}`, `  ${print(orders.other)}`].join("\n"));
    else if (findDivergence(role, { parks }) !== undefined)
      wrong.push([...describe(component), "  only the compiler's trials find a difference"].join("\n"));
  }
  return { components: components.length, accepted, sending, wrong };
}

function describe({ bodies, forwarded }: GeneratedComponent): readonly string[] {
  return bodies.map(
    (body, h) => `${handlerName(h)}${forwarded[h] === true ? ", forwarded" : ""}: ${body.replaceAll("\n", " ")}`,
  );
}

function print(inputs: readonly Input[]): string {
  return inputs.map(({ handler, m, from }) => `${handlerName(handler)}(${JSON.stringify(m)}, ${from})`).join(" ");
}
