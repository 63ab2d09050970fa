import { ComponentHost } from "../../runtime/host/componentHost.ts";
import { ALL_PARTS } from "../../runtime/parts/allParts.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { protocolSubject } from "./differential.ts";

it("counts a membership as the volatile state of a component only if a handler assigns it", () => {
  const protocol = `import { On, peers, Role, type Peers } from "riven";
    @Role({ external: true }) export abstract class Client { abstract told(): void; }
    @Role() export class Server {
      private readonly all = peers(() => Client);
      private waiting: Peers<Client> | undefined = peers(() => Client);
      @On() first(): void { if (this.waiting !== undefined) for (const one of this.all) one.told(); this.waiting = undefined; }
      @On() always(): void { for (const one of this.all) one.told(); }
    }`;
  const plan = `import { plan } from "riven"; import { Server } from "./protocol.ts";
    export default plan(Server, { side: { moves: ["always"] } });`;
  const run = `import { instances, system } from "riven/runtime"; import { Client, Server } from "./protocol.ts";
    class Driver extends Client { request() {} told() {} }
    export default system({ name: "bound", roles: [instances(Server, 1)], clients: { driver: Driver } });`;
  const { deployments, sources } = protocolSubject(
    { "protocol.ts": protocol, "riven.plan.ts": plan, "run.ts": run },
    0,
  );
  const ignore = (): void => undefined;
  const volatile = deployments(new ModulesInMemory(Object.entries(sources), {}))
    .filter(({ rewritten }) => rewritten)
    .flatMap((deployment) =>
      deployment.instances.filter(
        (instance) =>
          new ComponentHost({
            parts: ALL_PARTS,
            deployment,
            instance,
            emit: ignore,
            onFailure: ignore,
            onDeadLetter: ignore,
          }).hasVolatileState,
      ),
    );
  expect(volatile.map(({ component }) => component)).toEqual(["main"]);
});
