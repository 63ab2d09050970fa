import { helpOf, isError, type Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

/** Each bug of a first draft: the code that refuses it, the text that an error marks, and its correction. */
const BUGS = [
  ["RVN108", "nextTicket++", "(this.tickets.get(m.user) ?? 0) + 1"],
  ["RVN102", "process.pid", "Date.now()"],
  ["RVN303", "this.stock.get(m.other)", "this.stock.get(m.item)"],
  ["RVN301", "++this.serial", "1"],
  ["RVN450", '"audit"', '"log"'],
  ["RVN380", "reader.show({ text: m.text })", "reader.count({ topic: m.topic })"],
] as const;

const DRAFT = {
  "protocol.ts": `import { Ask, On, peers, Role, type Ref } from "riven";
    let nextTicket = 0;
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Shop {
      private readonly stock = new Map<string, number>();
      private readonly notes = new Map<string, number>();
      private readonly tickets = new Map<string, number>();
      private serial = 0;
      @Ask() tally(m: { item: string }): number { return this.stock.get(m.item) ?? 0; }
      @Ask() swap(m: { item: string; other: string }): void { this.stock.set(m.item, this.stock.get(m.other) ?? 0); }
      @Ask() list(m: { item: string }): void { this.stock.set(m.item, ++this.serial); }
      @Ask() note(m: { item: string }): void { this.notes.set(m.item, process.pid); }
      @Ask() take(m: { user: string }): void { this.tickets.set(m.user, nextTicket++); }
    }
    @Role() export class Desk {
      private visits = 0;
      private lines = 0;
      @Ask() visit(_: object): number { return ++this.visits; }
      @Ask() log(_: object): number { return ++this.lines; }
    }
    @Role() export class Feed {
      private readonly readers = peers(() => Reader);
      private readonly topics = new Set<string>();
      @On() post(m: { topic: string; text: string }, _: Ref<Client>): void {
        this.topics.add(m.topic);
        for (const reader of this.readers) reader.show({ text: m.text });
      }
    }
    @Role() export class Reader {
      private last = "";
      private readonly topics = new Set<string>();
      @On() show(m: { text: string }, _: Ref<Feed>): void { this.last = m.text; }
      @On() count(m: { topic: string }, _: Ref<Feed>): void { this.topics.add(m.topic); }
      @Ask() read(_: object): string { return this.last; }
    }`,
  "riven.plan.ts": `import { plan } from "riven";
    import { Desk, Feed, Shop } from "./protocol.ts";
    export default [
      plan(Shop, { main: { into: 2 } }),
      plan(Desk, { logger: { moves: ["audit"] } }),
      plan(Feed, { main: { by: "topic", into: 2 } }),
    ];`,
};

function errorsOf(files: { readonly [path: string]: string }): readonly Diagnostic[] {
  return compileProject(openInMemory(files), { typeCheckOutput: false }).diagnostics.filter(isError);
}

it("reports the six bugs of a draft in its first check, and accepts the corrected draft in its second", () => {
  expect(
    errorsOf(DRAFT)
      .map(({ code }) => code)
      .sort(),
  ).toEqual(BUGS.map(([code]) => code).sort());
  const correct = (text: string): string => BUGS.reduce((all, [, wrong, right]) => all.replace(wrong, right), text);
  const corrected = Object.fromEntries(Object.entries(DRAFT).map(([path, text]) => [path, correct(text)]));
  expect(errorsOf(corrected)).toEqual([]);
});

it("only names a handler that shares the cause of a refusal", () => {
  const errors = errorsOf({
    "protocol.ts": `import { Ask, Role } from "riven";
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Store {
        private readonly rows = new Map<string, number>();
        private serial = 0;
        @Ask() open(m: { id: string }): void { this.rows.set(m.id, ++this.serial); }
        @Ask() reopen(m: { id: string }): void { this.rows.set(m.id, ++this.serial); }
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.ts";
      export default plan(Store, { main: { into: 2 } });`,
  });
  expect(errors.map(helpOf)).toEqual([expect.stringContaining("`serial`")]);
});
