/** Logs and counters constrain no plan, unless something flows back from them. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";

function codesOf(statements: string, members = ""): readonly string[] {
  const files = {
    "protocol.ts": `import { Durable, On, Role, sink, type Ref } from "riven";
export const log = sink(console);
@Role({ external: true }) export abstract class Client { abstract reply(m: { n: number }): void; }
@Role() export class Store {
  private readonly items = new Map<string, { n: number }>();
  private hits = 0;
  private most = 0;
  ${members}
  @On() put(m: { id: string; other: string }, from: Ref<Client>): void {
    let n = (this.items.get(m.id)?.n ?? 0) + 1;
    this.items.set(m.id, { n });
    ${statements}
    from.reply({ n });
  }
}`,
    "riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.ts";
export default plan(Store, { main: { by: "id", into: 2 } });`,
  };
  const { diagnostics } = compileInAnyOrder(openInMemory(files));
  return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
}

describe("a partitioning by key", () => {
  it.each([
    ["a log of the size", "console.log(this.items.size);"],
    ["a log of another key", "log.info(this.items.get(m.other)?.n);"],
    ["a counter that nothing reads", "this.hits++;"],
    ["a counter that decides whether to log", "if (++this.hits % 10 === 0) log.info(this.hits);"],
    ["a counter that feeds another", "this.hits++; this.most = Math.max(this.most, this.hits, this.items.size);"],
    ["a log in an inexact handler", "try { this.items.delete(m.id); } finally { log.info(this.items.size); }"],
  ])("allows %s", (_, statements) => {
    expect(codesOf(statements)).toEqual([]);
  });

  it.each([
    ["a counter in the reply", "n += ++this.hits;"],
    ["a counter that reaches the reply through another", "this.hits++; this.most = this.hits; n += this.most;"],
    ["a counter that decides whether to return", "if (++this.hits > 3) return;"],
    ["a log that assigns a variable", "console.log((n = this.items.size));"],
    ["a log that may throw", "console.log(this.items.get(m.other)!.n);"],
    ["a log that changes the state", "console.log(this.items.delete(m.other));"],
    ["a durable counter", "this.kept++;", "@Durable() private kept = 0;"],
  ])("refuses %s", (_, statements, members = "") => {
    expect(codesOf(statements, members)).toContainEqual(expect.stringMatching(/^RVN3/));
  });
});

it.each([
  ["log.info(() => n++);", ["RVN193"]],
  ["const write = log.info; const work = () => n++; write(m.id, work);", ["RVN193"]],
  ["log.info(this.work);", ["RVN193"]],
  ["log.info(n > 1 ? this.work : m.id);", ["RVN193"]],
  ["this.tracer.trace({ name: m.id, work: () => n++ });", ["RVN193"]],
  ["const options = { name: m.id, hooks: [this.work] }; this.tracer.trace(options);", ["RVN193"]],
  ["this.tracer.trace({ name: m.id });", []],
  ["this.tracer.note({ name: m.id, work: this.work });", []],
  ["log.info({ id: m.id, retry: this.work });", []],
  ["log.info.bind(log)(n);", []],
  ["log.info(m, this.work());", []],
])("`%s` gives the errors %j", (statements, expected) => {
  const members = `private readonly work = (): number => 1;
    private readonly tracer = sink<{
      trace(options: { name: string; work?: () => void; hooks?: (() => void)[] }): void;
      note<T extends object>(data: T): void;
    }>(undefined);`;
  expect(codesOf(statements, members)).toEqual(expected);
});

it("accepts a sink in a read-only field whose type does not show it", () => {
  expect(
    codesOf("this.seen.add(m);", "private readonly seen: WeakSet<object> = sink<WeakSet<object>>(undefined);"),
  ).toEqual([]);
});
