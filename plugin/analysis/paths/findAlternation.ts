/**
 * Finds a loop that sends both to a coordinator and to its partitions. To keep their order, the sender waits for a
 * round trip (a fence) at each change between the two. The result is only a warning.
 *
 * In these examples, `put` goes to the partition of its key, and `setEpoch` writes state that all partitions hold.
 *
 * Not reported, because the sender changes from the partitions to the coordinator only once:
 *
 *     for (const key of m.keys) this.store.put({ key });
 *     this.store.setEpoch({ epoch: m.epoch });
 *
 * Reported, because it changes in every iteration:
 *
 *     for (const key of m.keys) { this.store.put({ key }); this.store.setEpoch({ epoch: m.epoch }); }
 */
import type { Component } from "../../model/component.ts";
import type { SendEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import { type Handler, type Protocol, type Role, isAsked, sendsIn } from "../../model/protocol.ts";
import { receiversOf } from "../../model/variants.ts";
import { productOf } from "./messages.ts";

export interface PlannedRole {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly components: readonly Component[];
}

export function findAlternation({
  protocol,
  role,
  components,
}: PlannedRole): { readonly wide: SendEffect; readonly keyed: SendEffect } | undefined {
  for (const sender of protocol.roles.flatMap(({ handlers }) => handlers)) {
    const sends = sendsIn(sender)
      .flatMap((send) => receiversOf(protocol, sender, send).map((handler) => ({ send, handler })))
      .filter(({ handler }) => handler.role === role.name);
    for (const component of components) {
      const own = sends.filter(({ handler }) => component.handlers.includes(handler.name));
      for (const [wide, keyed] of productOf(own, own)) {
        if (!beginsRound(component, wide.handler) || beginsRound(component, keyed.handler)) continue;
        const sharesLoop = wide.send.iterations?.some((loop) => keyed.send.iterations?.includes(loop)) === true;
        // A loop of requests usually awaits each reply, and then needs no fence.
        const areRequests = [wide, keyed].every(({ handler }) => isAsked(handler));
        if (sharesLoop && !areRequests) return { wide: wide.send, keyed: keyed.send };
      }
    }
  }
  return undefined;
}

/** Tests whether every message of a handler goes to the coordinator, which runs a barrier for it. */
function beginsRound({ partitioning }: Component, { name }: Handler): boolean {
  const { handlers, borrowing } = partitioning?.replication ?? {};
  const loan = lookUp(borrowing?.handlers, name);
  return loan === undefined ? lookUp(handlers, name) !== undefined : loan.escalates === undefined;
}
