/**
 * Decides which random ids the handlers of a partition may keep. See `HandlerRoute.draws`.
 *
 *     @Ask() create(): string { const id = randomUUID(); this.carts.set(id, []); return id; }
 *     @Ask() read(m: { id: string }) { return this.carts.get(m.id); }
 *
 * `read` is routed by the hash of the id, so `create` may only use an id that hashes to its own partition. The test
 * refuses any other, and the host draws again.
 */
import { ambient } from "../../../decorators/ambient.ts";
import { partitionOf } from "../../wire/routing/partitionOf.ts";
import type { RoleRoutes } from "../../wire/routing/routingTable.ts";
import type { DeployedInstance } from "../../wire/address.ts";

/** Tests a UUID, or the result of `randomBytes`. A draw that cannot be the id always passes. */
export type DrawTest = (draw: string | Uint8Array) => boolean;

const MIN_BYTES = 15;

/**
 * Returns a test for each handler of an instance that creates entries under random ids.
 *
 * @throws Error when no loader has bound the modules, whose draws would then bypass the host.
 */
export function drawTestsOf(routes: RoleRoutes | undefined, instance: DeployedInstance): ReadonlyMap<string, DrawTest> {
  const partitions = routes?.components[instance.component]?.partitions ?? 1;
  const tests = new Map<string, DrawTest>();
  for (const [handler, { component, draws }] of Object.entries(routes?.handlers ?? {})) {
    if (draws === undefined || component !== instance.component || partitions === 1) continue;
    if (ambient.isLoaded !== true) {
      throw new Error(
        `${instance.role} is partitioned by random ids, but its module was loaded without Riven's loader. Start the program ` +
          "with node --import riven/register, or load it through the riven command, riven/transformer or riven/unplugin.",
      );
    }
    const { encoding, key } = draws;
    const isOwn = (id: string): boolean => partitionOf(key(id), partitions) === instance.partition;
    tests.set(handler, (draw) => {
      if (typeof draw === "string") return encoding !== undefined || isOwn(draw);
      if (encoding === undefined || draw.length < MIN_BYTES) return true;
      return isOwn(Buffer.from(draw).toString(encoding));
    });
  }
  return tests;
}
