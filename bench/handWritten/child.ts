/** The program of a hand-written leader, or of its stand-ins. It answers each order of its parent with one message. */
import { cpuTime } from "../../tools/performance/measure/stopwatch.ts";
import type { FormatName } from "./formats.ts";
import { serve, type Leader, type Ports, type ProtocolName } from "./leaders.ts";
import type { Tls } from "./sockets.ts";
import { connectStandIns, type Load, type StandIns } from "./standIns.ts";

export type Order =
  | {
      readonly kind: "serve";
      readonly protocol: ProtocolName;
      readonly format: FormatName;
      readonly data: string;
      readonly tls: Tls;
    }
  | { readonly kind: "usage" }
  | {
      readonly kind: "connect";
      readonly protocol: ProtocolName;
      readonly format: FormatName;
      readonly ports: Ports;
      readonly load: Load;
      readonly tls: Tls;
    }
  | { readonly kind: "run"; readonly commands: number };

/** The totals of the leader so far. `cpu` is in microseconds. */
export type Usage = Leader["counters"] & { readonly cpu: number };

let leader: Leader | undefined;
let standIns: StandIns | undefined;

async function obey(order: Order): Promise<object> {
  switch (order.kind) {
    case "serve":
      leader = await serve(order.protocol, order.format, order.data, order.tls);
      return leader.ports;
    case "usage":
      return { ...leader?.counters, cpu: cpuTime() };
    case "connect":
      standIns = await connectStandIns(order.protocol, order.format, order.ports, order.load, order.tls);
      return {};
    case "run":
      await standIns?.run(order.commands);
      return {};
  }
}

process.on("message", (order: Order) => void obey(order).then((answer) => process.send?.(answer)));
process.on("disconnect", () => process.exit());
