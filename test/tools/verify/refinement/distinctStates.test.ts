import { On, Role } from "../../../../decorators/index.ts";
import { deploy } from "../../../../runtime/system/deployment.ts";
import { instances, system } from "../../../../runtime/system/system.ts";
import { DistinctStates } from "../../../../tools/verify/refinement/distinctStates.ts";

@Role()
class Server {
  @On() ping(): void {}
}

it("counts the data of a helper that also holds something other than data", () => {
  const deployment = deploy(system({ name: "states", roles: [instances(Server, 1)] }));
  const states = new DistinctStates();
  for (const count of [1, 2, 1]) {
    const helper = { pending: Promise.resolve(), counts: new Map([["a", count]]), self: {} };
    helper.self = helper;
    states.watch(deployment).begin(() => ({ helper }));
  }
  expect(states.count).toBe(2);
});
