import { On, Role } from "riven";
import { instances, startNode, system } from "riven/runtime";

@Role()
class Counter {
  total = 0;

  @On() add(m: { amount: number }): void {
    this.total += m.amount;
  }
}

it("refuses to serve a system whose input it could not validate", async () => {
  const counters = system({ name: "counters", roles: [instances(Counter, 1)] });
  const options = { process: "counter-1", cluster: "riven.cluster.json", data: "data", insecureLoopback: true };
  await expect(startNode({ system: counters, ...options })).rejects.toThrow('The system "counters" has no schema');
});
