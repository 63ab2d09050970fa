/** A value that a restart would silently change is a fault, wherever the compiler has missed it. */
import { GrowSet } from "../../../../../decorators/index.ts";
import { Stage } from "../../async/stage.ts";

it.each<[string, () => unknown, RegExp]>([
  ["a match", () => /b/.exec("abc"), /an array with the property index/],
  ["a sparse array with a name", () => Object.assign([], { 3: "d", total: 1 }), /an array with the property total/],
  ["a Map with a property", () => Object.assign(new Map(), { total: 1 }), /a Map with the property total/],
  ["a Set with a property", () => Object.assign(new Set(), { total: 1 }), /a Set with the property total/],
  ["a Date with a property", () => Object.assign(new Date(0), { zone: "UTC" }), /a Date with the property zone/],
  ["a lattice in a record", () => new GrowSet(), /a GrowSet outside its own field/],
  ["a lattice in a Map", () => new Map([["votes", new GrowSet()]]), /a GrowSet outside its own field/],
])("undoes a handler that stores %s, even if a timer holds the entry", (_, create, reason) => {
  const stage = new Stage();
  stage.act(({ stored }) => {
    const entry = { n: 0, extra: create() };
    stored.set("a", entry);
    setTimeout(() => entry.n++);
  });
  expect(stage.failures.map(({ error }) => String(error))).toEqual([expect.stringMatching(reason)]);
  expect(stage.restart().read(({ stored }) => stored.size)).toBe(0);
});

it("stops when a timer gives a name to a stored array that it holds", () => {
  const stage = new Stage();
  stage.act(({ stored }) => {
    const list = [1];
    stored.set("a", { n: 0, list });
    setTimeout(() => Object.assign(list, { total: 1 }));
  });
  stage.ring();
  expect(stage.stops.map(String)).toEqual([expect.stringMatching(/an array with the property total/)]);
});
