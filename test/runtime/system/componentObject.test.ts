import { constructComponent } from "../../../runtime/system/componentObject.ts";
import { findArgumentProblem } from "../../../runtime/schema/inputRules.ts";

class Holder {
  readonly values: readonly unknown[];

  constructor(...values: readonly unknown[]) {
    this.values = values;
  }
}

function construct(...configuration: readonly unknown[]): readonly unknown[] {
  return (constructComponent({ componentClass: Holder }, configuration) as Holder).values;
}

/** Lists the object at the end of every path. */
function objectsIn(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  const children = value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value);
  return [value, ...children.flatMap(objectsIn)];
}

it("shares no mutable object between two paths, arguments or instances", () => {
  const shared = { list: [1], bytes: new Uint8Array(1), words: new Int32Array(1) };
  const withBehaviour = {
    shared,
    hash: String,
    get computed(): object {
      return shared;
    },
  };
  const values = [shared, [shared, shared], new Map([["a", shared]]), new Set([shared]), withBehaviour];
  const copies = [construct(...values), construct(...values)];
  expect(copies).toEqual([values, values]);
  const objects = [...new Set(objectsIn(values)), ...objectsIn(copies)];
  expect(new Set(objects).size).toBe(objects.length);
});

it("passes a class instance by reference, and keeps a frozen record frozen", () => {
  const collaborator = new Holder();
  const [passed, frozen] = construct(collaborator, Object.freeze({ a: 1 }));
  expect([passed === collaborator, Object.isFrozen(frozen)]).toEqual([true, true]);
});

it("refuses an argument that contains itself", () => {
  const cycle: unknown[] = [];
  cycle.push({ cycle });
  expect(() => construct(cycle)).toThrow("Holder cannot be constructed: an argument contains itself.");
});

it("validates the arguments of a rest parameter", () => {
  const parameters = [{ name: "limit", schema: { kind: "number" } }] as const;
  const rest = { name: "names", schema: { kind: "array", element: { kind: "string" } } } as const;
  const schema = { roles: { R: { external: false, parameters, rest, durable: {}, handlers: {} } }, definitions: {} };
  expect(findArgumentProblem(schema, "R", [1, "a"])).toBeUndefined();
  expect(findArgumentProblem(schema, "R", [1, "a", 2])).toBe("names[1] is 2, but must be a string");
});
