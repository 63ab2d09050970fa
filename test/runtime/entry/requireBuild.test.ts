import { Ask, On, Role, Service } from "riven";
import { instances, readJournal, service, start, startNode, system } from "riven/runtime";
import rewritten, { schema } from "../../fixtures/counter/rewritten/index.ts";
import { schema as direct } from "../../fixtures/counter/rewritten/schema.ts";
import counter from "../../fixtures/counter/run.ts";

@Role()
class Adder {
  total = 0;

  @On() add(m: { amount: number }): void {
    this.total += m.amount;
  }
}

@Service()
class Tally {
  @Ask() count(): number {
    return 0;
  }
}

const adders = system({ name: "adders", roles: [instances(Adder, 1)] });

it("refuses a system without a build, whose input it could not validate", async () => {
  const options = { process: "adder-1", cluster: "riven.cluster.json", data: "data", insecureLoopback: true };
  await expect(startNode({ system: adders, ...options })).rejects.toThrow('The system "adders" has no build');
  await expect(start({ system: adders })).rejects.toThrow('The system "adders" has no build');
});

it("refuses the schema of other roles", async () => {
  await expect(start({ system: { ...adders, schema } })).rejects.toThrow("lacks the role Adder");
});

it("refuses a build that is older than the sources, as written and rewritten", async () => {
  const sources = schema.sources && { ...schema.sources, digest: "earlier" };
  const node = { process: "counters-main-0", cluster: "riven.cluster.json", data: "data", insecureLoopback: true };
  const programs = [
    { system: { ...counter, schema: { ...schema, sources } } },
    { system: counter, rewritten: { ...rewritten, sources } },
  ];
  for (const program of programs) {
    await expect(start(program)).rejects.toThrow("The build is out of date");
    await expect(start({ ...program, threads: 2 })).rejects.toThrow("The build is out of date");
    await expect(startNode({ ...program, ...node })).rejects.toThrow("The build is out of date");
  }
});

it("identifies the sources, however the schema is imported", () => {
  expect(direct.sources?.folder).toBe("test/fixtures/counter/rewritten");
  for (const carrier of [schema, rewritten.schema, rewritten]) expect(carrier?.sources).toBe(direct.sources);
});

it("refuses an empty path for the data, which would mean the working directory", async () => {
  const message = "The path of the data directory is empty";
  const node = { process: "counters-main-0", cluster: "riven.cluster.json", insecureLoopback: true };
  const address = { role: "Counters", id: "counters-1", component: "main", partition: 0 };
  await expect(start({ system: counter, rewritten, data: "" })).rejects.toThrow(message);
  await expect(start({ system: counter, rewritten, data: "", threads: 2 })).rejects.toThrow(message);
  await expect(startNode({ system: counter, rewritten, ...node, data: "" })).rejects.toThrow(message);
  await expect(service(Tally, { data: "" })).rejects.toThrow(message);
  await expect(readJournal("", address, "ledger")).rejects.toThrow(message);
});

it("refuses durable state without a directory, as written and rewritten", async () => {
  const message = "Counters has durable state, and needs a directory";
  await expect(start({ system: counter, rewritten })).rejects.toThrow(message);
  await expect(start({ system: { ...counter, schema } })).rejects.toThrow(message);
});
