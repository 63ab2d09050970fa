import { errorsOf, examineChange, RESULTS } from "./examineChange.ts";

it.each(RESULTS)("accepts `%s` while nothing changes a class", (result) => {
  expect(errorsOf(result, "")).toEqual([]);
});

// Otherwise the declarations alone would cause the refusals, and the generated change would prove nothing.
it.each(["Keys.of(id)", "new Keys().of(id)"])("accepts `%s` while unanalysed code only passes on the class", (key) => {
  const change = "Reflect.apply(() => { same(Keys); all(); }, null, []);";
  expect(errorsOf(`this.rooms.get(${key})`, change)).toEqual([]);
});

it("refuses 60 generated changes of classes and functions, and accepts some of their controls", () => {
  const results = Array.from({ length: 60 }, (_, seed) => ({ seed, ...examineChange(seed) }));
  expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
  expect(results.filter(({ kind }) => kind === "refused").length).toBeGreaterThan(5);
}, 120_000);

it("catches a compiler that overlooks the change", () => {
  expect(examineChange(0, () => "").kind).toBe("failed");
});
