/** The code that an application's thread imports only if its system needs it. */
import type { ClientParts, Spans } from "../client/clientRuntime.ts";
import { sealedReplies } from "../system/coordinationLayout.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import { findEmptyContext } from "../wire/asyncContext.ts";
import { FENCE } from "../wire/reservedHandlers.ts";
import { OnDemand } from "./onDemand.ts";

export const CALLER_PARTS = {
  barriers: new OnDemand(() => import("../parts/coordination/barriers/clientBarriers.ts")),
  ports: new OnDemand(() => import("../parts/async/ports.ts")),
  spans: new OnDemand(() => import("../batches/spans.ts")),
  storage: new OnDemand(() => import("./storage.ts")),
};

export async function loadClientParts({ handlers, roles, table }: Deployment): Promise<ClientParts> {
  await findEmptyContext();
  if (hasTelemetry()) await CALLER_PARTS.spans.load();
  const merges = sealedReplies(table) !== undefined || [...roles.values()].some(receivesFragments);
  const barriers = merges || handlers.includes(FENCE) ? await CALLER_PARTS.barriers.load() : undefined;
  return { barriers: barriers?.clientBarriers, spans };
}

function receivesFragments({ external, handlers }: DeployedRole): boolean {
  return external && [...handlers.values()].some(({ sealedBy }) => sealedBy !== undefined);
}

/** An SDK that is registered after a client has connected gets spans once the import has finished. */
function spans(): Spans | undefined {
  if (!hasTelemetry()) return undefined;
  const { module } = CALLER_PARTS.spans;
  if (module === undefined) void CALLER_PARTS.spans.load();
  return module;
}

/** All copies of the API share this global, which the first tracer or context manager creates. */
const TELEMETRY = Symbol.for("opentelemetry.js.api.1");

function hasTelemetry(): boolean {
  return (globalThis as { readonly [TELEMETRY]?: unknown })[TELEMETRY] !== undefined;
}
