import { OutputGate } from "../../../../runtime/durable/durability/outputGate.ts";

/** Describes a gate in which these activations wait for one record. */
function waiting(...about: readonly string[]): unknown {
  const gate = new OutputGate(() => undefined);
  const order = ["first", "second"];
  for (const one of about) gate.whenDurable(1, order.indexOf(one), () => undefined, "an acknowledgement");
  return gate.describe((activation) => gate.activations.filter((other) => other < activation).length);
}

it("distinguishes states in which the same calls wait on behalf of different activations", () => {
  expect(waiting("first", "second")).toEqual(waiting("first", "second"));
  expect(waiting("second", "first")).not.toEqual(waiting("first", "second"));
});
