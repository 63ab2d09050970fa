import { checkClusterFile } from "../../../../runtime/index.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";

const program = { system, rewritten };
const planned = planCluster(program, { partitions: 2 });
const edited = {
  ...planned,
  roles: { Counters: { nodes: ["east"], configuration: [{ fee: 3 }], stopsTogether: true } },
  processes: planned.processes.map((_, n) => ({
    name: `counters-east-main-${String(n)}`,
    address: `db.example:${String(9000 + n)}`,
    instances: [`Counters/east#main.${String(n)}`],
  })),
};

it("keeps every edit of a file that still fits", () => {
  expect(planCluster(program, { before: edited })).toEqual(edited);
});

it("lists the given clients, and refuses one without an id or of an unknown role", () => {
  const [role = ""] = Object.keys(planned.clients);
  expect(planCluster(program, { clients: [`${role}/a`, `${role}/b`] }).clients).toEqual({ [role]: ["a", "b"] });
  expect(() => planCluster(program, { clients: [role] })).toThrow("must have the form Role/id");
  expect(() => planCluster(program, { clients: ["Stranger/a"] })).toThrow("Stranger");
});

it("puts a new partition beside its siblings", () => {
  const { roles, processes } = planCluster(program, { before: edited, partitions: 3 });
  expect(roles).toEqual(edited.roles);
  expect(processes.map(({ address }) => address)).toEqual(["db.example:9000", "db.example:9001", "db.example:9002"]);
});

it("keeps the number of processes unless another is given, and moves to Kubernetes with an image", () => {
  const before = planCluster(program, { partitions: 4, processes: 2 });
  const addresses = (options: object): readonly string[] =>
    planCluster(program, { before, partitions: 6, ...options }).processes.map(({ address }) => address);
  expect(addresses({})).toEqual(["127.0.0.1:7400", "127.0.0.1:7402"]);
  expect(addresses({ processes: 3 }).at(-1)).toBe("127.0.0.1:7404");
  expect(addresses({ image: "counter" })).toEqual([
    "counter-counters-0-0.counter:7400",
    "counter-counters-1-0.counter:7400",
  ]);
});

it("keeps the settings for Kubernetes, and a namespace in an address", () => {
  const first = planCluster(program, { image: "counter" });
  const before = {
    ...first,
    processes: first.processes.map((process) => ({ ...process, address: process.address.replace(":", ".shop.svc:") })),
    kubernetes: { image: "counter", cpu: "2", storage: "5Gi", requireSpread: true },
  };
  expect(planCluster(program, { before })).toEqual(before);
  expect(planCluster(program, { before, image: "next" }).kubernetes).toEqual({ ...before.kubernetes, image: "next" });
});

it.each([1e9, 257, 0, 2.5])("refuses %d partitions, as an option and in the cluster file", (partitions) => {
  const message = `partitions must be a whole number from 1 to 256, not ${String(partitions)}.`;
  expect(() => planCluster(program, { partitions })).toThrow(message);
  expect(() => checkClusterFile({ ...planned, partitions }, "file")).toThrow(message);
});

it("names the processes of any nodes, and keeps those names", () => {
  const nodes = ["a_b", "a.b", "aB", "仓库", "商店", "x".repeat(80), "x".repeat(81)];
  const file = planCluster(program, { before: { ...planned, roles: { Counters: { nodes } } } });
  expect(new Set(file.processes.map(({ name }) => name)).size).toBe(2 * nodes.length);
  expect(planCluster(program, { before: file })).toEqual(file);
});
