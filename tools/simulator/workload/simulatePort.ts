/** Answers the ports of a simulated or measured system, whose real factories never run. */
import type { Schema } from "../../../decorators/schema.ts";
import {
  APPLICATION_PORT,
  callPort,
  type DeployedInstance,
  type Deployment,
  isPort,
  type NodeClass,
  NodeReference,
  printLogical,
  printPayload,
} from "../../../runtime/index.ts";
import { generateAnswer } from "./generateDriver.ts";
import type { SimulatedCall } from "../observe/simulateApplication.ts";

/**
 * Returns the deployment with which to host an instance. For a port, its driver calls the system's fake, or else
 * generates answers from the types.
 *
 * @param rejects Whether some generated answers are rejections.
 */
export function simulatePort(deployment: Deployment, { role: name }: DeployedInstance, rejects = true): Deployment {
  const role = deployment.roles.get(name);
  if (role === undefined || !isPort(deployment, name)) return deployment;
  const componentClass = createDriver(deployment, name, rejects);
  const components = role.components.map((component) => ({ ...component, componentClass }));
  return { ...deployment, roles: new Map(deployment.roles).set(name, { ...role, components }) };
}

/** Only the application's port has one-way messages. */
const ignore = (): void => undefined;

function createDriver(deployment: Deployment, port: string, rejects: boolean): NodeClass {
  const { system, schema = { roles: {}, definitions: {} } } = deployment;
  const createFake = system.simulation?.ports?.[port];
  const spec = system.generated?.spec ?? { schema, strings: [], numbers: [] };

  class SimulatedPort {
    rivenAnswered = 0;
    /** A fake stands for the service itself, so a node's partitions share it, and it survives their crashes. */
    readonly rivenFakes = new Map<string, object>();
  }

  const answer = (method: string, reply: Schema) =>
    function (this: SimulatedPort, payload: unknown, from: NodeReference): unknown {
      if (createFake === undefined)
        return generateAnswer(
          port === APPLICATION_PORT ? ((payload as SimulatedCall).reply ?? reply) : reply,
          `${method} ${String(this.rivenAnswered++)} ${printPayload(payload)}`,
          spec,
          rejects,
        );
      const { role, id } = NodeReference.targetOf(from);
      const asker = printLogical({ role, id });
      const fake = this.rivenFakes.get(asker) ?? createFake({ role, id });
      this.rivenFakes.set(asker, fake);
      return callPort(deployment, port, fake, method, payload);
    };

  for (const [method, { reply }] of Object.entries(schema.roles[port]?.handlers ?? {}))
    Object.defineProperty(SimulatedPort.prototype, method, { value: reply ? answer(method, reply) : ignore });
  return SimulatedPort;
}
