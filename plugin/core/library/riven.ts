/**
 * The rows of Riven's own API. A lattice is a map, a set or a record with the lattice's methods. Here, the rows
 * `new riven#Tally` and `Tally.prototype.add` describe the write to `votes[m.ballot]`:
 *
 *     private readonly votes = new Tally<string>();
 *     @On() vote(m: { ballot: string }, from: Ref<Client>) { this.votes.add(m.ballot, from.id); }
 */
import type { Intrinsic, Row } from "./row.ts";
import type { Lattice } from "../../model/protocol.ts";

export const SINK = "$sink";

const PRIMITIVES: { readonly [name: string]: Intrinsic } = {
  "riven#peers": "peers",
  "riven#peer": "peer",
  "riven#port": "port",
  "riven#component": "component",
  "riven#self": "self",
  "riven#journal": "journal",
  "riven#timers": "timers",
  "riven#pure": "pure",
  "riven#injective": "injective",
  "riven#plan": "inert",
  "riven#sink": "sink",
  // The runtime wraps a logger of NestJS in a field as `sink` would.
  "new @nestjs/common#Logger": "sink",
  "Peers.prototype.at": "at",
  "Journal.prototype.append": "append",
  "Timer.prototype.set": "setTimer",
  "Timer.prototype.clear": "clearTimer",
  "GrowSet.prototype.add": "add",
  "GrowSet.prototype.has": "has",
  "GrowSet.prototype.size": "size",
  "Once.prototype.has": "has",
  $onceAdd: "add",
  "GrowMap.prototype.at": "growMapAt",
  "GrowMap.prototype.get": "get",
  "GrowMap.prototype.has": "has",
  "GrowMap.prototype.size": "size",
  "GrowMap.prototype.keys": "keys",
  "MaxReg.prototype.merge": "maxMerge",
  "Counter.prototype.add": "counterAdd",
  "Counter.prototype.of": "counterOf",
  "Counter.prototype.value": "counterValue",
  "Tally.prototype.add": "tallyAdd",
  "Tally.prototype.has": "tallyHas",
  "Tally.prototype.count": "tallyCount",
};

/** The kind of container that each lattice consists of. */
export const LATTICES = {
  GrowSet: "set",
  Once: "set",
  GrowMap: "map",
  Counter: "map",
  Tally: "map",
  MaxReg: "record",
} as const satisfies Record<Lattice, string>;

export const RIVEN_ROWS: ReadonlyMap<string, Row> = new Map<string, Row>([
  ["riven#", { class: "namespace" }],
  ["@nestjs/common#Logger", { class: "namespace" }],
  [SINK, { class: "sink" }],
  ...Object.entries(PRIMITIVES).map(([name, primitive]) => [name, { class: "memory", primitive }] as const),
  ...Object.keys(LATTICES).flatMap((name) => [
    [`riven#${name}`, { class: "namespace" }] as const,
    [`new riven#${name}`, { class: "memory", primitive: "lattice" }] as const,
  ]),
  ["GrowSet.prototype.merge", { class: "model" }],
  ["Once.prototype.do", { class: "model" }],
  ["Tally.prototype.reached", { class: "model" }],
]);

export function isLatticeName(name: string): name is Lattice {
  return Object.hasOwn(LATTICES, name);
}
