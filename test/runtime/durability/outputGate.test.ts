import { OutputGate } from "../../../runtime/durability/outputGate.ts";

/** What waits for one record, on behalf of activations that were begun in this order. */
function waiting(...about: readonly string[]): unknown {
  const gate = new OutputGate(() => undefined);
  const order = ["first", "second"];
  for (const one of about) gate.whenDurable(1, order.indexOf(one), () => undefined, "an acknowledgement");
  return gate.describe((activation) => gate.activations.filter((other) => other < activation).length);
}

it("tells states apart in which the same waits for other activations", () => {
  expect(waiting("first", "second")).toEqual(waiting("first", "second"));
  expect(waiting("second", "first")).not.toEqual(waiting("first", "second"));
});
