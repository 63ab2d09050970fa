import * as fc from "fast-check";
import { ChannelOutput } from "../../../../../runtime/parts/coordination/channels/channelOutput.ts";
import {
  ChannelReports,
  type ChannelReport,
} from "../../../../../runtime/parts/coordination/channels/channelReports.ts";
import type { InternalChannel } from "../../../../../runtime/wire/routing/routingTable.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import { messageTo } from "../../../../support/messages.ts";
import { instance, role, SENDER } from "./siblings.ts";

const CHANNELS = ["ordered", "acknowledged"] as const;
const RECEIVERS = [1, 2];

/** `to` is the number of an instance. A message without a channel is for a client. */
interface Sending {
  readonly to: number;
  readonly channel?: InternalChannel;
  readonly bound?: number;
}

function messageOf({ to, channel, bound }: Sending): Message {
  const stream = channel && { channel, sender: SENDER.number };
  return messageTo(instance(to), "raise", SENDER.node, null, { stream, bound });
}

const isAcknowledged = ({ stream }: Message): boolean => stream?.channel === "acknowledged";

/** A receiver, with the links to and from it, which keep their order. */
class Receiver {
  readonly arriving: Message[] = [];
  readonly returning: { readonly report: Message; readonly covers: readonly Message[] }[] = [];
  readonly reports: ChannelReports;
  /** The forwards that are applied, and that no report covers yet. */
  #unreported: Message[] = [];

  constructor(number: number) {
    this.reports = new ChannelReports(role, instance(number));
  }

  apply(): void {
    const forward = this.arriving.shift();
    if (forward?.stream === undefined) return;
    this.reports.noteApplied(forward.stream, forward);
    this.#unreported.push(forward);
  }

