import { findStateDependentPath } from "../../../../plugin/analysis/dependencies/declaredDependencies.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** Whether what this class body sends can lead to its message `ask`, depending on the state that these handlers touch. */
function circular(body: string, handlers: readonly string[]): boolean {
  const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client { abstract told(m: { value: string }): void; }
@Role() export class Silent { @On() hear(m: { value: string }): void {} }
@Role() export class Node {
  private readonly known = new Set<string>();
  private readonly told = new Set<string>();
  private readonly clients = peers(() => Client);
  private readonly silent = peer(() => Silent);
  private readonly timers = timers<"late">();
  @On() ask(m: { value: string }, from: Ref<Client>): void { this.known.add(m.value); }
  ${body}
}`);
  const role = roleOf(protocol, "Node");
  return findStateDependentPath({ protocol, role, original: role, handlers }, "ask") !== undefined;
}

const TELL = "for (const client of this.clients) client.told(m);";

describe("findStateDependentPath", () => {
  it.each([
    ["its guard", `@On() tell(m: { value: string }): void { if (this.known.has(m.value)) ${TELL} }`],
    [
      "its destination",
      "@On() tell(m: { value: string }): void { for (const id of this.known) this.clients.at(id).told(m); }",
    ],
    ["its payload", "@On() tell(_: {}, from: Ref<Client>): void { from.told({ value: String(this.known.size) }); }"],
    [
      "an exception",
      `@On() tell(m: { value: string }): void { ${TELL} if (this.known.has(m.value)) throw new Error("known"); }`,
    ],
    [
      "an exception, in a handler with other state too",
      `@On() tell(m: { value: string }): void { ${TELL} this.told.add(m.value); if (this.known.has(m.value)) throw new Error("known"); }`,
    ],
    [
      "what was written under it",
      `@On() keep(m: { value: string }): void { if (this.known.has(m.value)) this.told.add(m.value); }
       @On() tell(m: { value: string }): void { if (this.told.has(m.value)) ${TELL} }`,
    ],
    [
      "a timer that was armed under it",
      `@On() keep(m: { value: string }): void { if (this.known.has(m.value)) this.timers.late.set(10); }
       @After("late") tell(): void { const m = { value: "late" }; ${TELL} }`,
    ],
  ])("sees that what is sent depends on the state by %s", (_, body) => {
    expect(circular(body, ["ask"])).toBe(true);
  });

  it.each([
    ["is the same whatever the state", `@On() tell(m: { value: string }): void { ${TELL} }`],
    [
      "depends on other state",
      `@On() tell(m: { value: string }): void { if (!this.told.has(m.value)) ${TELL} this.told.add(m.value); }`,
    ],
    [
      "may be undone by other state",
      `@On() tell(m: { value: string }): void { ${TELL} if (this.told.has(m.value)) throw new Error("told"); this.told.add(m.value); }`,
    ],
    [
      "is sent by a timer that other state has armed",
      `@On() keep(m: { value: string }): void { if (!this.told.has(m.value)) this.timers.late.set(10); this.told.add(m.value); }
       @After("late") tell(): void { const m = { value: "late" }; ${TELL} }`,
    ],
    ["leads nowhere", "@On() tell(m: { value: string }): void { if (this.known.has(m.value)) this.silent.hear(m); }"],
  ])("does not mind what %s", (_, body) => {
    expect(circular(body, ["ask"])).toBe(false);
  });

  it("counts what a timer of the component sends, which is pending or not", () => {
    const body = `@On() keep(m: { value: string }): void { this.timers.late.set(10); }
       @After("late") tell(): void { const m = { value: "late" }; ${TELL} }`;
    expect(circular(body, ["ask"])).toBe(false);
    expect(circular(body, ["ask", "keep", "tell"])).toBe(true);
  });
});
