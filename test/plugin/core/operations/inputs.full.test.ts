import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { exactly } from "../../../../plugin/model/exact.ts";
import { analysed, bodyOf, protocolOf } from "../analysed.ts";

const IMPORTS = `
import crypto, { randomBytes, randomUUID } from "node:crypto";
import * as all from "crypto";
import { performance as clock } from "node:perf_hooks";
export function roll(): number { return Math.random(); }
export const trusted = pure(() => Date.now());`;

const handler = (code: string): string => `@On() h(m: { id: string; n: number; all: string[] }): void { ${code} }`;

describe("the inputs of an activation", () => {
  it.each([
    ["Date.now()", "clock", 0],
    ["clock.now()", "clock", 0],
    ["new Date().toISOString()", "clock", 0],
    ["trusted()", "clock", 0],
    ["roll()", "random", 52],
    ["randomUUID()", "random", 122],
    ["crypto.randomUUID()", "random", 122],
    ["all.randomUUID()", "random", 122],
    ['randomBytes(16).toString("hex")', "random", 128],
  ])("include %s, which leaves the handler exact and cannot throw", (expression, source, bits) => {
    const body = bodyOf(handler(`this.only.take({ id: m.id, value: ${expression} });`), IMPORTS);
    expect(body).toMatchObject({ inputs: [{ source, bits }], opaque: [], inexact: [], throws: [] });
  });

  it("count no bits for a length that is not constant", () => {
    const body = bodyOf(handler('this.only.take({ id: randomBytes(m.n).toString("hex") });'), IMPORTS);
    expect(body).toMatchObject({ inputs: [{ bits: 0 }], throws: [expect.anything()] });
  });

  it("do not include a date that is built from a number, which may be invalid", () => {
    expect(analysed(handler("this.only.take({ id: new Date(m.n).toISOString() });"))).toEqual([
      "send Other.take to only { id: .toISOString()(new Date(m.n)) }",
      "may throw: `toISOString` throws for some arguments",
    ]);
  });
});

describe("a slice", () => {
  /** Returns the names that moving the handler's sends hoists, or else the blockers. */
  function slice(code: string): readonly string[] {
    const protocol = protocolOf(handler(code), IMPORTS);
    const role = protocol.roles.find(({ name }) => name === "Node");
    const exact = role?.handlers[0] && exactly(role.handlers[0]);
    if (role === undefined || exact === undefined || "why" in exact) throw new Error("The handler is not exact.");
    const { slices, refused } = inferSlices(protocol, role, exact, [0]);
    return [
      ...slices.flatMap(({ region, hoisted }) => hoisted.map(({ name }) => `${name} before the ${region.kind}`)),
      ...refused.map(({ blocker }) => blocker.kind),
    ];
  }

  it.each([
    ["this.only.take({ id: randomUUID(), n: Date.now() });", ["id before the statement", "n before the statement"]],
    ["for (const one of this.others) one.take({ id: m.id, n: Date.now() });", ["n before the loop"]],
    ["for (const one of this.others) one.take({ id: m.id, n: Math.random() });", ["n before the statement"]],
    ["m.all.forEach((id) => this.only.take({ id, n: Math.random() }));", ["conditional"]],
    ["this.only.take({ id: m.id, n: roll() });", ["n before the statement"]],
  ])("takes the inputs of `%s` upstream, and each draw as often as the original", (code, expected) => {
    expect(slice(code)).toEqual(expected);
  });
});
