import {
  ChannelReports,
  type ChannelReport,
} from "../../../../../runtime/parts/coordination/channels/channelReports.ts";
import type { InternalChannel } from "../../../../../runtime/wire/routing/routingTable.ts";
import { coordinationHandler } from "../../../../../runtime/wire/reservedHandlers.ts";
import { messageTo } from "../../../../support/messages.ts";
import { instance, role, SENDER } from "./siblings.ts";

const receiver = instance(1);

function apply(reports: ChannelReports, sender: number, channel: InternalChannel, handler = "store"): void {
  reports.noteApplied({ channel, sender }, messageTo(receiver, handler, receiver.node, null));
}

/** Ends a turn, and returns the destination, the channel and the count of each report. */
function endTurn(reports: ChannelReports, isFull = false): readonly unknown[] {
  reports.acknowledge(isFull);
  return reports.take().map((message) => {
    const { channel, count } = reports.read(message) ?? {};
    return [message.destination.number, channel, count];
  });
}

it("sends one cumulative acknowledgement for each stream that has advanced", () => {
  const reports = new ChannelReports(role, receiver);
  for (const sender of [0, 2, 0]) apply(reports, sender, "ordered");
  apply(reports, 0, "acknowledged");
  expect(endTurn(reports)).toEqual([
    [0, "ordered", 2],
    [2, "ordered", 1],
    [0, "acknowledged", 1],
  ]);
  apply(reports, 0, "ordered");
  expect([endTurn(reports), endTurn(reports)]).toEqual([[[0, "ordered", 3]], []]);
});

it("withholds acknowledgements while the instance is full, except those of rounds", () => {
  const reports = new ChannelReports(role, receiver);
  apply(reports, 0, "ordered");
  apply(reports, 2, "ordered", coordinationHandler("vote", "main"));
  expect([endTurn(reports, true), endTurn(reports)]).toEqual([[[2, "ordered", 1]], [[0, "ordered", 1]]]);
});

it("returns a watermark within the stream that it was requested for", () => {
  const [downstream, upstream] = [new ChannelReports(role, receiver), new ChannelReports(role, SENDER)];
  downstream.requestWatermark({ sibling: SENDER, channel: "ordered", count: 7 });
  for (const request of downstream.take()) upstream.passWatermark(upstream.read(request) as ChannelReport);
  expect(upstream.take().map((answer) => [answer.destination, answer.stream, downstream.read(answer)])).toEqual([
    [receiver, { channel: "ordered", sender: 0 }, { sibling: SENDER, channel: "ordered", count: 7 }],
  ]);
});
