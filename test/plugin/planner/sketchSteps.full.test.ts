import { countsVotes } from "../../../plugin/planner/sketchSteps.ts";
import { readSource, roleOf } from "../../support/protocolInMemory.ts";

const CASES = [
  ["records its sender", true, "this.counts.set(from.id, m.slot);"],
  ["collects a column", true, "this.seen.add(m.via); if (this.seen.size === 2) from.done({});"],
  [
    "counts to an exact threshold",
    true,
    "const n = (this.counts.get(m.via) ?? 0) + 1; this.counts.set(m.via, n); if (n === 2) from.done({});",
  ],
  [
    "applies a log",
    false,
    `this.log.set(m.slot, m.via);
    while (this.log.has(this.next)) if (this.log.get(this.next++) === "a") from.done({});`,
  ],
] as const;

const { protocol } = readSource(`@Role() export class Server {
  private readonly counts = new Map<string, number>();
  private readonly seen = new Set<string>();
  private readonly log = new Map<number, string>();
  private next = 0;
  @On() done(_m: {}): void {}
  ${CASES.map(([, , body], i) => `@On() h${String(i)}(m: { slot: number; via: string }, from: Ref<Server>): void { ${body} }`).join("\n")}
}`);

it.each(CASES.map(([name, counts], i) => [name, counts, i] as const))(
  "a handler that %s counts votes: %s",
  (_, counts, i) => {
    const handlers = roleOf(protocol, "Server").handlers.filter(({ name }) => name === `h${String(i)}`);
    expect(handlers.map(countsVotes)).toEqual([counts]);
  },
);
