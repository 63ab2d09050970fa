/**
 * Supplies the fields of a role that is constructed with `new`, as in a unit test that knows nothing of Riven. Such an
 * object is alone: it has no peers, and its messages, timers and journal records go nowhere.
 */
import { BOUND, isInsideNode, type RoleClass } from "./binding.ts";
import { describeHandlers, describeRole } from "./markers.ts";
import type { Trigger } from "./markerTypes.ts";

export type MessageTrigger = Pick<Extract<Trigger, { readonly kind: "message" }>, "deadline" | "parameters">;
type Send = (handler: string, values: readonly unknown[], trigger: MessageTrigger) => unknown;

/** The id of a node that belongs to no system. */
export const LOCAL_ID = "local";

/** The names for which `await`, JSON and the matchers of test runners probe any object. */
const PROBES = ["then", "toJSON", "asymmetricMatch", "$$typeof", "nodeType"];

/** Gives an object a member for any name. The names of timers and of abstract methods exist only in types. */
export function withAnyMember(own: object, create: (name: string) => unknown): object {
  return new Proxy(own, {
    get(_, name): unknown {
      const isMissing = typeof name === "string" && !(name in own) && !PROBES.includes(name);
      if (isMissing) Object.defineProperty(own, name, { value: create(name), writable: true, configurable: true });
      return Reflect.get(own, name);
    },
  });
}

/** Creates a reference whose handlers call `send`. */
export function referenceTo(role: RoleClass, id: string, send: Send): object {
  return withAnyMember({ id }, (handler) => {
    const trigger = findMessage(role, handler);
    return trigger && ((...values: readonly unknown[]) => send(handler, values, trigger));
  });
}

function findMessage(role: RoleClass, handler: string): MessageTrigger | undefined {
  const description = describeRole(role);
  if (description?.external === true) {
    const deadline = description.asks?.get(handler);
    return deadline === undefined ? {} : { deadline };
  }
  const trigger = describeHandlers(role).get(handler);
  return trigger?.kind === "message" ? trigger : undefined;
}

/** Creates a `Peers` object. */
export function membershipOf(ids: readonly string[], at: (id: string) => object, selfId?: string): object {
  const others = ids.filter((id) => id !== selfId);
  const members = { ids, size: ids.length, at, [Symbol.iterator]: () => ids.map((id) => at(id)).values() };
  return Object.defineProperty(members, "others", { value: selfId === undefined ? members : membershipOf(others, at) });
}

/** Creates a reference that drops messages, and rejects requests. */
export function unreachable(role: RoleClass, id: string): object {
  const send: Send = (handler, _, { deadline }) =>
    deadline === undefined ? undefined : unanswered(`${role.name}.${handler}`);
  return standIn(referenceTo(role, id, send));
}

/** Creates a port that rejects every call. */
export function unconnectedPort(name: string): object {
  return withAnyMember({}, (method) => () => unanswered(`${name}.${method}`));
}

function unanswered(request: string): Promise<never> {
  const help = "With testRole of riven/testing, a test can answer requests and supply ports.";
  const reply = Promise.reject(new Error(`${request} was called outside a Riven node. ${help}`));
  reply.catch(() => undefined); // A handler may ignore the reply.
  return reply;
}

/**
 * Keeps a stand-in out of real nodes, where it would lose messages silently. A module's constant or an argument in
 * `run.ts` could carry it there.
 */
export function standIn(value: object): object {
  return new Proxy(value, {
    get(_, name): unknown {
      if (name === BOUND) return true;
      if (!isInsideNode()) return Reflect.get(value, name);
      throw new Error(
        "A node used a reference, a timer or a journal that was created outside it. Create it in a field initialiser.",
      );
    },
  });
}
