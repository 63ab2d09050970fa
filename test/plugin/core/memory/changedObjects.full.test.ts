/** The description of an object follows changes through aliases, views and earlier iterations. */
import { bodyOf } from "../analysed.ts";

/** Counts the sends that the analysis finds behind `hit()`. The check for skipped state does not cover sends. */
function sendsOf(statements: string): number {
  const { effects, opaque } = bodyOf(`
    private readonly lists = new Map<string, unknown[]>();
    @On() h(m: { id: string }, _from: Ref<Other>): void {
      const { only } = this;
      const hit = (): void => only.take({ id: m.id });
      ${statements}
    }`);
  expect(opaque).toEqual([]);
  return effects.filter(({ kind }) => kind === "send").length;
}

it.each([
  "const l: unknown[] = [1]; for (const x of l) { if (x === null) hit(); this.lists.set(m.id, l); l.push(null); }",
  "const l: unknown[] = [1]; for (const x of l) { if (x === null) hit(); void (async () => l.push(null))(); }",
  `const l = [1, null]; const box: { l?: unknown[] } = {}; queueMicrotask(() => box);
   l.sort(() => ((box.l = l), -1)); if (box.l?.[0] === null) hit();`,
])("follows a list that the heap takes over while it is traversed: %s", (statements) => {
  expect(sendsOf(statements)).toBe(1);
});

it("finds the holes that follow a truncation in an earlier iteration", () => {
  const statements = `const l = [1]; for (const x of [0, 1]) { l[1] = 2; if (x === 0) l.length = 0; }
    for (const x of l) if (x === undefined) hit();`;
  expect(sendsOf(statements)).toBe(1);
});

it("sees a write to bytes at another index of a view", () => {
  const statements = `const all = new Uint8Array(4); const body = all.subarray(1);
    if (body[0] !== 0) return; all[1] = 7; if (body[0] !== 0) hit();`;
  expect(sendsOf(statements)).toBe(1);
});

it.each([
  "const job = { acked: false, tries: 0, ...m }; queueMicrotask(() => job.tries++);",
  "let job = { acked: false }; for (const _ of [1]) job = { acked: false, ...m };",
  "const job: { id: string; acked?: boolean } = { ...m }; queueMicrotask(() => (job.acked = false));",
])("keeps the undeclared properties of a message in its copy: %s", (statements) => {
  expect(sendsOf(`${statements} if (job.acked) hit();`)).toBe(1);
});
