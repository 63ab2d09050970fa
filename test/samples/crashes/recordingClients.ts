/** Wraps the clients of any system so that they report their messages. */
import { NodeReference } from "../../../runtime/system/references.ts";
import { roleOf, triggersOf } from "../../../runtime/wire/routing/roleHandlers.ts";
import type { ClientDriver, ExternalEvent, SystemDefinition } from "../../../runtime/system/system.ts";
import { externalClientsOf } from "../../../runtime/system/systemNodes.ts";

type Driver = new () => ClientDriver;
type Tell = (event: ExternalEvent) => void;
type Address = ExternalEvent["node"];
type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Returns the system with clients that report every message they send or receive. */
export function withRecordingClients(system: SystemDefinition, tell: Tell): SystemDefinition {
  const clients = externalClientsOf(system).map((entry) => ({
    ...entry,
    driver: recording(entry.driver as Driver, tell),
  }));
  return { ...system, clients };
}

function recording(Driver: Driver, tell: Tell): Driver {
  const role = roleOf(Driver).name;
  class Recording extends Driver implements ClientDriver {
    override request(n: number): ReturnType<ClientDriver["request"]> {
      return super.request.call(recorder(this, role, tell), n);
    }
  }
  for (const handler of triggersOf(Driver).keys()) {
    const handle = Reflect.get(Driver.prototype, handler) as Method;
    Object.defineProperty(Recording.prototype, handler, {
      configurable: true,
      writable: true,
      value(this: object, ...args: unknown[]): unknown {
        const [payload, from] = args;
        // The driver's own helpers are listed too, and `this` is then a recorder already.
        if (!(from instanceof NodeReference)) return handle.apply(this, args);
        tell({ kind: "received", node: addressOf(this, role), other: target(from), message: handler, payload });
        return handle.call(recorder(this, role, tell), payload, from);
      },
    });
  }
  return Recording;
}

let requests = 0;

/** Wraps a client so that messages sent through its fields are reported. */
function recorder<T extends object>(client: T, role: string, tell: Tell): T {
  const send: Send = (reference, message, payload, reply) => {
    const ends = { node: addressOf(client, role), other: target(reference) };
    if (reply === undefined) return tell({ kind: "sent", ...ends, message, payload });
    const request = String(++requests);
    tell({ kind: "sent", ...ends, message, payload, request });
    reply.then(
      (value) => tell({ kind: "received", ...ends, message: `${message}@reply`, payload: { value }, request }),
      () => undefined, // the driver handles the rejection, which is no sign of progress
    );
  };
  return new Proxy(client, {
    get: (object, key) => observed(Reflect.get(object, key), send),
    set: (object, key, value) => Reflect.set(object, key, value),
  });
}

type Send = (other: NodeReference, message: string, payload: unknown, reply: PromiseLike<unknown> | undefined) => void;

function observed(value: unknown, send: Send): unknown {
  if (value instanceof NodeReference) return observedReference(value, send);
  if (isMembership(value)) {
    return {
      size: value.size,
      ids: value.ids,
      at: (id: string) => observedReference(value.at(id), send),
      [Symbol.iterator]: () => [...value].map((reference) => observedReference(reference, send))[Symbol.iterator](),
    };
  }
  return value;
}

function observedReference(reference: NodeReference, send: Send): NodeReference {
  return new Proxy(reference, {
    get(object, key) {
      const member: unknown = Reflect.get(object, key, object);
      if (typeof member !== "function" || typeof key === "symbol") return member;
      return (payload: unknown): unknown => {
        const reply = (member as Method).call(reference, payload) as PromiseLike<unknown> | undefined;
        send(reference, key, payload, reply);
        return reply;
      };
    },
  });
}

interface Membership extends Iterable<NodeReference> {
  readonly size: number;
  readonly ids: readonly string[];
  at(id: string): NodeReference;
}

function isMembership(value: unknown): value is Membership {
  return typeof value === "object" && value !== null && "ids" in value && "at" in value;
}

/** A client's id is known only if its driver has a field for it. The id distinguishes clients in one process. */
function addressOf(client: object, role: string): Address {
  const self: unknown = Reflect.get(client, "self");
  const id = typeof self === "object" && self !== null && "id" in self ? String(self.id) : "";
  return { role, id };
}

function target(reference: NodeReference): Address {
  const { role, id } = NodeReference.targetOf(reference);
  return { role, id };
}
