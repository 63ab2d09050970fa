/** A slice moves only if forwarding its values preserves every dependence. */
import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";

/** The body of a handler, and the slices or blockers when all of its sends move. */
const CASES: readonly (readonly [body: string, found: readonly string[]])[] = [
  // An object is copied only after all hoisted operands have run.
  [
    "from.list({ all: this.queue }); from.size({ n: this.queue.push(m.id) });",
    ["from.list({ all: this.queue });", "from.size({ n: this.queue.push(m.id) });"],
  ],
  ["from.list({ all: this.queue, n: this.queue.push(m.id) });", ["reordered"]],
  [
    "from.list({ all: this.queue }); from.size({ n: this.next++ });",
    ["from.list({ all: this.queue }); from.size({ n: this.next++ });"],
  ],
  // A copy arrives frozen.
  [
    "from.size({ n: 1 }); const all = this.queue.slice(); all.push(m.id); from.list({ all });",
    ["from.size({ n: 1 });", "from.list({ all });"],
  ],
  [
    "const all = [m.id]; this.next += all.length; from.size({ n: 1 }); const same = all; same.push(m.id); from.list({ all: same }); this.next += all.length;",
    ["from.size({ n: 1 });", "from.list({ all: same });"],
  ],
  [
    "from.size({ n: 1 }); from.list({ all: (this.next > 0 ? this.queue.slice() : []).sort(), n: 1 });",
    ["from.size({ n: 1 }); from.list({ all: (this.next > 0 ? this.queue.slice() : []).sort(), n: 1 });"],
  ],
  // The alternatives of a hoisted choice must be serializable.
  ["for (const one of this.next > 0 ? [{ at: () => 1 }] : []) from.size({ n: one.at() });", ["no-data"]],
  // An exception in a pattern cannot be hoisted, and one in an access can.
  [
    "from.size({ n: 1 }); const [[c]] = this.queue as [string]; from.list({ all: [c!] });",
    ["from.size({ n: 1 });", "from.list({ all: [c!] });"],
  ],
  // A shorthand property is an operand too.
  ["const all = this.queue; this.next += all.length; from.list({ all });", ["from.list({ all });"]],
  // The rest of the handler needs what the statement declares.
  ["if (m.id > '') { var n = 1; from.size({ n }); } this.next += n!;", ["from.size({ n });"]],
  [
    "from.size({ n: 1 }); type N = 2; from.size({ n: 2 as N }); this.next += 2 as N;",
    ["from.size({ n: 1 });", "from.size({ n: 2 as N });"],
  ],
  // Another handler runs the same text.
  ["this.shared(m, from);", ["this.shared(m, from);"]],
  ["this.counted(m, from);", ["exits"]],
];

const server = ([body]: (typeof CASES)[number], i: number): string => `@Role() export class Server${String(i)} {
  private readonly queue: string[] = [];
  private next = 0;
  @On() go(m: { id: string }, from: Ref<Client>): void { ${body} }
  @On() shared(_: { id: string }, from: Ref<Client>): void { from.size({ n: 0 }); }
  @On() counted(m: { id: string }, from: Ref<Client>): void { this.queue.push(m.id); this.next += 1; from.size({ n: 0 }); }
}`;

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client {
  abstract list(m: { all: string[]; n?: number }): void;
  abstract size(m: { n: number }): void;
}
${CASES.map(server).join("\n")}`);

test.each(CASES.map(([body, found], i) => [body, found, i] as const))("%s", (_, found, i) => {
  const role = roleOf(protocol, `Server${String(i)}`);
  const handler = handlerOf(role, "go");
  const sends = (handler.body?.effects ?? []).filter(({ kind }) => kind === "send").map(({ id }) => id);
  const { slices, refused } = inferSlices(protocol, role, handler, sends);
  expect([
    ...slices.map(({ region }) => textAt(protocol, region.span)),
    ...refused.map(({ blocker }) => blocker.kind),
  ]).toEqual(found);
});
