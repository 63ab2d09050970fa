import { findMethod } from "../../../tools/viz/findMethod.ts";

const text = `import { On, Role } from "riven";

@Role()
export class Other {
  @On() vote(m: { id: string }): void {}
}

@Role()
export abstract class Leader<T> extends Base {
  private readonly votes = new Map<string, string>(); // vote(

  @On()
  vote(m: { id: string }): void {
    if (m.id === "}") {
      this.votes.set(m.id, \`}\`);
    }
  }

  @On() protected async decided<X>(
    m: { id: string },
  ): Promise<void> {
    this.vote(m);
  }

  @Every("1s") tick(): void { this.votes.clear(); }
}
`;

test.each([
  ["Other", "vote", { line: 5, endLine: 5 }],
  ["Leader", "vote", { line: 13, endLine: 17 }],
  ["Leader", "decided", { line: 19, endLine: 23 }],
  ["Leader", "tick", { line: 25, endLine: 25 }],
])("%s.%s", (owner, method, place) => {
  expect(findMethod(text, owner, method)).toEqual(place);
});

test("returns undefined for a missing class or method", () => {
  expect(findMethod(text, "Lead", "vote")).toBeUndefined();
  expect(findMethod(text, "Other", "decided")).toBeUndefined();
  expect(findMethod(text, "Leader", "set")).toBeUndefined();
});

it("finds a class whose decorator is on the same line", () => {
  expect(findMethod("@Role() export class A {\n  @On() put(): void {}\n}", "A", "put")).toEqual({
    line: 2,
    endLine: 2,
  });
});
