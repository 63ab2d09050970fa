import { Invariant, type Snapshot } from "../../decorators/index.ts";
import { describeInvariants } from "../../decorators/invariant.ts";

const nothing: Snapshot = { all: () => [], history: [] };

// The classes below contain only invariants.
/* oxlint-disable typescript/no-extraneous-class */

test("lists inherited invariants, and replaces overridden ones", () => {
  class Base {
    @Invariant() static first(): boolean {
      return this.limit() === 1;
    }
    @Invariant() static second(nodes: Snapshot): boolean {
      return nodes.history.length > 0;
    }
    static notMarked(): boolean {
      return false;
    }
    static limit(): number {
      return 0;
    }
  }
  class Derived extends Base {
    static override limit(): number {
      return 1;
    }
    @Invariant() static override second(nodes: Snapshot): boolean {
      return nodes.history.length === 0;
    }
  }
  const results = describeInvariants(Derived).map(({ name, holds }) => [name, holds(nothing)]);
  expect(results).toEqual([
    ["Derived.first", true],
    ["Derived.second", true],
  ]);
});

test("drops an invariant whose override is unmarked", () => {
  class Base {
    @Invariant() static only(): boolean {
      return false;
    }
  }
  class Derived extends Base {
    static override only(): boolean {
      return true;
    }
  }
  expect(describeInvariants(Derived)).toEqual([]);
});

test("rejects an instance method in both decorator modes", () => {
  const mark = Invariant();
  const method = (): boolean => true;
  const context = { kind: "method", static: false } as ClassMethodDecoratorContext;
  const descriptor = { value: method };
  class Some {}
  expect(() => {
    mark(method, context);
  }).toThrow(/belongs on a static method/);
  expect(() => {
    mark(Some.prototype, "some", descriptor);
  }).toThrow(/belongs on a static method/);
  expect(() => {
    mark(Some, "some", descriptor);
  }).not.toThrow();
});
