/** Finds the ports whose objects a node cannot share, because it has several processes. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import type { RestartGroup } from "./planCluster.ts";

/** Returns one warning for each port that such a node calls. */
export function warnOfSeparatePorts(
  schema: ProtocolSchema | undefined,
  nodes: readonly RestartGroup[],
): readonly string[] {
  const ports = Object.entries(schema?.roles ?? {}).filter(([, role]) => role.isPort === true);
  return ports.flatMap(([port, { handlers }]) => {
    const callers = Object.values(handlers).flatMap(({ senders }) => senders);
    const split = nodes
      .filter(({ node, processes }) => processes.length > 1 && callers.some((role) => node.startsWith(`${role}/`)))
      .map(({ node }) => node);
    if (split.length === 0) return [];
    return (
      `warning: the port ${port} exists once in each process of ${split.join(", ")}, so a lock, a cache or a counter in it is not shared.\n` +
      "help: keep such state in the service behind the port."
    );
  });
}
