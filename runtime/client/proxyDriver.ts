/**
 * Generates the class that stands for an external role in the process of an application or a relay. The protocol
 * declares only abstract methods:
 *
 *     @Role({ external: true }) abstract class Client { abstract decided(m: { id: string }): void; }
 *
 * The generated `decided` passes its message to the listeners of `client.on("decided", …)`. The class runs in an
 * ordinary host, like a load driver, so a message that several partitions send in fragments is merged first.
 */
import { requestMethodOf } from "../wire/routing/roleHandlers.ts";
import { currentBinding, type RoleClass } from "../../decorators/binding.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import { NodeReference, sendPayload } from "../system/references.ts";
import type { LogicalAddress } from "../wire/address.ts";
import { InputError } from "../wire/schema/inputError.ts";
import type { NodeClass } from "../system/system.ts";
import type { Outcome } from "../system/replies.ts";

/** A client message whose destination node and handler are known to exist. */
export interface ClientMessage {
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly payload: unknown;
  /** Receives the outcome of a relayed message to an `@Ask` handler. */
  readonly onOutcome?: ((outcome: Outcome) => void) | undefined;
}

export interface ProxyDriverOptions {
  readonly deployment: Deployment;
  /** Receives each message to an external node. */
  readonly onMessage: (to: LogicalAddress, handler: string, payload: unknown, from: LogicalAddress) => void;
  /** Returns the message that a relay's current `request` sends. An application sends its own without the driver. */
  readonly nextRelayed?: () => RelayedMessage | undefined;
}

export interface RelayedMessage extends ClientMessage {
  /** Set when the payload is not plain data or the handler does not accept it. */
  problem?: string;
}

type Members = { readonly at: (id: string) => object };

/**
 * Returns the deployment with proxy drivers for its external roles. Numbers, routes and version are unchanged.
 *
 * @throws Error when the system has no external role.
 */
export function deployProxies(options: ProxyDriverOptions): Deployment {
  const { deployment } = options;
  const externals = [...deployment.roles.values()].filter((role) => role.external);
  if (externals.length === 0) throw new Error("The system has no external role, so it cannot have clients.");
  const proxied = externals.map((external): [string, DeployedRole] => {
    const componentClass = createDriver(external, options);
    const components = external.components.map((component) => ({ ...component, componentClass }));
    const isRelayed = options.nextRelayed !== undefined;
    return [external.name, { ...external, issuesOperations: isRelayed, components }];
  });
  return { ...deployment, roles: new Map([...deployment.roles, ...proxied]) };
}

function createDriver(external: DeployedRole, { deployment, onMessage, nextRelayed }: ProxyDriverOptions): NodeClass {
  const receivers = [...deployment.roles.values()].filter((role) => !role.external);
  const bind = (roleClass: RoleClass): Members => currentBinding("connect").peers(roleClass) as Members;

  class ProxyDriver {
    readonly id = currentBinding("connect").selfId;
    readonly #members = new Map(receivers.map(({ name, roleClass }) => [name, bind(roleClass)]));

    [requestMethodOf(external.roleClass)](): void {
      const message = nextRelayed?.();
      if (message === undefined) return;
      const { to, handler, payload, onOutcome } = message;
      const receiver = this.#members.get(to.role)?.at(to.id);
      if (receiver === undefined) return;
      try {
        sendPayload(receiver, handler, payload)?.then(
          (value) => onOutcome?.({ value }),
          (error: unknown) => onOutcome?.({ error }),
        );
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        message.problem = error instanceof InputError ? reason : `the message cannot be sent: ${reason}`;
      }
    }
  }

  for (const [handler, { ask }] of external.handlers) {
    Object.defineProperty(ProxyDriver.prototype, handler, {
      value(this: ProxyDriver, payload: unknown, from: NodeReference): void {
        if (ask !== undefined) throw new Error(`A client of a relay cannot answer ${handler}.`);
        const { role, id } = NodeReference.targetOf(from);
        onMessage({ role: external.name, id: this.id }, handler, payload, { role, id });
      },
    });
  }
  return ProxyDriver;
}
