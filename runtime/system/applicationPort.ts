/**
 * The port through which a service on threads uses the objects that stay with the application: its listeners, handles
 * and sinks. Each object has a number, and each use is one message:
 *
 *     this.emit("update", room);      // tell { target: EMITTER, path: ["emit"], … }
 *     await this.db.findProfile(id);  // ask  { target: 2, path: ["findProfile"], … }
 *
 * These messages take the way of a reply, so they keep their order with the replies, and wait for the log.
 */
import { APPLICATION_PORT } from "../../decorators/conventions.ts";
import type { NamedSchema, ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";
import { handlesOf } from "../../decorators/schemaTests.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { Wrapped } from "./packing.ts";
import type { SystemDefinition } from "./system.ts";

export { APPLICATION_PORT };

/** The number of the object that `service` has returned. The sinks follow it, and then the handles. */
export const EMITTER = 0;

export interface ObjectUse {
  /** The number of an object, or the name of a plain service's port. */
  readonly target: number | string;
  /** The properties that lead from the object to the function. */
  readonly path: readonly string[];
  readonly values: Wrapped;
  /** Numbers the result of a sink's call, for further calls. It is negative, because a thread chooses it. */
  readonly result?: number;
  /** The method is declared as `void`, so whatever it returns stays with the application. */
  readonly isVoid?: true;
}

/** The number of a handle or a result, and how often a thread had received it before it let go. */
export type HandleRelease = readonly [target: number, receipts: number];

/** Each method takes one argument, which is the payload. */
export interface ApplicationPort {
  tell(use: ObjectUse): void;
  ask(use: ObjectUse): PromiseLike<unknown>;
  /** Assigns the only value to the property at the end of the path. */
  set(use: ObjectUse): void;
  release(released: readonly HandleRelease[]): void;
}

/** An odd number stands for a function, so that its proxy can be one too. */
export function isFunctionHandle(handle: number): boolean {
  return handle % 2 === 1;
}

/** Lists the separate parameters of a service's method, among which may be handles. */
export function parametersOf(role: RoleSchema | undefined, method: string): readonly NamedSchema[] {
  const { payload, parameters = [] } = role?.handlers[method] ?? {};
  const properties = payload?.kind === "object" ? payload.properties : [];
  return parameters.flatMap((parameter) => properties.filter(({ name }) => name === parameter));
}

/** Says why a service needs the application's port, as a phrase that follows its name, and how to do without. */
export function findUseOfApplication(
  role: RoleSchema | undefined,
): { readonly why: string; readonly fix: string } | undefined {
  if (role?.emits === true) return { why: "extends EventEmitter", fix: "replace its events by the calls of a port" };
  const [first] = role === undefined ? [] : handlesOf(role);
  return first && { why: `takes the handle ${first.name} in ${first.member}`, fix: "replace that argument by a port" };
}

/** @throws Error when one of the roles has events or handles, and does not run under `service`. */
export function requireNoApplication({ roles, schema }: Pick<SystemDefinition, "roles" | "schema">): void {
  if (schema === undefined || APPLICATION_PORT in schema.roles) return;
  for (const { name } of roles.map(({ role }) => roleOf(role))) {
    const use = findUseOfApplication(schema.roles[name]);
    if (use === undefined) continue;
    throw new Error(
      `${name} ${use.why}, so it runs only on the threads of an application. Start it with service(${name}), or ${use.fix}.`,
    );
  }
}

export function withApplicationPort(schema: ProtocolSchema, ...senders: readonly string[]): ProtocolSchema {
  const oneWay = { payload: { kind: "unknown" }, senders } as const;
  const ask = { ...oneWay, reply: oneWay.payload, deadline: Infinity };
  const handlers = { tell: oneWay, ask, set: oneWay, release: oneWay };
  const port: RoleSchema = { external: true, isPort: true, parameters: [], durable: {}, handlers };
  return { ...schema, roles: { ...schema.roles, [APPLICATION_PORT]: port } };
}
