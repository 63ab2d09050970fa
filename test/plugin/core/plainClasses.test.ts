/** The compiler admits the constructs that the runtime tracks, and rewrites no role whose state it cannot follow. */
import { checkFixture } from "../../support/fixtures.ts";

const CLASSES = `
  export class Count { #n: number = 0; next(): number { return ++this.#n; } }
  export class Table<V> extends Map<string, V> { hits = 0; find(key: string) { this.hits++; return super.get(key); } }`;
const PLAN = `import { plan } from "riven"; import { Server } from "./protocol.ts";
  export default plan(Server, { main: { by: "id", into: 2 } });`;

function check(members: string, body: string, plan?: string): ReturnType<typeof checkFixture> {
  const protocol = `import { Ask, Durable, On, Role } from "riven"; ${CLASSES}
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Server {
      private readonly seen = new Set<string>(); ${members}
      @Ask() go(m: { id: string }): unknown { this.seen.add(m.id); ${body} }
    }`;
  return checkFixture({ files: { "protocol.ts": protocol, ...(plan !== undefined && { "riven.plan.ts": plan }) } });
}

const codesOf = (...args: Parameters<typeof check>): string[] => check(...args).errors.map(({ code }) => code);

it.each([
  ["static readonly #limit = 3;", "return Server.#limit;"],
  ["constructor(private readonly count: Count) {}", "return this.count.next();"],
  ["@Durable() private vote?: string = 'a';", "const old = this.vote; delete this.vote; return old;"],
])("admits `%s`, and does not partition it", (members, body) => {
  expect(codesOf(members, body)).toEqual([]);
  expect(codesOf(members, body, PLAN)).toContain("RVN315");
});

it.each([
  ["private readonly count = new Count();", "return this.count.next();"],
  ["private readonly counts = new Map<string, Count>();", "return this.counts.get(m.id)?.next();"],
  ["private readonly table = new Table<number>();", "return this.table.find(m.id);"],
  ["private readonly at = new Date(0);", "return this.at.setTime(this.at.getTime() + 1);"],
])("admits `%s` only as volatile state, and does not partition it", (members, body) => {
  expect(codesOf(members, body)).toEqual([]);
  expect(codesOf(`@Durable() ${members}`, body)).toEqual(["RVN195"]);
  expect(codesOf(`@Durable() ${members}`, body, PLAN)).toContain("RVN315");
});

it.each([
  ["@Durable() #n = 0;", "", "RVN109"],
  ["@On() #put(): void {}", "", "RVN112"],
  ["static #n = 0;", "Server.#n++;", "RVN106"],
  ["constructor(private readonly table: Table<number>) {}", "", "RVN122"],
  [
    "@Durable() private at = new Date(0); private later = (): number => 0;",
    "this.later(); const { at } = this; this.later = () => at.setTime(1);",
    "RVN188",
  ],
  [
    "@Durable() private at = new Table<number>(); private later = (): unknown => 0;",
    "this.later(); const at = (this.at = new Table()); this.later = () => at.set('a', 1);",
    "RVN188",
  ],
])("refuses `%s`", (members, body, code) => {
  expect(codesOf(members, `${body} return 0;`)).toContain(code);
});
