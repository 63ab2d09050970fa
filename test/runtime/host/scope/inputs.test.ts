import { Inputs, machineInputs, type InputSource } from "../../../../runtime/host/scope/inputs.ts";

/** Each reading of these clocks is one millisecond later. */
function tickingSource(): InputSource {
  let time = 1000;
  return machineInputs({ now: () => ++time, elapsed: () => ++time });
}

function activationOf(source: InputSource, isService: boolean): Inputs {
  const inputs = new Inputs(source, isService);
  inputs.begin();
  return inputs;
}

it("gives a role one reading of each clock for an activation", () => {
  const inputs = activationOf(tickingSource(), false);
  expect([inputs.now(), inputs.elapsed(), inputs.now(), inputs.elapsed()]).toEqual([1001, 1002, 1001, 1002]);
});

it("lets the clocks of a service advance, except in a round", () => {
  const inputs = activationOf(tickingSource(), true);
  expect([inputs.now(), inputs.elapsed(), inputs.now(), inputs.elapsed()]).toEqual([1001, 1002, 1003, 1004]);
  inputs.begin();
  inputs.adopt(7);
  expect([inputs.now(), inputs.now()]).toEqual([7, 7]);
  inputs.begin();
  expect([inputs.now(), inputs.now()]).toEqual([1005, 1006]);
});

it("ends a service's wait for a simulated clock, which it draws only once", () => {
  const machine = tickingSource();
  const draw = jest.fn(machine.draw.bind(machine));
  const inputs = activationOf({ draw: draw as InputSource["draw"], discard: () => undefined }, true);
  const end = inputs.now() + 3_600_000;
  let rounds = 0;
  while (inputs.now() < end) rounds++;
  expect(rounds).toBeLessThan(1000);
  expect(draw).toHaveBeenCalledTimes(1);
});
