/**
 * Generates the driver class for relayed external nodes. It replaces a load driver, so its messages are routed, stamped
 * and merged in the same way.
 */
import { requestMethodOf } from "../routing/roleHandlers.ts";
import { currentBinding, type RoleClass } from "../../decorators/binding.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import { NodeReference } from "../system/references.ts";
import type { LogicalAddress } from "../wire/address.ts";
import { InputError } from "../schema/inputRules.ts";
import type { NodeClass } from "../system/system.ts";

/** A client message whose destination node and handler are known to exist. */
export interface ClientMessage {
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly payload: unknown;
}

export interface RelayDriverOptions {
  readonly deployment: Deployment;
  /** Receives each message to an external node. */
  readonly onMessage: (to: LogicalAddress, handler: string, payload: unknown, from: LogicalAddress) => void;
  /** Returns the message that the current `request` call sends. */
  readonly next: () => ClientMessage;
  /** Called when the payload is not plain data or the handler does not accept it. */
  readonly onProblem: (problem: string) => void;
}

type Members = { readonly at: (id: string) => Readonly<Record<string, (payload: unknown) => void>> };

/**
 * Returns the deployment with relay drivers for its external roles. Numbers, routes and version are unchanged.
 *
 * @throws Error when the system has no external role.
 */
export function deployRelay(options: RelayDriverOptions): Deployment {
  const { deployment } = options;
  const externals = [...deployment.roles.values()].filter((role) => role.external);
  if (externals.length === 0) throw new Error("The system has no external role, so it cannot have a relay.");
  const relayed = externals.map((external): [string, DeployedRole] => {
    const componentClass = createDriver(external, options);
    const components = external.components.map((component) => ({ ...component, componentClass, configuration: [] }));
    return [external.name, { ...external, issuesOperations: true, isRelayed: true, components }];
  });
  return { ...deployment, roles: new Map([...deployment.roles, ...relayed]) };
}

function createDriver(
  external: DeployedRole,
  { deployment, onMessage, next, onProblem }: RelayDriverOptions,
): NodeClass {
  const receivers = [...deployment.roles.values()].filter((role) => !role.external);
  const bind = (roleClass: RoleClass): Members => currentBinding("relay").peers(roleClass) as Members;

  class RelayDriver {
    readonly id = currentBinding("relay").selfId;
    readonly #members = new Map(receivers.map(({ name, roleClass }) => [name, bind(roleClass)]));

    [requestMethodOf(external.roleClass)](): void {
      const { to, handler, payload } = next();
      try {
        this.#members.get(to.role)?.at(to.id)[handler]?.(payload);
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        onProblem(error instanceof InputError ? reason : `the message cannot be sent: ${reason}`);
      }
    }
  }

  for (const handler of external.handlers.keys()) {
    Object.defineProperty(RelayDriver.prototype, handler, {
      value(this: RelayDriver, payload: unknown, from: NodeReference): void {
        const { role, id } = NodeReference.targetOf(from);
        onMessage({ role: external.name, id: this.id }, handler, payload, { role, id });
      },
    });
  }
  return RelayDriver;
}
