import { deploy } from "../../../runtime/system/deploy.ts";
import { ClusterSnapshot } from "../../../tools/simulator/index.ts";
import { externalClientsOf } from "../../../runtime/system/systemNodes.ts";
import { Audit, Rota, rota, shiftsByShift } from "../../fixtures/verify/rota.ts";
import { Role } from "../../../decorators/index.ts";

const original = deploy(rota, { clients: 1 });
const inspectNothing = (): object => ({});

test("lists the nodes of a role in declaration order, and inspects only invalidated nodes again", () => {
  const inspected: string[] = [];
  const inspect = ({ id }: { readonly id: string }): object => {
    inspected.push(id);
    return { id };
  };
  const snapshot = new ClusterSnapshot(original, inspect, []);
  const ids = (): readonly string[] => snapshot.all(Audit).map(({ id }) => id);
  expect([ids(), ids()]).toEqual([
    ["audit-1", "audit-2"],
    ["audit-1", "audit-2"],
  ]);
  expect(inspected).toEqual(["audit-1", "audit-2"]);
  const second = original.instances.find(({ id }) => id === "audit-2");
  if (second !== undefined) snapshot.invalidate(second);
  ids();
  expect(inspected).toEqual(["audit-1", "audit-2", "audit-2"]);
});

test("rejects unknown, external and rewritten roles", () => {
  @Role()
  class Other {
    readonly nothing = 0;
  }
  const snapshot = new ClusterSnapshot(original, inspectNothing, []);
  expect(() => snapshot.all(Other)).toThrow("The system has no role Other.");
  expect(() => externalClientsOf(rota).map(({ driver }) => snapshot.all(driver))).toThrow("Worker is external");
  const rewritten = new ClusterSnapshot(deploy(rota, { rewritten: shiftsByShift, clients: 1 }), inspectNothing, []);
  expect(() => rewritten.all(Rota)).toThrow("Rota is rewritten here");
});
