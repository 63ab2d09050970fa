import { InitialTimers } from "../../../../runtime/host/scope/initialTimers.ts";
import type { DeployedInstance, DeployedRole } from "../../../../runtime/index.ts";

const INTERVAL = { milliseconds: 5, callback: () => undefined };

function timersOf(routes: readonly string[], partitions: number, partition = 0): InitialTimers {
  const timers = new Map(routes.map((name) => [name, { component: "main" }]));
  const role = { name: "Server", timers, components: [{ partitions }] } as unknown as DeployedRole;
  return new InitialTimers(role, { component: "main", partition } as DeployedInstance);
}

it("sets every timer of a node with one instance", () => {
  expect(timersOf([], 1).add(INTERVAL)).toBe("constructor#1");
});

it("leaves a listed interval to its periodic handler", () => {
  const timers = timersOf(["constructor#1"], 2);
  expect([timers.add(INTERVAL), [...timers.intervals.keys()]]).toEqual([undefined, ["constructor#1"]]);
});

it("sets any other timer on the first partition only", () => {
  const keys = [0, 1].map((partition) => timersOf(["constructor#timers"], 2, partition).add(undefined));
  expect(keys).toEqual(["constructor#1", undefined]);
});

it("refuses a timer that every partition would fire", () => {
  const timers = timersOf(["constructor#1"], 2);
  timers.add(INTERVAL);
  expect(() => timers.add(INTERVAL)).toThrow("starts a timer that the routing table lacks");
});
