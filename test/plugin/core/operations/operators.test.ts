/** Tests for members, and loose equality. */
import { codesOf, COUNT, returning, expectTwins, type Service, type Twins } from "../../../support/keyedService.ts";

const tested = (key: string): Service => ({
  top: "class Card { charge(): void {} } class Cash { n = 0; }",
  body: `const paid = m.n > 1 ? new Card() : new Cash(); ${COUNT} if ("charge" in paid) this.counts.delete(${key}); return 0;`,
});

it.each<Twins>([
  [
    "a test for a member of a timer",
    {
      body: `const t = setTimeout(() => {}, 1); if (typeof t === "object" && "unref" in t) t.unref(); ${COUNT} return 0;`,
    },
    returning('"size" in this.counts'),
    "RVN302",
  ],
  [
    "a test for a property of any data",
    returning('((x: unknown) => typeof x === "object" && x !== null && m.k in x)(structuredClone(JSON.parse(m.k)))'),
    returning("m.k in ((): void => {})"),
    "RVN315",
  ],
  [
    "a test for a member of the library",
    { body: `if ("captureStackTrace" in Error) ${COUNT} return 0;` },
    { body: `if (m.k in Error) ${COUNT} return 0;` },
    "RVN315",
  ],
  ["a test for a method", tested("m.k"), tested('"all"'), "RVN3"],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  ['"b"', true],
  ['"1"', false],
  ["1", false],
])('decides whether "1" == %s never holds', (other, isNever) => {
  const body = `const one: unknown = "1"; return one == ${other} ? ++this.total : 0;`;
  expect(codesOf({ fields: "private total = 0;", body }).includes("RVN301")).toBe(!isNever);
});