  endTurn(isFull: boolean): void {
    this.reports.acknowledge(isFull);
    for (const report of this.reports.take()) {
      const isCovered = ({ stream }: Message): boolean => stream?.channel === this.reports.read(report)?.channel;
      this.returning.push({ report, covers: this.#unreported.filter(isCovered) });
      this.#unreported = this.#unreported.filter((forward) => !isCovered(forward));
    }
  }
}

class Node {
  readonly batches: (readonly Message[])[] = [];
  readonly left: Message[] = [];
  /** The forwards that the sender takes for applied, and those whose report it has really received. */
  readonly acknowledged: Message[] = [];
  readonly reported: Message[] = [];
  readonly receivers = new Map(RECEIVERS.map((number) => [number, new Receiver(number)]));
  readonly output = new ChannelOutput(
    (messages) => {
      this.left.push(...messages);
      for (const message of messages) this.receivers.get(message.destination.number)?.arriving.push(message);
    },
    (forward) => this.acknowledged.push(forward),
  );

  send(sendings: readonly Sending[]): void {
    const batch = sendings.map(messageOf);
    this.batches.push(batch);
    this.output.pass(batch);
  }

  takeReport({ returning, reports }: Receiver): void {
    const { report, covers = [] } = returning.shift() ?? {};
    if (report === undefined) return;
    const { sibling, channel, count } = reports.read(report) as ChannelReport;
    this.reported.push(...covers);
    this.output.acknowledge(sibling, channel, count);
  }

  settle(): void {
    for (let before = -1; before < this.left.length;) {
      before = this.left.length;
      for (const receiver of this.receivers.values()) {
        while (receiver.arriving.length > 0) receiver.apply();
        receiver.endTurn(false);
        while (receiver.returning.length > 0) this.takeReport(receiver);
      }
    }
  }
}

const to = fc.constantFrom(...RECEIVERS);
const sending: fc.Arbitrary<Sending> = fc.oneof(
  fc.record({ to, channel: fc.constantFrom(...CHANNELS) }),
  fc.record({ to, channel: fc.constant("acknowledged" as const), bound: fc.nat(5) }),
  fc.constant({ to: 9 }),
);
const event = fc.record({
  kind: fc.constantFrom("send", "apply", "apply", "apply", "end", "end when full", "report", "report"),
  to,
  sendings: fc.array(sending, { minLength: 1, maxLength: 4 }),
});

/** Checks a property after each event of many runs, and when the node has settled. */
async function always(check: (node: Node) => void, atTheEnd: (node: Node) => void = check): Promise<void> {
  const property = fc.property(fc.array(event, { maxLength: 60, size: "max" }), (events) => {
    const node = new Node();
    for (const { kind, to: number, sendings } of events) {
      const receiver = node.receivers.get(number) as Receiver;
      if (kind === "send") node.send(sendings);
      else if (kind === "apply") receiver.apply();
      else if (kind === "report") node.takeReport(receiver);
      else receiver.endTurn(kind === "end when full");
      check(node);
    }
    node.settle();
    atTheEnd(node);
  });
  await fc.assert(property, { numRuns: 60, seed: 1 });
}

/** Equal messages are told apart by their place among all that were sent. */
function placesOf({ batches }: Node, messages: readonly Message[]): readonly number[] {
  const all = batches.flat();
  return messages.map((message) => all.indexOf(message));
}

describe("under any schedule", () => {
  it("forwards on acknowledged channels leave at once, in their order", async () => {
    await always((node) => {
      const sent = node.batches.flat().filter(isAcknowledged);
      expect(placesOf(node, node.left.filter(isAcknowledged))).toEqual(placesOf(node, sent));
    });
  });

  it("other output leaves in its order, exactly when those of its own and earlier batches are reported", async () => {
    await always((node) => {
      const isOwed = (message: Message): boolean => isAcknowledged(message) && !node.reported.includes(message);
      const firstHeld = node.batches.findIndex((batch) => batch.some(isOwed));
      const free = node.batches.slice(0, firstHeld < 0 ? Infinity : firstHeld).flat();
      const isOther = (message: Message): boolean => !isAcknowledged(message);
      expect(placesOf(node, node.left.filter(isOther))).toEqual(placesOf(node, free.filter(isOther)));
    });
  });

  it("each forward is acknowledged once, after it is applied, and nothing stays behind", async () => {
    await always(
      (node) => expect(placesOf(node, node.acknowledged)).toEqual(placesOf(node, node.reported)),
      ({ batches, left, acknowledged, output }) => {
        const forwards = batches.flat().filter(({ stream }) => stream !== undefined);
        expect([left.length, acknowledged.length, output.weight]).toEqual([batches.flat().length, forwards.length, 0]);
      },
    );
  });

  it("a bound is covered exactly when it does not exceed one that is reported", async () => {
    await always(({ output, reported }) => {
      for (const number of RECEIVERS) {
        const own = reported.filter(({ destination }) => destination.number === number);
        const highest = Math.max(-1, ...own.map(({ bound = -1 }) => Number(bound)));
        const bounds = [0, 1, 2, 3, 4, 5];
        const covered = bounds.filter((bound) => output.isCovered(instance(number), "raise", bound));
        expect(covered).toEqual(bounds.slice(0, highest + 1));
      }
    });
  });
});

it("refuses the acknowledgement of a forward that was never sent", () => {
  const node = new Node();
  node.send([{ to: 1, channel: "ordered" }]);
  expect(() => node.output.acknowledge(instance(1), "ordered", 2)).toThrow("acknowledged 2 of 1 forwards");
});

it("reports a stall of the receiver that holds the output up, and not of one whose forwards are held", () => {
  const node = new Node();
  node.send([
    { to: 1, channel: "acknowledged" },
    { to: 2, channel: "ordered" },
  ]);
  const tick = (): unknown => node.output.tick().map(({ receiver, seconds }) => [receiver.number, seconds]);
  expect([tick(), tick(), tick()]).toEqual([[], [[1, 1]], [[1, 2]]]);
  node.output.acknowledge(instance(1), "acknowledged", 1);
  expect([tick(), tick()]).toEqual([[], [[2, 1]]]);
});
