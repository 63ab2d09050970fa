/** Decides which optional parts the hosts of a process need, and imports those. */
import type { Parts } from "../host/interfaces/parts.ts";
import { roleSchemaOf } from "../wire/schema/roleSchema.ts";
import { sealedReplies } from "../system/coordinationLayout.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import { mayCapture, walkReferences } from "../state/walkReferences.ts";
import { findEmptyContext } from "../wire/asyncContext.ts";
import { kindOf } from "../wire/codec/plainData.ts";
import { FENCE } from "../wire/reservedHandlers.ts";
import { timersPart } from "../parts/timers/timersPart.ts";
import { OnDemand } from "./onDemand.ts";

export const PART_MODULES = {
  async: new OnDemand(() => import("../parts/async/asyncPart.ts")),
  membrane: new OnDemand(() => import("../parts/membrane/membranePart.ts")),
  durable: new OnDemand(() => import("../parts/durable/durability/durablePart.ts")),
  coordination: new OnDemand(() => import("../parts/coordination/channels/coordinationPart.ts")),
};

/**
 * Loads the parts for servers and for the clients of applications. Load drivers and relays may need any part.
 *
 * @param only The role that the process hosts. By default it hosts all of them.
 */
export async function loadParts(deployment: Deployment, only?: string): Promise<Parts> {
  await findEmptyContext();
  const roles = [...deployment.roles.values()].filter(({ name }) => only === undefined || name === only);
  const servers = roles.filter(({ external }) => !external);
  const uses = ["promises", "journals"];
  // The compiler has not read the author's classes inside an isolated entry, which may start timers.
  const hasEntries = servers.some(({ name }) => roleSchemaOf(deployment.schema, name)?.isolated !== undefined);
  const continues = hasEntries || servers.some((role) => uses.includes("promises") || mayContinue(role));
  const stores = servers.some((role) => uses.includes("journals") || hasLog(role));
  const lends = servers.some(({ components }) => components.some(({ loans }) => loans.size > 0));
  const hasFences = deployment.handlers.includes(FENCE);
  const coordinates = hasFences || roles.some(holdsMessages) || sealedReplies(deployment.table) !== undefined;
  return {
    timers: timersPart,
    ...(continues && { async: (await PART_MODULES.async.load()).asyncPart }),
    ...((stores || lends) && { membrane: (await PART_MODULES.membrane.load()).membranePart }),
    ...(stores && { durable: (await PART_MODULES.durable.load()).durablePart }),
    ...(coordinates && { coordination: (await PART_MODULES.coordination.load()).coordinationPart }),
  };
}

/** An argument such as `{ onReady: async () => {} }` brings code that the compiler has not seen. */
function mayContinue({ components, configurations }: DeployedRole): boolean {
  let receivesCode = false as boolean;
  walkReferences([...configurations.values()], (value) => {
    receivesCode ||= mayCapture(value) || kindOf(value) === "other";
  });
  return receivesCode || components.some(({ route }) => route.continues !== undefined);
}

function hasLog({ components }: DeployedRole): boolean {
  return components.some(({ durable, route }) => durable.length > 0 || route.remembersStart === true);
}

/** Barriers count too, because their handlers have channels. */
function holdsMessages({ handlers }: DeployedRole): boolean {
  return [...handlers.values()].some(
    ({ channel, parks, wakes, sealedBy, onward }) => (channel ?? parks ?? wakes ?? sealedBy ?? onward) !== undefined,
  );
}
