import { codesOf } from "../../../../support/serverFixture.ts";

describe("a class that has escaped, so that the analysis no longer runs its constructor", () => {
  const BY_KEY = '{ main: { by: "key", into: 2 } }';
  const members = `private n = 0;
    @On() go(m: { key: string }, from: Ref<Client>): void { from.got({ text: String(new Ticket(() => ++this.n).id) }); }`;
  const ticket = (first: string): string =>
    `class Ticket { id: number; constructor(next: () => number) { ${first} this.id = next(); } }`;

  it("is opaque if that constructor is the cause", () =>
    expect(codesOf(members, BY_KEY, ticket('Reflect.has(Ticket, "id");'))).toEqual(["RVN315"]));

  it("is opaque if another role is the cause", () => {
    const other = "@Role() export class Other { @On() go(m: { key: string }): void { Reflect.has(Ticket, m.key); } }";
    expect(codesOf(members, BY_KEY, `${ticket("")} ${other}`)).toEqual(["RVN315"]);
  });

  it("is opaque if it is a function with a prototype", () => {
    const top = `function Old(this: { id: number }, next: () => number) { this.id = next(); }
      Old.prototype = { valid() { return true; } };
      const Ticket = Old as unknown as new (next: () => number) => { id: number };`;
    expect(codesOf(members, BY_KEY, top)).toEqual(["RVN315"]);
  });
});
