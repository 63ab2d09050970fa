import { On, Role } from "../../../decorators/index.ts";
import { createHost } from "../../support/observedHost.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { messageTo } from "../../support/messages.ts";
import { inspectHost } from "../../../tools/simulator/observe/inspectState.ts";

@Role()
class Inspector {
  isFrozen: boolean | undefined;

  @On() look(m: { id: string }): void {
    this.isFrozen = Object.isFrozen(m);
  }
}

it.each([false, true])("freezes a payload that no code changes only for tracked state (%p)", (tracksAll) => {
  const deployment = deploy(system({ name: "inspector", roles: [instances(Inspector, 1)] }), {
    clients: 0,
    schema: { roles: {}, definitions: {}, payloads: { "Inspector.look": ["frozen"] } },
  });
  const [instance] = deployment.instances;
  if (instance === undefined) throw new Error("The system needs an inspector.");
  const ignore = (): void => undefined;
  const host = createHost({
    deployment,
    instance,
    tracksAll,
    emit: ignore,
    onFailure: ignore,
    onDeadLetter: ignore,
  });
  host.deliver(messageTo(instance, "look", instance.node, { id: "a" }));
  expect(inspectHost(deployment, host)).toHaveProperty("isFrozen", tracksAll);
});
