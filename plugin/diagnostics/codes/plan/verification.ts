import type { DiagnosticEntry } from "../../entry.ts";
import { builtExampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

const BY_PAGE = `plan(Pages, { main: { by: "page", into: 2 } })`;
const ROUTED = ts`
  import { plan } from "riven";
  import { Pages } from "./protocol.ts";

  const SALT = VALUE;
  export const salted = (page: string): string => page + String(SALT);

  export default plan(Pages, { main: { by: { visit: (m) => salted(m.page) }, into: 2 } });
`;

/** RVN432 to RVN436: what `riven build` finds when it tests its output against the original. */
export const verificationCodes = {
  RVN432: {
    name: "counterexample",
    severity: "error",
    group: "plan",
    title: "The verifier found a counterexample.",
    explanation:
      "Before a build writes anything, it simulates the rewritten protocol and replays each run on the original. In this run " +
      "the two differ, or the clients of `run.ts` make the protocol violate one of its own invariants or assumptions. The " +
      "scenario lists what the clients sent and received. Generated clients send every value that the payload types allow, so " +
      "the scenario may contain values that your own clients never send.\n\nThe static checker accepted the plan. Unless a " +
      "declaration is untrue, as `injective` is below, that is a bug in Riven; please report it.",
    help:
      "Remove the step from the plan, or restate the code that the scenario names. If the scenario needs a value that " +
      "cannot occur, narrow the payload type, and the runtime will reject that value.",
    example: builtExampleOf({
      plan: BY_PAGE,
      wrong: {
        protocol: pages({
          above: "const keyOf = injective((page: string) => String(page.length));",
          key: "keyOf(m.page)",
        }),
      },
      right: {
        protocol: pages({ above: "const keyOf = injective((page: string) => `/${page}`);", key: "keyOf(m.page)" }),
      },
    }),
  },
  RVN433: {
    name: "unstable-routing",
    severity: "error",
    group: "plan",
    title: "A routing key differs between processes.",
    explanation:
      "Every process loads the routing table for itself. The build loaded it several times, under different clocks and random " +
      "seeds, and one message got different keys. Two senders would then deliver messages with equal keys to different " +
      "partitions, each of which sees only some of the state.",
    help: "Compute the key from the message and from literals only. Remove load-time readings of the clock or of a random source.",
    example: builtExampleOf({
      protocol: pages({}),
      wrong: { plan: ROUTED.replace("VALUE", "Math.random() < 1e-9") },
      right: { plan: ROUTED.replace("VALUE", "7") },
    }),
  },
  RVN434: {
    name: "unbounded-activation",
    severity: "warning",
    group: "plan",
    title: "A handler can run without bound.",
    explanation:
      "The verifier's watchdog ended an activation that kept running or allocating. The original does the same, so the rewrite " +
      "is not at fault. However, a node handles one message at a time, so any client that sends this payload stops the node.",
    help: "Bound the handler's work by the node's own state or by a constant, not by a number in the message.",
    example: builtExampleOf({
      plan: BY_PAGE,
      wrong: { protocol: pages({ payload: "; times: number", body: "for (let i = 0; i < m.times; i++) n++;" }) },
      right: { protocol: pages({ payload: "; times: number", body: "n += m.times;" }) },
    }),
  },
  RVN435: {
    name: "not-verified",
    severity: "warning",
    group: "plan",
    title: "The rewrite was not verified, or not with all workloads.",
    explanation:
      "The verifier could not run the original, or none of its runs reached the rewritten roles. The output is written, but only " +
      "the static checker vouches for it. Without a `run.ts`, constructors get default arguments, which a constructor may refuse. " +
      "A run is also discarded when a role or driver reads the clock or a random source, for example through a logger.",
    help: "Give constructor parameters default values, or write a `run.ts` that supplies nodes and arguments. Keep the clock out of handlers.",
    example: builtExampleOf({
      plan: BY_PAGE,
      wrong: { protocol: pages({ member: "constructor(readonly normalize: (page: string) => string) {}" }) },
      right: { protocol: pages({ member: "constructor(readonly normalize = (page: string): string => page) {}" }) },
    }),
  },
  RVN436: {
    name: "verifier-failed",
    severity: "error",
    group: "plan",
    title: "The verifier's process ended without a verdict.",
    explanation:
      "The verifier runs the protocol's modules in a process of its own. That process exited, ran out of memory or did not end. " +
      "The rewritten code may be the cause, so nothing is written.",
    help:
      "Move code that exits or blocks out of the top level of `run.ts` and of the protocol's modules. `riven build --no-verify` " +
      "writes the output without the check.",
    example: builtExampleOf({
      plan: BY_PAGE,
      protocol: pages({}),
      wrong: { files: { "run.ts": 'if (process.env["PAGES_PORT"] === undefined) process.exit(3);\n' } },
      right: {},
    }),
  },
} as const satisfies { readonly [code: `RVN43${number}`]: DiagnosticEntry };

function pages(parts: { readonly [Part in "above" | "member" | "payload" | "key" | "body"]?: string }): string {
  const { above, member, payload = "", key = "m.page", body = "n++;" } = parts;
  const classes = ts`
    @Role({ external: true })
    export abstract class Visitor {
      abstract counted(m: { n: number }): void;
    }

    @Role()
    export class Pages {
      private readonly visits = new Map<string, number>();
      MEMBER
      @On() visit(m: { page: string${payload} }, from: Ref<Visitor>): void {
        let n = this.visits.get(${key}) ?? 0;
        ${body}
        this.visits.set(${key}, n);
        from.counted({ n });
      }
    }
  `.replace("  MEMBER", member === undefined ? "" : `\n  ${member}\n`);
  return above === undefined ? classes : `${above}\n\n${classes}`;
}
