/**
 * Decides whether an application's message may leave, and to which instance. It needs no activation, because it has
 * nothing to undo. For the handler `@Ask() increment(m: { name: string })`, partitioned by `name`:
 *
 *     await client.ask(Counters, "counters", "increment", { name: "a" });    // goes to the partition that owns "a"
 *     await client.ask(Counters, "counters", "increment", JSON.parse("{}")); // not sent, because `name` is missing
 */
import type { Encoded } from "../wire/codec/block.ts";
import { followPath } from "../wire/routing/fieldPaths.ts";
import type { WrittenPayload } from "../schema/inputRules.ts";
import { printRejection } from "../schema/inputError.ts";
import { argumentListOf } from "../system/argumentLists.ts";
import type { DeployedHandler, DeployedRole, Deployment } from "../system/deployment.ts";
import { receives, routeFinderOf, targetOf, type ReferencedNode } from "../system/targets.ts";
import { findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import { PayloadTooLarge } from "../wire/codec/payloadError.ts";
import type { PayloadRules } from "../wire/codec/payloadRules.ts";

/** A message that is ready to leave. */
export interface Routed extends Encoded {
  readonly destination: DeployedInstance;
  /** For a message with variants, the handler of the payload's variant. */
  readonly handler: DeployedHandler;
}

/** One message handler of one node, with all that its calls have in common. */
export interface ClientEndpoint {
  /** True for an `@Ask` handler. */
  readonly replies: boolean;
  /** Turns an argument, or the list of several, into the payload. */
  readonly payloadOf: (given: unknown) => unknown;
  /** Returns the message, or the reason why it cannot be sent. */
  readonly route: (payload: unknown) => Routed | string;
}

export class ClientOutbox {
  readonly #deployment: Deployment;
  readonly #self: DeployedInstance;
  readonly #rules: PayloadRules;
  readonly #router: Router;
  /** By node and message. */
  readonly #endpoints = new Map<ReferencedNode["instances"], Map<string, ClientEndpoint>>();
  /** The properties that lead to the key of each handler. It is empty if the key is computed. */
  readonly #keyPaths = new Map<DeployedHandler, readonly string[]>();

  /** @param attaches Sends long values as attachments, which only threads exchange. */
  constructor(deployment: Deployment, self: DeployedInstance, attaches: boolean) {
    this.#deployment = deployment;
    this.#self = self;
    this.#rules = { ...deployment.rules.external, attaches };
    this.#router = new Router(self);
  }

  /** Returns an endpoint that refuses every message if there is no such handler. */
  endpointOf(to: LogicalAddress, message: string): ClientEndpoint {
    const role = this.#deployment.roles.get(to.role);
    if (role?.external !== false) return refusing(`the system has no role ${to.role} that clients can send to`);
    const node = role.instances.get(to.id);
    if (node === undefined)
      return refusing(`there is no such node; there are ${role.nodes.map(({ id }) => id).join(", ")}`);
    const known = this.#endpoints.get(node)?.get(message);
    if (known !== undefined) return known;
    if (!receives(role, message)) return refusing(`${to.role} has no such message handler`);
    const endpoint = this.#createEndpoint(role, targetOf(role, to.id), message);
    this.#endpoints.set(node, (this.#endpoints.get(node) ?? new Map<string, ClientEndpoint>()).set(message, endpoint));
    return endpoint;
  }

  #createEndpoint(role: DeployedRole, target: ReferencedNode, message: string): ClientEndpoint {
    const findRoute = routeFinderOf(role, message);
    const parameters = role.handlers.get(message)?.parameters;
    return {
      replies: findRoute(undefined).ask !== undefined,
      payloadOf: packerOf(parameters),
      route: (payload) => {
        try {
          return this.#route(target, findRoute(payload), payload);
        } catch (error) {
          if (error instanceof PayloadTooLarge) return `its payload is too large: ${error.message}`;
          return `the message cannot be sent: ${error instanceof Error ? error.message : String(error)}`;
        }
      },
    };
  }

  #route(target: ReferencedNode, handler: DeployedHandler, payload: unknown): Routed | string {
    const { input, codec, key, variant, component } = handler;
    const rules = this.#rules;
    const checked = input?.write(this.#self.role, payload, rules);
    const written: typeof checked = checked ?? { encoded: codec.write(payload, rules), payload };
    if (written.problem !== undefined) return this.#reject(target, handler, written.problem);
    const { block, start, end } = written.encoded;
    const isKeyed = key !== undefined && target.instances[component]?.length !== 1;
    // A getter may give another result each time, and the route must fit the result that was encoded.
    const sent = isKeyed || variant !== undefined ? this.#sentValues(target, handler, written) : undefined;
    const problem = findVariantProblem(handler, sent);
    if (problem !== undefined) return this.#reject(target, handler, problem);
    const destination = this.#router.destinationOf(target, handler, sent, this.#self.node);
    if (destination === undefined) return `there is no ${printLogical(target)}`;
    return { destination, handler, block, start, end };
  }

  /** Most keys are one property, which the outline has. Completing that would take a fifth of the call's time. */
  #sentValues({ role }: ReferencedNode, handler: DeployedHandler, written: WrittenPayload): unknown {
    const { outline } = written;
    if (outline === undefined || handler.variant !== undefined) return written.payload;
    let path = this.#keyPaths.get(handler);
    if (path === undefined) {
      const { by = "" } = this.#deployment.table.roles[role]?.handlers[handler.name] ?? {};
      this.#keyPaths.set(handler, (path = /^m(\.\w+)+$/.test(by) ? by.split(".").slice(1) : []));
    }
    const key = followPath(outline, path);
    return typeof key === "string" || typeof key === "number" ? outline : written.payload;
  }

  #reject({ role }: ReferencedNode, { message }: DeployedHandler, problem: string): string {
    return printRejection(printLogical(this.#self), role, message, problem);
  }
}

function refusing(problem: string): ClientEndpoint {
  return { replies: false, payloadOf: (given) => given, route: () => problem };
}

/**
 * Tests whether `ask` and `send` take a list of arguments. A sole argument stands alone, because it may itself be a
 * list.
 */
export function takesSeveral(parameters: readonly string[] = []): boolean {
  return parameters.length > 1;
}

function packerOf(parameters: readonly string[] | undefined): ClientEndpoint["payloadOf"] {
  if (parameters === undefined) return (given) => given;
  const { pack } = argumentListOf(parameters);
  if (!takesSeveral(parameters)) return pack;
  return (given) => (Array.isArray(given) ? pack(...(given as unknown[])) : pack(given));
}
