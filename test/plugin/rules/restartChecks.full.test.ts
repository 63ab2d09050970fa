import { refuseLostTimers, warnOfUnreachableRecovery } from "../../../plugin/rules/restartChecks.ts";
import { readSource } from "../../support/readSource.ts";

const role = (name: string, members: string): string => `
  @Role()
  export class ${name} {
    @Durable() private readonly leases = new Set<string>();
    private readonly seen = new Set<string>();
    private readonly timers = timers<"expiry" | "grace">();
    private drop(id: string): void { this.leases.delete(id); }
    @After("grace") grace(id: string): void { this.seen.delete(id); this.timers.expiry.set(5, id); }
    @After("expiry") expire(id: string): void { this.drop(id); }
    ${members}
  }`;

it("refuses a timer that updates durable state unless a recovery handler sets it, directly or indirectly", () => {
  const resume = (statement: string): string =>
    `@OnRecover() resume(): void { for (const id of this.leases) ${statement}; }`;
  const { protocol } = readSource(
    [
      'import { After, Durable, OnRecover, OnStart, Role, timers } from "riven";',
      role("NoRecovery", '@OnStart() begin(): void { this.timers.expiry.set(5, "a"); }'),
      role("OnlyClears", resume("this.timers.expiry.clear(id)")),
      role("Sets", resume("this.timers.expiry.set(5, id)")),
      role("SetsThroughAnother", resume("this.timers.grace.set(5, id)")),
    ].join("\n"),
  );
  const warned = protocol.roles.map((one) =>
    refuseLostTimers({ ...protocol, roles: [one] }).map(({ message }) => message),
  );
  const warning: unknown = expect.stringMatching(/loses the timer `expiry`/);
  expect(warned).toEqual([[warning], [warning], [], []]);
});

it.each([
  ["writes durable state", "setTimeout(() => this.leases.delete(m.id), 5);", "", 1],
  ["writes it through a helper", "setTimeout(() => this.drop(m.id), 5);", "", 1],
  ["writes volatile state", "setTimeout(() => this.seen.delete(m.id), 5); this.drop(m.id);", "", 0],
  [
    "recovery starts again",
    "setTimeout(() => this.drop(m.id), 5);",
    "@OnRecover() resume(): void { for (const id of this.leases) setTimeout(() => this.drop(id), 5); }",
    0,
  ],
  [
    "recovery makes needless",
    "setTimeout(() => this.drop(m.id), 5);",
    "@OnRecover() end() { this.leases.clear(); }",
    0,
  ],
  [
    "recovery ignores, although it starts another",
    "setTimeout(() => this.drop(m.id), 5);",
    "@OnRecover() resume(): void { setTimeout(() => this.seen.clear(), 5); }",
    1,
  ],
])("decides whether to refuse a callback that %s", (_, body, members, count) => {
  const { protocol } = readSource(`import { Durable, On, OnRecover, Role } from "riven";
    @Role() export class Leases {
      @Durable() private readonly leases = new Set<string>();
      private readonly seen = new Set<string>();
      private drop(id: string): void { this.leases.delete(id); }
      @On() take(m: { id: string }): void { ${body} }
      ${members}
    }`);
  expect(refuseLostTimers(protocol)).toHaveLength(count);
});

it.each([
  ["only volatile state", "private term = 0;", ["`resume` never runs"]],
  ["a durable field", "@Durable() private term = 0;", []],
  ["a journal", "private readonly log = journal<number>();", []],
])("decides whether to warn of a recovery handler in a role with %s", (_, field, messages) => {
  const { protocol } = readSource(`import { Durable, journal, OnRecover, Role } from "riven";
    @Role() export class Leader { ${field} @OnRecover() resume(): void {} }`);
  expect(warnOfUnreachableRecovery(protocol).map(({ message }) => message)).toEqual(messages);
});
