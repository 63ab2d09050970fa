import type { RoleClass } from "../../../decorators/binding.ts";
import { requireLoader } from "../../../runtime/continuations/requireLoader.ts";

// The class is compiled here, because the test's own loader would bind it.
// oxlint-disable-next-line typescript/no-implied-eval
const classOf = (members: string): RoleClass => (new Function(`return class { ${members} }`) as () => RoleClass)();

it("rejects an async method that no loader has bound", () => {
  expect(() => requireLoader("Server", classOf("async go() {}"), false)).toThrow("without Riven's loader");
});

it("accepts a variable that is named async", () => {
  expect(requireLoader("Server", classOf("go(m) { const async = m.n; return async in m; }"), false)).toBe(false);
});
