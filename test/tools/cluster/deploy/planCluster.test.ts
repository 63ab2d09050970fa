import rewritten from "../../../../samples/counter-service/counter/rewritten/index.ts";
import system from "../../../../samples/counter-service/counter/run.ts";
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
  expect(planCluster(program, { before: edited, id: edited.id })).toEqual(edited);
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

it("keeps the target and the number of processes, unless others are given", () => {
  const before = planCluster(program, { target: "compose", partitions: 4, processes: 2 });
  const addresses = (options: object): readonly string[] =>
    planCluster(program, { before, partitions: 6, ...options }).processes.map(({ address }) => address);
  expect(addresses({})).toEqual(["counters-0:7400", "counters-1:7400"]);
  expect(addresses({ processes: 3 }).at(-1)).toBe("counters-2:7400");
  expect(addresses({ target: "local" })).toEqual(["127.0.0.1:7400", "127.0.0.1:7402"]);
});
