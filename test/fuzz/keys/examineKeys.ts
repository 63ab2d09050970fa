/** Routes messages with the generated routing table, and compares the replies of the partitions with those of one instance in V8. */
import { inspect } from "node:util";
import { openInMemory } from "../../support/openInMemory.ts";
import { partitionOfMessage } from "../../../runtime/wire/routing/partitionOf.ts";
import type { RoutingTable } from "../../../runtime/wire/routing/routingTable.ts";
import { Random } from "../generate/random.ts";
import { ModulesInMemory } from "../inMemory.ts";
import { generateKeys, STEP, type KeyedProgram } from "./generateKeys.ts";
import { compileGenerated } from "../compileGenerated.ts";

export type Examined =
  | { readonly kind: "invalid" | "refused" | "routed by a column" | "routed by a function" }
  | { readonly kind: "failed"; readonly why: string; readonly files: KeyedProgram["files"] };

type Server = Record<string, (message: unknown) => unknown>;

const MESSAGES = 400;
const MAX_STEPS = 1000;

/** @param distort Seeds a fault in the routing table. */
export function examineKeys(seed: number, distort = (routing: string): string => routing): Examined {
  const random = new Random(seed);
  const program = generateKeys(random);
  const { files } = program;
  const result = compileGenerated(openInMemory(files));
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  if (errors.some(({ code }) => code === "RVN100")) return { kind: "invalid" };
  const broken = errors.find(({ code }) => code.startsWith("RVN43"));
  if (broken !== undefined) return { kind: "failed", why: `${broken.message}: ${broken.label}`, files };
  if (errors.length > 0) return { kind: "refused" };
  const routing = result.files.find(({ path }) => path.endsWith("/routing.ts"))?.text ?? "";
  const why = findDifference(program, distort(routing), random);
  if (why !== undefined) return { kind: "failed", why: `${why}\n${routing}`, files };
  return { kind: /by: "m\.[ab]"/.test(routing) ? "routed by a column" : "routed by a function" };
}

function findDifference({ files, handlers }: KeyedProgram, routing: string, random: Random): string | undefined {
  let steps = 0;
  const step = (): void => {
    if (++steps > MAX_STEPS) throw new RangeError("The loop does not end.");
  };
  const protocol = `import { step } from "steps"; ${files["protocol.ts"]?.replaceAll(STEP, "step();") ?? ""}`;
  const modules = new ModulesInMemory(Object.entries({ "protocol.ts": protocol, "rewritten/routing.ts": routing }), {
    steps: { step },
  });
  const { Server } = modules.load("protocol.ts") as { readonly Server: new () => Server };
  const routes = (modules.load("rewritten/routing.ts") as { readonly routing: RoutingTable }).routing.roles["Server"];
  const { partitions: count = 1, state = {} } = routes?.components["main"] ?? {};
  /** Returns undefined if the call does not end. */
  const replyOf = (server: Server | undefined, handler: string, message: unknown): string | undefined => {
    steps = 0;
    try {
      return inspect(server?.[handler]?.(message));
    } catch {
      return steps > MAX_STEPS ? undefined : "an exception";
    }
  };

  const [whole, partitions] = [new Server(), Array.from({ length: count }, () => new Server())];
  for (let i = 0; i < MESSAGES; i++) {
    const { name, a, b } = random.pick(handlers);
    const message = { a: a[random.below(a.length)], b: b[random.below(b.length)] };
    // An activation that does not end is excluded. That does not depend on the state.
    if (replyOf(new Server(), name, message) === undefined) continue;
    const key = routes?.handlers[name]?.key;
    steps = 0;
    const partition = key === undefined ? 0 : partitionOfMessage(key, message, { id: "client" }, count);
    if (steps > MAX_STEPS) return `the sender of ${name}(${inspect(message)}) never finds its partition`;
    const [expected, actual] = [whole, partitions[partition]].map((server) => replyOf(server, name, message));
    if (expected !== actual) return `${name}(${inspect(message)}) replies ${String(actual)}, not ${String(expected)}`;
  }

  for (const [field, share] of Object.entries(state)) {
    if (typeof share === "string" || share.owner === "unknown") continue;
    const { at, owner = ([key]: readonly [string]) => (at.length === 1 ? key : at.map(() => key)) } = share;
    for (const [i, server] of partitions.entries()) {
      const store: unknown = server[field];
      // The ownership check sees the numeric key of a record as a string, and has its own rule for that.
      for (const key of store instanceof Map ? store.keys() : []) {
        steps = 0;
        if (partitionOfMessage(owner, [key], undefined, count) !== i || steps > MAX_STEPS)
          return `partition ${String(i)} has the entry ${inspect(key)} of ${field}, and is not its owner`;
      }
    }
  }
  return undefined;
}
