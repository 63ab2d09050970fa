/** Restarts the processes of a node around its first start. Each of them has a start handler and a recovery handler. */
import { rmSync } from "node:fs";
import { Durable, OnRecover, OnStart, Role } from "riven";
import { instances, system, type RewrittenSystem } from "riven/runtime";
import { initCluster, replaceProcesses } from "../../../../runtime/tcp/process/operator.ts";
import { until } from "../transport/network.ts";
import { freePort, LocalCluster } from "./localCluster.ts";

let ran: string[];

@Role()
class House {
  @Durable() protected lit = false;

  @OnStart() ringBell(): void {
    ran.push("bell started");
  }

  @OnRecover() checkBell(): void {
    ran.push("bell recovered");
  }

  @OnStart() lightLamp(): void {
    ran.push("lamp started");
  }

  @OnRecover() checkLamp(): void {
    ran.push("lamp recovered");
  }
}

const component = { partitions: 1, partitioned: false, remembersStart: true };
const rewritten: RewrittenSystem = {
  components: { House: { bell: House, lamp: House } },
  routing: {
    roles: {
      House: {
        components: { bell: component, lamp: component },
        handlers: {},
        timers: {
          ringBell: { component: "bell" },
          checkBell: { component: "bell" },
          lightLamp: { component: "lamp" },
          checkLamp: { component: "lamp" },
        },
      },
    },
  },
};

const [BELL, LAMP] = ["house-bell-0", "house-lamp-0"];
let cluster: LocalCluster;

beforeEach(async () => {
  ran = [];
  cluster = await LocalCluster.plan({
    system: system({ name: "house", roles: [instances(House, ["house"])], clients: [] }),
    rewritten,
  });
});
afterEach(() => cluster.close());

/** Starts both processes with a wrong address for the other, so that each opens its log and waits. */
async function admitApart(): Promise<void> {
  const { file } = cluster;
  for (const name of [BELL, LAMP]) {
    const address = `127.0.0.1:${String(await freePort())}`;
    const processes = file.processes.map((one) => (one.name === name ? one : { ...one, address }));
    await cluster.start(name, { cluster: { ...file, processes } });
  }
  await initCluster(cluster.operator);
  expect([await cluster.status(BELL), await cluster.status(LAMP)]).toMatchObject([
    { state: "waiting", incarnation: 1 },
    { state: "waiting", incarnation: 1 },
  ]);
}

it("starts the node although its processes have restarted while they waited for each other", async () => {
  await admitApart();
  await cluster.stop(BELL, LAMP);
  expect(ran).toEqual([]);
  await cluster.up();
  expect(ran.toSorted()).toEqual(["bell started", "lamp started"]);
});

it("recovers every process once the node has run", async () => {
  await cluster.up();
  await cluster.stop(BELL);
  ran = [];
  await cluster.up();
  await until(() => ran.length === 2);
  expect(ran.toSorted()).toEqual(["bell recovered", "lamp recovered"]);
});

it("recovers a process without a log of its own past, if a sibling has one", async () => {
  await cluster.up();
  await cluster.stop(BELL, LAMP);
  rmSync(cluster.dataOf(LAMP), { recursive: true });
  ran = [];
  for (const name of [BELL, LAMP]) await cluster.start(name);
  await replaceProcesses(cluster.operator, [LAMP], true);
  await until(() => ran.length === 2);
  expect(ran.toSorted()).toEqual(["bell recovered", "lamp recovered"]);
});
