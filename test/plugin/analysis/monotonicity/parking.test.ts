import { componentOf, sensitivityOf } from "./support/component.ts";

test.each([
  ["an entry", "new Set<string>()", "this.gates.add(m.id)", "this.gates.has(m.id)", ["enter"]],
  ["a property that exists before it is set", "{ front: false }", "this.gates.front = true", "this.gates.front", []],
])("decides whether a message may wait for %s", (_, initial, write, test, parked) => {
  const component = componentOf(`private readonly gates = ${initial};
    @On() open(m: { id: string }) { ${write}; }
    @On() enter(m: { id: string }) { if (${test}) this.only.take({ id: m.id }); }`);
  const { parks, blockers } = sensitivityOf(component, ["enter"]);
  expect(Object.keys(parks)).toEqual(parked);
  expect(blockers.length === 0).toBe(parked.length > 0);
});
