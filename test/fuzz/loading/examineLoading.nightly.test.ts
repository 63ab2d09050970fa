import { examineLoading } from "./examineLoading.ts";

it("finds no fault in the initialisation of 30 generated programs, and both accepts and refuses some", () => {
  const results = Array.from({ length: 30 }, (_, seed) => examineLoading(seed));
  expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
  expect(results.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["refused", "live"]));
}, 120_000);

it("lets the runtime refuse a process in which an exported function has changed the elements of a constant", () => {
  expect(examineLoading(968_310).kind).toBe("equal");
});

it("refuses nested loops over a table that a draw has shaped, whose analysis would exhaust the memory", () => {
  expect(examineLoading(38_498).kind).toBe("not emitted");
}, 120_000);

it("refuses a module in which the end of a single loop would search terms without end", () => {
  expect(examineLoading(500_376).kind).toBe("not emitted");
}, 120_000);

it("refuses a module whose values nest more deeply than the stack of the compiler allows", () => {
  expect(examineLoading(481_700).kind).toBe("not emitted");
}, 120_000);

it("lets the runtime refuse a process whose constructor calls a setter of a constant", () => {
  expect(examineLoading(868_845).kind).toMatch(/^(equal|live)$/);
});
