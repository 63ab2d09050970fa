import { Server, type AddressInfo } from "node:net";
import { type ClusterProcess, parseAddress } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { Link } from "../../../../runtime/tcp/transport/link.ts";
import { Client } from "../../../fixtures/counter/protocol.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { until } from "../transport/network.ts";
import { LocalCluster } from "./localCluster.ts";

let cluster: LocalCluster;
let only: ClusterProcess;
beforeEach(async () => {
  cluster = await LocalCluster.plan({ system, rewritten }, { partitions: 1 });
  only = cluster.file.processes[0] as ClusterProcess;
});
afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
});

it.each([
  [undefined, /^127\.0\.0\.1$/],
  [true, /^(::|0\.0\.0\.0)$/],
])("listens with exposeMonitor %s on %s", async (exposeMonitor, expected) => {
  const address = `counters.example:${String(parseAddress(only.address).port)}`;
  cluster.file = { ...cluster.file, processes: [{ ...only, address }] };
  const listen = jest.spyOn(Server.prototype, "listen");
  await cluster.start(only.name, { exposeMonitor });
  const bound = (listen.mock.contexts as Server[]).map((server) => server.address() as AddressInfo);
  expect(bound.find(({ port }) => port === only.monitor)?.address).toMatch(expected);
});

it("keeps the counts of a client that has left", async () => {
  await cluster.up();
  const attach = jest.spyOn(Link.prototype, "attach");
  const client = await cluster.connect(Client);
  const link = (attach.mock.contexts as Link[]).find(({ peer }) => peer.kind === "client") as Link;
  link.counters.dropped += 2;
  link.counters.retransmittedBytes += 3;
  await client.close();
  const scrape = async (): Promise<string> => (await cluster.get(only.name, "/metrics")).text;
  await until(async () => !(await scrape()).includes('riven_peer_connections{peer="clients"}'));
  expect((await scrape()).match(/^riven_peer_.*/gm)).toEqual([
    'riven_peer_retransmitted_bytes_total{peer="clients"} 3',
    'riven_peer_dropped_messages_total{peer="clients"} 2',
  ]);
});
