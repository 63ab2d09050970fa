/** Measures the two costs of this machine to which all prices are relative. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { On, peer, Role, self, type Ref } from "../../../decorators/index.ts";
import { deploy, instances, system } from "../../../runtime/index.ts";
import { sum } from "../../collections.ts";
import type { Calibration } from "./measurements.ts";
import { cpuTime } from "./stopwatch.ts";
import { timeHandlers } from "./takeProfile.ts";

const ECHOES = 120_000;
/** Other processes can only add to a time, so the fastest of several short batches counts. */
const BATCHES = 20;
const ROUND_TRIPS = 100;

interface Ping {
  readonly id: string;
  readonly count: number;
}

@Role({ external: true })
abstract class Caller {
  abstract pong(m: Ping): void;
}

@Role()
class Echo {
  @On() ping(m: Ping, from: Ref<Caller>): void {
    from.pong({ id: m.id, count: m.count });
  }
}

class Pinger extends Caller {
  private readonly self = self();
  private readonly echo = peer(() => Echo);

  request(count: number): string {
    const id = `${this.self.id}:${String(count)}`;
    this.echo.ping({ id, count });
    return id;
  }

  pong(m: Ping): string {
    return m.id;
  }
}

export async function calibrate(): Promise<Calibration> {
  const deployment = deploy(system({ name: "echo", roles: [instances(Echo, 1)], clients: { driver: Pinger } }));
  const timed = timeHandlers(deployment, ECHOES);
  const echo = sum(
    deployment.instances.map((instance) => sum(timed.of(instance).values()) * timed.rangeOf(instance)[0]),
  );
  return { message: echo / 2, flush: await measureFlush() };
}

/** Bounces a short record over TLS on the loopback interface. A shared key avoids the need for certificates. */
async function measureFlush(): Promise<number> {
  const psk = randomBytes(32);
  const server = createServer({ pskCallback: () => psk }, (socket) => {
    socket.setNoDelay().on("data", (data: Uint8Array) => socket.write(data));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = connect({
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    pskCallback: () => ({ psk, identity: "calibration" }),
    checkServerIdentity: () => undefined,
  });
  await once(client, "secureConnect");
  const bounce = async (): Promise<number> => {
    const begun = cpuTime();
    for (let trip = 0; trip < ROUND_TRIPS; trip++) {
      client.write(psk);
      await once(client, "data");
    }
    return (cpuTime() - begun) / ROUND_TRIPS / 2;
  };
  client.setNoDelay();
  let flush = Infinity;
  for (let batch = 0; batch < BATCHES; batch++) flush = Math.min(flush, await bounce());
  client.end();
  server.close();
  return flush;
}
