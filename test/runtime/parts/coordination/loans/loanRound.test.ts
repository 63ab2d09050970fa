/** Counts the rounds, the syncs and the pieces of loans. The test controls the network and the disks. */
import { Ask, Durable, Every, Role } from "../../../../../decorators/index.ts";
import { PIECE_BYTES } from "../../../../../runtime/parts/coordination/loans/pieces.ts";
import { SIZE_LIMITS } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { instances, system, type RoutingTable } from "../../../../../runtime/index.ts";
import { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import type { DeployedInstance } from "../../../../../runtime/wire/address.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import { ACKNOWLEDGEMENT, coordinationKind } from "../../../../../runtime/wire/reservedHandlers.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { SimulatedStorage } from "../../../../../tools/simulator/host/simulatedStorage.ts";
import { messageTo } from "../../../../support/messages.ts";

@Role({ external: true })
abstract class User {}

class Idle extends User {
  request(): undefined {
    return undefined;
  }
}

interface Pair {
  key: string;
  other: string;
}

@Role()
class Notes {
  @Durable() private edition = 0;
  @Durable() private readonly texts = new Map<string, string>();

  @Ask() put(m: { key: string; text: string }): void {
    this.texts.set(m.key, m.text);
  }

  @Ask() join(m: Pair): string {
    return `${String(this.edition)} ${this.texts.get(m.key) ?? ""}${this.texts.get(m.other) ?? ""}`;
  }

  @Ask() append(m: Pair): void {
    this.texts.set(m.key, (this.texts.get(m.key) ?? "") + (this.texts.get(m.other) ?? ""));
  }

  @Ask() characters(): number {
    return [...this.texts.values()].reduce((sum, { length }) => sum + length, 0);
  }

  @Every(1000) age(): void {
    this.edition += 10;
  }

  @Ask() publish(): void {
    this.edition++;
  }
}

const pair = { component: "main", borrows: { edition: "whole", texts: (m: Pair) => [m.key, m.other] } } as const;
const routing: RoutingTable = {
  roles: {
    Notes: {
      components: {
        main: {
          partitions: 2,
          partitioned: true,
          coordinator: "coordinator",
          durable: ["edition", "texts"],
          replicates: ["edition"],
          state: { texts: { at: [0] } },
          owners: { texts: ([key]: string[]) => key },
        },
        coordinator: { partitions: 1, partitioned: false, coordinates: "main" },
      },
      handlers: {
        put: { component: "main", key: (m: Pair) => m.key, by: "m.key" },
        join: pair,
        append: pair,
        characters: { component: "main", borrows: { texts: "whole" } },
        publish: { component: "main", replicated: {} },
      },
      timers: { age: { component: "main", borrows: { edition: "whole" } } },
    },
  },
};

const deployment = deploy(system({ name: "notes", roles: [instances(Notes, 1)], clients: { driver: Idle } }), {
  rewritten: { components: { Notes: { main: Notes } }, routing },
});
const [A = "", B = ""] = [0, 1].map((partition) =>
  "abcdefgh".split("").find((key) => partitionOf(key, 2) === partition),
);
const BOTH: Pair = { key: A, other: B };
const USER = deployment.instances.find(({ role }) => role === "User")?.node;

class Node {
  /** The values of the replies, without those of handlers that return nothing. */
  readonly replies: unknown[] = [];
  /** The messages between the coordinator and the partitions. */
  forwards: Message[] = [];
  syncs = 0;
  #network: Message[] = [];
  #hosts: readonly ComponentHost[] = [];
  readonly #acknowledged = new Map<number, number>();
  readonly #started = new Set<ComponentHost>();
  readonly #disks = new Map(
    deployment.instances
      .filter(({ role }) => role === "Notes")
      .map((instance) => [instance, new SimulatedStorage<undefined>(undefined)]),
  );

  constructor(texts: Readonly<Record<string, string>>) {
    this.restart();
    for (const [key, text] of Object.entries(texts)) this.ask("put", { key, text });
    this.settle();
    this.syncs = 0;
    this.forwards = [];
  }

  /** The number of times that the partitions were frozen for loans. */
  get rounds(): number {
    return this.forwards.filter(({ handler }) => coordinationKind(handler) === "lend").length / 2;
  }

  get coordinator(): ComponentHost | undefined {
    return this.#hosts.find(({ instance }) => instance.component === "coordinator");
  }

  /** Takes the acknowledgements that the partitions have sent, and returns the latest count of each. */
  takeAcknowledged(): readonly number[] {
    const counts = [...this.#acknowledged.values()];
    this.#acknowledged.clear();
    return counts;
  }

  ask(handler: string, payload?: { readonly key: string; readonly text?: string }): void {
    const [component, partition] = handler === "put" ? ["main", partitionOf(payload?.key, 2)] : ["coordinator", 0];
    const destination = deployment.instances.find((at) => at.component === component && at.partition === partition);
    const from = USER;
    if (destination === undefined || from === undefined) throw new Error("An instance is missing.");
    const ask = { component: 0, partition: 0, id: "request" };
    this.#network.push(messageTo(destination, handler, from, payload, { ask }));
  }

  /** Delivers all messages, but completes no sync. */
  deliver(): void {
    for (let message = this.#network.shift(); message !== undefined; message = this.#network.shift()) {
      const { destination, payload } = message;
      const host = this.#hosts.find(({ instance }) => instance === destination);
      const reply = host === undefined ? (decodePayload(payload) as { value?: unknown }) : {};
      if (reply.value !== undefined) this.replies.push(reply.value);
      if (message.stream !== undefined) this.forwards.push(message);
      if (message.handler === ACKNOWLEDGEMENT && host === this.coordinator) {
        const [partition, , count] = decodePayload(payload) as [number, string, number];
        this.#acknowledged.set(partition, count);
      }
      host?.turns.within(() => {
        const accepted = host.channels?.accept(message);
        if (accepted !== undefined) this.#handle(host, [accepted]);
      });
    }
  }

  /** Syncs the logs that have unstable records. */
  sync(): void {
    for (const disk of this.#disks.values()) {
      if (disk.stable < disk.length) this.syncs++;
      disk.endSync(disk.length);
    }
  }

  settle(): void {
    do {
      this.deliver();
      this.sync();
    } while (this.#network.length > 0);
  }

  /** Loses the messages in flight, and the records that are not stable. */
  restart(): void {
    this.#network = [];
    for (const disk of this.#disks.values()) disk.crash(disk.stable);
    this.#hosts = [...this.#disks].map(([instance, disk]) => this.#createHost(instance, disk));
    for (const host of this.#hosts) {
      for (const round of host.coordination?.repeats ?? []) host.coordination?.repeat?.(round);
      this.#start(host);
    }
    this.settle();
  }

  #handle(host: ComponentHost, messages: readonly Message[]): void {
    for (const message of messages) {
      host.deliver(message);
      this.#start(host);
      this.#handle(host, host.channels?.takeWoken() ?? []);
    }
  }

  #start(host: ComponentHost): void {
    if (this.#started.has(host) || host.coordination?.isStopped === true) return;
    this.#started.add(host);
    host.start();
  }

  #createHost(instance: DeployedInstance, disk: SimulatedStorage<undefined>): ComponentHost {
    return new ComponentHost({
      parts: ALL_PARTS,
      deployment,
      instance,
      storage: () => disk,
      emit: (messages) => void this.#network.push(...messages),
      onFailure: ({ error }) => void this.replies.push(error),
      onDeadLetter: ({ reason }) => void this.replies.push(reason),
    });
  }
}

describe("a loan that changes nothing", () => {
  it.each(["join", "append"])("needs no sync: %s", (handler) => {
    const node = new Node({ [A]: "a" });
    node.ask(handler, BOTH);
    node.ask("characters");
    node.deliver();
    expect(node.replies.at(-1)).toBe(1);
    node.settle();
    expect(node.syncs).toBe(0);
  });

  it("waits for the write that it reveals", () => {
    const node = new Node({});
    node.ask("put", { key: B, text: "b" });
    node.ask("join", BOTH);
    node.deliver();
    expect(node.replies).toEqual([]);
    node.settle();
    expect(node).toMatchObject({ replies: ["0 b"], syncs: 1 });
  });

  it("waits for the decision of an earlier loan in its round", () => {
    const node = new Node({ [B]: "b" });
    for (const handler of ["characters", "append", "join"]) node.ask(handler, BOTH);
    node.deliver();
    expect(node).toMatchObject({ replies: [1], rounds: 2 });
    node.restart();
    node.ask("join", BOTH);
    node.settle();
    expect(node.replies).toEqual([1, "0 b"]);
  });

  it("leaves no gap between the commits around it", () => {
    const node = new Node({ [B]: "b" });
    for (const handler of ["append", "join", "publish", "join", "append"]) node.ask(handler, BOTH);
    node.settle();
    node.restart();
    node.ask("join", BOTH);
    node.settle();
    expect(node.replies).toEqual(["0 bb", "1 bb", "1 bbb"]);
  });
});

it("acknowledges a commit only after its sync, even on a partition without changes", () => {
  const node = new Node({ [B]: "b" });
  node.ask("append", BOTH);
  node.deliver();
  const [lend = NaN] = node.takeAcknowledged();
  node.sync();
  node.deliver();
  expect(node.takeAcknowledged().filter((sequence) => sequence > lend)).toEqual([]);
  node.sync();
  node.deliver();
  expect(node.takeAcknowledged()).toEqual([lend + 2, lend + 2]);
});

describe("waiting loans", () => {
  it("share a round and its syncs, and each sees the changes before it", () => {
    const node = new Node({ [B]: "b" });
    node.ask("join", BOTH);
    for (let n = 0; n < 3; n++) for (const handler of ["append", "join"]) node.ask(handler, BOTH);
    node.settle();
    expect(node).toMatchObject({ replies: ["0 b", "0 bb", "0 bbb", "0 bbbb"], rounds: 2, syncs: 3 });
  });

  it("share the copy of a whole collection", () => {
    const node = new Node({ [A]: "a", [B]: "b" });
    for (let n = 0; n < 4; n++) node.ask("characters");
    node.settle();
    expect(node).toMatchObject({ replies: [2, 2, 2, 2], rounds: 2 });
  });

  it("count towards the backlog of the coordinator", () => {
    const node = new Node({});
    const backlogs = [1, 2].map(() => {
      const { coordinator } = node;
      coordinator?.deliver(messageTo(coordinator.instance, "join", USER ?? { role: "", id: "" }, BOTH));
      return coordinator?.channels?.backlog ?? 0;
    });
    expect(backlogs[1]).toBeGreaterThan(backlogs[0] ?? 0);
  });

  it("include at most one tick of a periodic handler", () => {
    const node = new Node({});
    for (const ticks of [3, 1]) {
      for (let n = 0; n < ticks; n++) node.coordinator?.fire("age");
      node.ask("join", BOTH);
      node.settle();
    }
    expect(node.replies).toEqual(["10 ", "20 "]);
  });

  it("let a keyed message run between two rounds", () => {
    const node = new Node({});
    for (let n = 0; n < 2; n++) node.ask("join", BOTH);
    node.ask("put", { key: A, text: "a" });
    node.settle();
    expect(node.replies.at(-1)).toBe("0 a");
  });
});

describe("a large loan", () => {
  const TEXT = "x".repeat(1.5 * PIECE_BYTES);

  it("is sent in pieces, in both directions and when it is repeated after a crash", () => {
    const node = new Node({ [A]: TEXT, [B]: TEXT });
    node.ask("append", BOTH);
    node.deliver();
    node.sync();
    node.restart();
    node.restart();
    node.ask("characters");
    node.settle();
    expect(node.replies).toEqual([3 * TEXT.length]);
    expect(Math.max(...node.forwards.map(({ payload }) => payload.length))).toBeLessThan(PIECE_BYTES + 100);
  });

  it("is not subject to the limit on the record of an activation", () => {
    const limit = jest.replaceProperty(SIZE_LIMITS, "recordBytes", 2 * PIECE_BYTES);
    try {
      const node = new Node({ [A]: TEXT, [B]: TEXT });
      node.ask("append", BOTH);
      node.ask("characters");
      node.settle();
      expect(node.replies).toEqual([3 * TEXT.length]);
    } finally {
      limit.restore();
    }
  });
});
