/** Connects the predictors of a service to its host; see parts/lookahead.ts. */
import { lookaheadSourceOf, OPEN_LOOKAHEAD, type Lookahead, type LookaheadHost } from "./interfaces/lookahead.ts";
import type { Deployment } from "../system/deployment.ts";
import type { ComponentHost } from "./componentHost.ts";
import type { Message } from "../wire/message.ts";
import { isAbandoned } from "../system/lifetime.ts";

/** Returns undefined unless one of the hosts runs a service whose predictors the compiler has prepared. */
export function openLookahead(
  deployment: Deployment,
  hosts: readonly ComponentHost[],
  surroundings: Pick<LookaheadHost<Message>, "threads" | "log" | "wake">,
): Lookahead<Message> | undefined {
  for (const host of hosts) {
    const { instance } = host;
    const role = deployment.roles.get(instance.role);
    const source = role && lookaheadSourceOf(role.roleClass);
    if (role === undefined || source === undefined) continue;
    return source[OPEN_LOOKAHEAD]<Message>({
      ...surroundings,
      state: host.view,
      configuration: role.configurations.get(instance.id) ?? [],
      methodOf: ({ destination, handler }) =>
        destination.number === instance.number ? role.handlers.get(handler)?.message : undefined,
      argumentsOf(delivery) {
        const isRefused = isAbandoned(delivery) || host.findInputProblem(delivery.extend()) !== undefined;
        return isRefused ? undefined : host.argumentsOf(delivery);
      },
    });
  }
  return undefined;
}
