import { findStateDependentPath } from "../../../../plugin/analysis/dependencies/declaredDependencies.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** Tests whether a send that depends on the state of these handlers can lead to the message `ask`. */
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
  return findStateDependentPath({ protocol, role, original: role, handlers }, ["ask"]) !== undefined;
}

const SEND = "for (const client of this.clients) client.told(m);";

describe("findStateDependentPath", () => {
  it.each([
    ["its guard", `@On() tell(m: { value: string }): void { if (this.known.has(m.value)) ${SEND} }`],
    [
      "its destination",
      "@On() tell(m: { value: string }): void { for (const id of this.known) this.clients.at(id).told(m); }",
    ],
    ["its payload", "@On() tell(_: {}, from: Ref<Client>): void { from.told({ value: String(this.known.size) }); }"],
    [
      "an exception",
      `@On() tell(m: { value: string }): void { ${SEND} if (this.known.has(m.value)) throw new Error("known"); }`,
    ],
    [
      "an exception, in a handler with other state too",
      `@On() tell(m: { value: string }): void { ${SEND} this.told.add(m.value); if (this.known.has(m.value)) throw new Error("known"); }`,
    ],
    [
      "a field that was written depending on it",
      `@On() keep(m: { value: string }): void { if (this.known.has(m.value)) this.told.add(m.value); }
       @On() tell(m: { value: string }): void { if (this.told.has(m.value)) ${SEND} }`,
    ],
    [
      "a timer that was armed depending on it",
      `@On() keep(m: { value: string }): void { if (this.known.has(m.value)) this.timers.late.set(10); }
       @After("late") tell(): void { const m = { value: "late" }; ${SEND} }`,
    ],
  ])("detects a send that depends on state through %s", (_, body) => {
    expect(circular(body, ["ask"])).toBe(true);
  });

  it.each([
    ["is independent of state", `@On() tell(m: { value: string }): void { ${SEND} }`],
    [
      "depends on other state",
      `@On() tell(m: { value: string }): void { if (!this.told.has(m.value)) ${SEND} this.told.add(m.value); }`,
    ],
    [
      "other state may make it throw",
      `@On() tell(m: { value: string }): void { ${SEND} if (this.told.has(m.value)) throw new Error("told"); this.told.add(m.value); }`,
    ],
    [
      "is sent by a timer that other state has armed",
      `@On() keep(m: { value: string }): void { if (!this.told.has(m.value)) this.timers.late.set(10); this.told.add(m.value); }
       @After("late") tell(): void { const m = { value: "late" }; ${SEND} }`,
    ],
    [
      "cannot lead to the message",
      "@On() tell(m: { value: string }): void { if (this.known.has(m.value)) this.silent.hear(m); }",
    ],
  ])("ignores what %s", (_, body) => {
    expect(circular(body, ["ask"])).toBe(false);
  });

  it("treats the sends of a one-shot timer as dependent on state", () => {
    const body = `@On() keep(m: { value: string }): void { this.timers.late.set(10); }
       @After("late") tell(): void { const m = { value: "late" }; ${SEND} }`;
    expect(circular(body, ["ask"])).toBe(false);
    expect(circular(body, ["ask", "keep", "tell"])).toBe(true);
  });
});
