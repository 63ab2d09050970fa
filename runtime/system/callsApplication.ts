import type { Deployment } from "./deployment.ts";

/** Tests whether a handler may ask a port or a client. Only then does a call need to carry its async context. */
export function callsApplication({ roles }: Deployment): boolean {
  const externals = [...roles.values()].filter(({ external }) => external);
  return externals.some(({ handlers }) => [...handlers.values()].some(({ ask }) => ask !== undefined));
}
