import { applySource } from "../../../../support/protocolInMemory.ts";

const leader = (body: string): string => `
@Role() export class Member { private n = 0; @On() vote(m: { id: string; n: number }): void { this.n += m.n; } }
@Role() export class Leader {
  private n = 0;
  private readonly members = peers(() => Member);
  ${body}
}`;

const inHelper = (value: string): string => `
@On() go(m: { id: string }): void { this.n += 1; this.fan(m.id); }
@On() again(m: { id: string }): void { this.fan(m.id); }
private fan(id: string): void { for (const p of this.members) p.vote({ id, n: ${value} }); }`;

it.each([
  [
    "an exception in a shared helper",
    inHelper("Number(BigInt(id))"),
    "RVN209",
    "`again` runs the same",
    "its own copy",
  ],
  ["a state read in a shared helper", inHelper("this.n"), "RVN209", "`again` runs the same", "its own copy"],
  [
    "a value that is not serializable",
    `@On() go(m: { id: string }): void {
      const pattern = /a/;
      this.n += pattern.source.length;
      this.members.at(m.id).vote({ id: m.id, n: pattern.test(m.id) ? 1 : 0 });
    }`,
    "RVN205",
    "`pattern` is not serializable",
    "use plain data",
  ],
])("explains %s", (_what, body, code, message, help) => {
  const { diagnostics } = applySource(leader(body), `plan(Leader, { out: { moves: ["go -> Member.vote"] } })`);
  expect(diagnostics).toMatchObject([{ code }]);
  expect(diagnostics[0]?.help).toContain(help);
  expect(diagnostics[0]?.message).toContain(message);
});

it("offers a fix that works if variants share a statement that a moved field needs", () => {
  const apply = (body: string) =>
    applySource(
      leader(`private readonly seen = new Set<string>();
        @On() go(m: { type: "a"; id: string } | { type: "b"; id: string } | { type: "c" }): void {
          if (m.type === "c") return;
          ${body}
        }`),
      `plan(Leader, { out: { moves: ["seen"] }, idle: { moves: ["go:c"] } })`,
    ).diagnostics;
  const [refusal] = apply(`if (m.type === "a") this.n += 1; else this.n += 2; this.seen.add(m.id);`);
  expect(refusal).toMatchObject({ code: "RVN209", help: expect.stringContaining("keep `seen` out of") as string });
  expect(
    apply(`if (m.type === "a") { this.n += 1; this.seen.add(m.id); } else { this.n += 2; this.seen.add(m.id); }`),
  ).toEqual([]);
});
