/** The analysis omits the promise of an `async` function whose result is awaited or returned at once, but the runtime still resolves it. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';
const STORE = `private seen = new Map<string, number>();
  @Ask() has(m: { id: string }) { return this.seen.has(m.id); }
  @On() add(m: { id: string }) { this.seen.set(m.id, 0); }`;
const THENABLE = '({ then: () => this.seen.set("other", 1) }) as never';
const LAZY = `private async lazy(): Promise<void> { return ${THENABLE}; }`;
const PASSING = `private async inner(value: object) { return value; }
  private async outer(value: object) { return this.inner(value); }`;

it.each([
  `@On() async run(): Promise<void> { return ${THENABLE}; }`,
  `@On() run() { return this.lazy(); } ${LAZY}`,
  `@On() run(): Promise<void> { return Promise.resolve().then(() => ${THENABLE}); }`,
  `@Every(10) run() { return this.lazy(); } ${LAZY}`,
  `constructor() { setInterval(() => this.lazy(), 10); } ${LAZY}`,
])("refuses a thenable that nothing awaits: %s", (members) =>
  expect(codesOf(STORE + members, BY_ID)).toContain("RVN315"),
);

it("refuses a getter for `then`, which each promise of a chain runs", () => {
  const top = `class Shifting {
    key = "";
    constructor(private next: string, private last: string) {}
    get then() { this.key = this.next; this.next = this.last; return undefined; }
  }`;
  const members = `${PASSING} @Ask() async run(m: { id: string; other: string }) {
    const value = new Shifting(m.id, m.other);
    await this.outer(value);
    this.seen.set(value.key, 1);
  }`;
  expect(codesOf(STORE + members, BY_ID, top)).toContain("RVN315");
});

it("accepts a record that passes through the same chain", () =>
  expectVerified(
    `${STORE} ${PASSING} @Ask() async run(m: { id: string }) { await this.outer({ id: m.id }); this.seen.set(m.id, 1); }`,
    BY_ID,
  ));
