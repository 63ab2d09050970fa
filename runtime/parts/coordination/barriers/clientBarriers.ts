/** What a client needs of the barriers. It uses the same fences, and merges fragments in the same way, as a host. */
import type { ClientBarriers } from "../../../client/clientRuntime.ts";
import { sealedReplies } from "../../../system/coordinationLayout.ts";
import type { DeployedRole } from "../../../system/deployment.ts";
import { detach } from "../../../wire/message.ts";
import { createFences } from "./fences.ts";
import { FragmentIntake } from "./fragmentIntake.ts";

export const clientBarriers: ClientBarriers = {
  createFences,
  createIntake: ({ roles, table, packing }, instance, onDrop) =>
    new FragmentIntake({
      instance,
      role: roles.get(instance.role) as DeployedRole,
      replies: sealedReplies(table),
      counters: { fragments: 0, fragmentsDropped: 0 },
      packing,
      keep: detach,
      onDrop,
    }),
};
