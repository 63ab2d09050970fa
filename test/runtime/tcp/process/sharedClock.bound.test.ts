import { OnStart, Role } from "riven";
import { instances, system, type RewrittenSystem } from "riven/runtime";
import { MACHINE_CLOCKS } from "../../../../runtime/host/scope/inputs.ts";
import { LocalCluster } from "./localCluster.ts";

const readings: number[] = [];

@Role()
class House {
  @OnStart() ring(): void {
    readings.push(performance.now());
  }

  @OnStart() light(): void {
    readings.push(performance.now());
  }
}

const component = { partitions: 1, partitioned: false };
const timers = { ring: { component: "bell" }, light: { component: "lamp" } };
const rewritten: RewrittenSystem = {
  components: { House: { bell: House, lamp: House } },
  routing: { roles: { House: { components: { bell: component, lamp: component }, handlers: {}, timers } } },
};

it("counts the elapsed time from the start of the node, not of a process, and exports the skew", async () => {
  jest.spyOn(MACHINE_CLOCKS, "elapsed").mockReturnValue(83_000);
  const house = system({ name: "house", roles: [instances(House, ["house"])], clients: [] });
  const cluster = await LocalCluster.plan({ system: house, rewritten });
  try {
    await cluster.up();
    expect(readings).toEqual([1, 1]);
    const { text } = await cluster.get("house-bell-0", "/metrics");
    expect(text).toContain('riven_clock_skew_seconds{peer="house-lamp-0"}');
  } finally {
    await cluster.close();
  }
});
