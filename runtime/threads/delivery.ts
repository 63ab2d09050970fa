import type { ServersOptions } from "../embedded/embeddedSystem.ts";
import type { PortCalls } from "../host/interfaces/asyncPart.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import { afterMicrotasks } from "../wire/asyncContext.ts";
import type { Message } from "../wire/message.ts";

/**
 * Returns the function that delivers replies and the calls of ports in their order. A caller that subscribes after
 * `await game.join(room)` must get the next event, so its continuation runs first.
 */
export function deliveryOf(
  { deployment, toClients }: ServersOptions,
  ports: PortCalls | undefined,
): (messages: readonly Message[]) => void {
  if (ports === undefined) return toClients;
  const isPort = deployment.instances.map(({ role }) => roleSchemaOf(deployment.schema, role)?.isPort === true);
  const callPort = (message: Message): void => {
    const { from, ask: { component = 0, partition = 0 } = {} } = message;
    const asker = deployment.roles.get(from.role)?.instances.get(from.id)?.[component]?.[partition];
    if (asker !== undefined) ports.call(asker, message);
  };
  return function deliver(messages, start = 0): void {
    const isForPort = (index: number): boolean =>
      index < messages.length && isPort[(messages[index] as Message).destination.number] === true;
    let next = start;
    for (; isForPort(next); next++) callPort(messages[next] as Message);
    let end = next;
    while (end < messages.length && !isForPort(end)) end++;
    if (end > next) toClients(messages.slice(next, end));
    if (end < messages.length) afterMicrotasks(() => deliver(messages, end));
  };
}
