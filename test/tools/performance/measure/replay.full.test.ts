/** Records a system and replays its processes over real sockets, with the stand-ins in this process. */
import { On, peer, Role, type Ref } from "riven";
import { deploy, instances, system, temporaryDirectory, type Deployment } from "../../../../runtime/index.ts";
import paxos from "../../../../samples/paxos/bench.ts";
import rewrittenPaxos from "../../../../samples/paxos/rewritten/index.ts";
import twopc from "../../../../samples/twopc/bench.ts";
import type { RecordedProcess, Replay } from "../../../../tools/performance/measure/measurements.ts";
import { record } from "../../../../tools/performance/measure/record.ts";
import { readTraffic } from "../../../../tools/performance/measure/recording.ts";
import { replay } from "../../../../tools/performance/measure/replay.ts";
import { StandIns } from "../../../../tools/performance/measure/standIns.ts";

const scratch = temporaryDirectory("riven-test-");
afterAll(() => scratch.release());

/** Makes the shortest recording. */
function recordBriefly(deployment: Deployment): readonly RecordedProcess[] {
  return record(deployment, { directory: scratch.path, inFlight: 2048, seconds: 0 }, () => undefined).processes;
}

async function replayOnce(deployment: Deployment, { file }: RecordedProcess): Promise<Replay> {
  let standIns: StandIns | undefined;
  const connect = (port: number): Promise<void> => {
    standIns = new StandIns(deployment, readTraffic(file), port, undefined);
    return standIns.connected();
  };
  const options = { file, data: scratch.path, tls: undefined, standInCore: undefined, warmUpSeconds: 0, seconds: 1e-6 };
  return replay(deployment, options, { connect, takeTurn: () => Promise.resolve() }).finally(() => standIns?.close());
}

it.each([
  [
    "a coordinator that logs, sets timers and sends to itself",
    () => deploy(twopc, { clients: 8 }),
    ["Coordinator.main"],
  ],
  [
    "components with forwards, periodic timers and barriers",
    () => deploy(paxos, { rewritten: rewrittenPaxos, clients: 8 }),
    ["Proposer.main", "Proposer.collector", "Acceptor.main", "Replica.main", "Replica.executor"],
  ],
])("repeats the recorded behaviour of %s", async (_, create, components) => {
  const deployment = create();
  const processes = recordBriefly(deployment);
  expect(processes.map(({ role, component }) => `${role}.${component}`)).toEqual(expect.arrayContaining(components));
  for (const process of processes) {
    const microseconds: unknown = expect.any(Number);
    expect([process.name, await replayOnce(deployment, process)]).toMatchObject([process.name, { microseconds }]);
  }
});

/** State that the runtime does not control, as a package may have. */
const outside = { repeats: false };

@Role({ external: true })
abstract class Client {
  abstract done(m: { id: string }): void;
}

@Role()
class Server {
  @On() work(m: { id: string }, from: Ref<Client>): void {
    from.done(m);
    if (outside.repeats) from.done(m);
  }
}

class Driver extends Client {
  private readonly server = peer(() => Server);

  request(n: number): string {
    this.server.work({ id: String(n) });
    return String(n);
  }

  done(m: { id: string }): string {
    return m.id;
  }
}

it("gives no figure for a process that behaves differently than in its recording", async () => {
  const deployment = deploy(system({ name: "echo", roles: [instances(Server, 1)], clients: { driver: Driver } }));
  const [server] = recordBriefly(deployment) as [RecordedProcess];
  expect(await replayOnce(deployment, server)).toHaveProperty("microseconds");
  outside.repeats = true;
  const divergence: unknown = expect.stringMatching(/^it had \d+ sent messages, and \d+ in the recording$/);
  expect(await replayOnce(deployment, server)).toEqual({ divergence });
});
