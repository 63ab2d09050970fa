import { GrowSet, sink } from "riven";
import { canonicalText } from "../../../../tools/simulator/modelcheck/canonicalText.ts";

describe("canonicalText", () => {
  it("distinguishes values that a handler can distinguish", () => {
    const shared = { a: 1 };
    const advanced = /a/g;
    advanced.lastIndex = 1;
    const lattice = new GrowSet<number>();
    lattice.add(1);
    const states: readonly unknown[] = [
      undefined,
      null,
      0,
      -0,
      1,
      1n,
      "1",
      true,
      NaN,
      [],
      [undefined],
      new Array(1),
      {},
      { a: undefined },
      { a: 1, b: 2 },
      { b: 2, a: 1 },
      new Map([["a", 1]]),
      new Map([[1, "a"]]),
      new Set(["a", "b"]),
      new Set(["b", "a"]),
      new Set([1]),
      lattice,
      Uint8Array.of(1, 2),
      [1, 2],
      [shared, shared],
      [{ a: 1 }, { a: 1 }],
      /a/,
      /a/g,
      advanced,
    ];
    expect(new Set(states.map(canonicalText)).size).toBe(states.length);
  });

  it("equates indistinguishable values", () => {
    const [one, other] = [{ list: [1, 2] }, { list: [1, 2] }];
    expect(canonicalText(new Map([["x", one]]))).toBe(canonicalText(new Map([["x", other]])));
    expect(canonicalText([sink(one)])).toBe(canonicalText([sink(console)]));
  });

  it("rejects values that are not plain data", () => {
    expect(() => canonicalText({ call: () => 1 })).toThrow("A function is not plain data.");
    expect(() => canonicalText([new URL("a:b")])).toThrow("An instance of URL is not plain data.");
    expect(() => canonicalText(Symbol("s"))).toThrow("A symbol is not plain data.");
  });
});
