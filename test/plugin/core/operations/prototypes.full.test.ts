/** `Object.setPrototypeOf` changes an error, and the rules must see that change. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const TOP = `export class Failure extends Error { keyFor(id: string): string { return id; } }
  export class Missing extends Failure { override keyFor(_: string): string { return "missing"; } }
  export class Flagged extends Failure {
    constructor(isMissing: boolean) { super(); if (isMissing) Object.setPrototypeOf(this, Missing.prototype); }
  }`;
const ROOMS = `private calls = 0; private readonly rooms = new Map<string, number>();
  @Ask() put(m: { id: string }): void { this.rooms.set(m.id, 1); }
  @Ask() get(m: { id: string }): number { return this.rooms.get(m.id) ?? 0; }`;
const BY_ID = '{ main: { by: "id", into: 3 } }';
const CHANGE = "Object.setPrototypeOf(e, Missing.prototype);";

const keyed = (body: string): string => `${ROOMS} @Ask() async run(m: { id: string }): Promise<unknown> { ${body} }`;
const spanning = (body: string): string => `${ROOMS} @Ask() run(): unknown { ${body} }`;
const REFUSED = [expect.stringMatching(/^RVN3/) as string];

it.each([
  ["a resolved promise", "Promise.resolve(error)"],
  ["a new promise", "new Promise<Failure>((resolve) => resolve(error))"],
])("changes the original of an error that has passed through %s", (_, promise) => {
  const members = (change: string): string =>
    keyed(
      `const error = new Failure(); const e = await ${promise}; ${change} return this.rooms.get(error.keyFor(m.id));`,
    );
  expect(codesOf(members(""), BY_ID, TOP)).toEqual([]);
  expect(codesOf(members(CHANGE), BY_ID, TOP).slice(0, 1)).toEqual(REFUSED);
});

it.each(["new Failure()", "await Promise.resolve(new Failure())"])(
  "takes no counter for a metric if it decides the class of `%s`",
  (error) => {
    const body = `this.rooms.delete(m.id); const e = ${error}; if (this.calls++ > 0) ${CHANGE} return e instanceof Missing;`;
    expect(codesOf(keyed(body), BY_ID, TOP)).toEqual(["RVN301"]);
  },
);

it.each([
  `const e = new Failure(); if (this.rooms.size > 0) ${CHANGE} return e instanceof Missing;`,
  "return new Flagged(this.rooms.size > 0) instanceof Missing;",
  `for (const _ of this.rooms) { const e = Object.freeze(new Failure()); ${CHANGE} } return 0;`,
])("does not run on every partition: %s", (body) => {
  expect(codesOf(spanning(body), BY_ID, TOP).slice(0, 1)).toEqual(REFUSED);
});

it("runs an unconditional change on every partition", async () => {
  const body = `const e = new Failure(); ${CHANGE} this.rooms.clear(); return e instanceof Missing ? 1 : 0;`;
  await expectVerified(spanning(body), BY_ID, TOP);
});

it("does not move a change that the state decides", () => {
  const members = `private calls = 0; @On() run(_: { id: string }, from: Ref<Client>): void {
    const e = new Failure(); if (this.calls++ > 0) ${CHANGE} from.got({ text: String(e instanceof Missing) }); }`;
  expect(codesOf(members, '{ out: { moves: ["run -> Client.got"] } }', TOP)).not.toEqual([]);
});

it.each([
  [
    "a frozen instance",
    "class Fixed extends Failure { override keyFor = (id: string) => id; } const BASE = Object.freeze(new Fixed());",
    "Object.setPrototypeOf(e, BASE);",
  ],
  ["a prototype that a handler freezes", "", "Object.freeze(Failure.prototype);"],
  ["a prototype that the module freezes", "Object.freeze(Failure.prototype);", ""],
])("does not overlook that an assignment throws if it hides a property of %s", (_, top, change) => {
  const members = (first: string): string =>
    spanning(
      `const e = new Failure(); ${first} this.rooms.forEach(() => { e.keyFor = (id) => id; }); this.rooms.clear(); return 0;`,
    );
  expect(codesOf(members(""), BY_ID, TOP)).toEqual([]);
  expect(codesOf(members(change), BY_ID, `${TOP} ${top}`).slice(0, 1)).toEqual(REFUSED);
});
