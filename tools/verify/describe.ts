/** Describes instances, messages and activations, using the protocol's names. */
import { decodePayload, type DeployedInstance, printPayload, type Deployment } from "../../runtime/index.ts";
import { nameOfTimer, type Activation, type LogicalMessage, type SimulatedRun } from "../simulator/index.ts";
import { abbreviate, LONGEST_PAYLOAD } from "./abbreviate.ts";

/** Returns for example `leader collector.1`, or only the node id if the node has a single instance. */
export function describeInstance({ deployment }: SimulatedRun, instance: DeployedInstance): string {
  const label = instanceLabel(deployment, instance);
  return label === undefined ? instance.id : `${instance.id} ${label}`;
}

/** Returns for example `voted({ id: "b1" })`. */
export function describeMessage({ handler, payload }: LogicalMessage, longest = LONGEST_PAYLOAD): string {
  return `${handler}(${abbreviate(printPayload(decodePayload(payload)), longest)})`;
}

/**
 * Returns for example `leader collector.1 handled voted({ id: "b1" }) from voter-1`. `at` defaults to the instance of
 * the first fragment.
 */
export function describeActivation(
  run: SimulatedRun,
  activation: Activation,
  at?: DeployedInstance,
  longest = LONGEST_PAYLOAD,
): string {
  const instance = at ?? activation.fragments[0]?.instance;
  const where = instance === undefined ? activation.node.id : describeInstance(run, instance);
  switch (activation.cause.kind) {
    case "message":
      return `${where} handled ${describeMessage(activation.cause.message, longest)} from ${activation.cause.message.from.id}`;
    case "timer":
      return `${where} fired ${activation.cause.timer === undefined ? activation.handler : nameOfTimer(activation.cause.timer)}`;
    case "start":
      return `${where} ran ${activation.handler} at startup`;
    case "recover":
      return `${where} ran ${activation.handler} during recovery`;
  }
}

/** Returns the shortest label that distinguishes an instance within its node, or undefined if it is the only one. */
export function instanceLabel(
  { roles }: Deployment,
  { role, component, partition }: DeployedInstance,
): string | undefined {
  const components = roles.get(role)?.components ?? [];
  const partitions = components.find(({ name }) => name === component)?.partitions ?? 1;
  const suffix = partitions > 1 ? `.${String(partition)}` : "";
  return components.length > 1 || suffix !== "" ? `${component}${suffix}` : undefined;
}
