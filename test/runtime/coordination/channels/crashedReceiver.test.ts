import { ComponentHost } from "../../../../runtime/kernel/host/componentHost.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import { ALL_PARTS } from "../../../../runtime/loading/allParts.ts";
import { HubComponent } from "./hosts.ts";
import { hub, rewrittenHub } from "./hub.ts";

it("an instance that has crashed acknowledges no forward", () => {
  const deployment = deploy(hub, { rewritten: rewrittenHub("acknowledged") });
  const main = new HubComponent(deployment, "main");
  const instance = deployment.instances.find(({ component }) => component === "shelf");
  if (instance === undefined) throw new Error("The hub has no shelf.");
  const callbacks = { emit: jest.fn(), onFailure: jest.fn(), onDeadLetter: jest.fn(), onCrash: jest.fn() };
  // Any fault stops an instance whose state is untracked.
  let isFaulty = false;
  const guard = <T>(run: () => T): T => {
    if (isFaulty) throw new Error("a fault");
    return run();
  };
  const shelf = new ComponentHost({ parts: ALL_PARTS, tracksAll: false, deployment, instance, guard, ...callbacks });
  isFaulty = true;
  main.ask("put", { id: "a", n: 1 });
  main.ask("put", { id: "b", n: 2 });
  for (const forward of main.take().forwards)
    for (const message of shelf.channels?.accept(forward) ?? []) shelf.deliver(message);
  main.acknowledge(shelf.channels?.takeAcknowledgements() ?? []);
  expect(callbacks.onCrash).toHaveBeenCalledTimes(1);
  expect(main.take().answers).toEqual([]);
});
