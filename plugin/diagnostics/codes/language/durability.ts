import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** What survives a crash, and one-shot timers. */
export const durabilityCodes = {
  RVN140: {
    name: "timer-mismatch",
    severity: "error",
    group: "language",
    title: "A one-shot timer and its handler do not find each other.",
    explanation:
      "`timers<...>()` names the one-shot timers of a role, and each name has exactly one method marked with `@After`. A handler of a timer that " +
      "does not exist never runs; a timer without a handler fires for nothing.",
    help: "Give the timer and the argument of `@After` one name, and each timer one handler.",
    example: exampleOf({
      wrong: {
        members: ts`
          private readonly timers = timers<"timeout">();

          @On() begin(m: { id: string }): void {
            this.timers.timeout.set(500, m.id);
          }

          @After("timeuot") expired(id: string): void {}
        `,
      },
      right: {
        members: ts`
          private readonly timers = timers<"timeout">();

          @On() begin(m: { id: string }): void {
            this.timers.timeout.set(500, m.id);
          }

          @After("timeout") expired(id: string): void {}
        `,
      },
    }),
  },
  RVN141: {
    name: "timer-key",
    severity: "error",
    group: "language",
    title: "The handler of a one-shot timer does not take the key of the timer.",
    explanation:
      "A timer that fires hands over the key that it was armed with, a string, and nothing else. When it is armed without a key, there is none.",
    help: "Take one `string`, arm the timer with it everywhere, and look up everything else under it.",
    example: exampleOf({
      wrong: {
        members: ts`
          private readonly timers = timers<"timeout">();

          @On() begin(m: { id: string }): void {
            this.timers.timeout.set(500, m.id);
          }

          @After("timeout") expired(m: { id: string }): void {}
        `,
      },
      right: {
        members: ts`
          private readonly timers = timers<"timeout">();

          @On() begin(m: { id: string }): void {
            this.timers.timeout.set(500, m.id);
          }

          @After("timeout") expired(id: string): void {}
        `,
      },
    }),
  },
  RVN142: {
    name: "facility-escapes",
    severity: "warning",
    group: "language",
    title: "A journal or the timers are passed on instead of being used directly.",
    explanation:
      "The analysis sees what is appended, armed and disarmed by the calls on the field itself. Under another name, or behind a computed one, " +
      "it may not see which timer is meant, and then the class is not rewritten. A journal cannot be read: keep what handlers need in a " +
      "`@Durable()` field.",
    help: "Call the methods on the field: `this.log.append(record)`, `this.timers.timeout.set(500, key)`.",
    example: exampleOf({
      wrong: {
        members: ts`
          private readonly log = journal<string>();

          @On() note(m: { id: string }): void {
            const { log } = { log: this.log };
            log.append(m.id);
          }
        `,
      },
      right: {
        members: ts`
          private readonly log = journal<string>();

          @On() note(m: { id: string }): void {
            this.log.append(m.id);
          }
        `,
      },
    }),
  },
  RVN143: {
    name: "durable-misused",
    severity: "error",
    group: "language",
    title: "@Durable is on a field that holds no state.",
    explanation:
      "`@Durable()` lets the value of a field survive a crash. Memberships come from the topology, a journal is durable by itself, and pending " +
      "timers do not survive: a node that comes back arms them again.",
    help: "Take the decorator away; arm timers again in a method marked with `@OnRecover()`.",
    example: exampleOf({
      wrong: { members: "@Durable() private readonly clients = peers(() => Client);" },
      right: {
        members: ts`
          @Durable() private readonly names = new Set<string>();

          @On() add(m: { id: string }): void {
            this.names.add(m.id);
          }
        `,
      },
    }),
  },
  RVN165: {
    name: "timer-lost-on-restart",
    severity: "warning",
    group: "language",
    title: "A one-shot timer changes durable state, and is not set again after a restart.",
    explanation:
      "A restart keeps durable state and loses pending timers. An entry that a timer was to remove, or a lease that it was to end, " +
      "then stays forever.",
    help: "Set the timer again in a method marked with `@OnRecover()`, for each stored entry that needs it.",
    example: exampleOf({
      wrong: {
        members: ts`
          @Durable() private readonly sessions = new Set<string>();
          private readonly timers = timers<"expiry">();

          @On() open(m: { id: string }): void {
            this.sessions.add(m.id);
            this.timers.expiry.set(60_000, m.id);
          }

          @After("expiry") expire(id: string): void {
            this.sessions.delete(id);
          }
        `,
      },
      right: {
        members: ts`
          @Durable() private readonly sessions = new Set<string>();
          private readonly timers = timers<"expiry">();

          @On() open(m: { id: string }): void {
            this.sessions.add(m.id);
            this.timers.expiry.set(60_000, m.id);
          }

          @After("expiry") expire(id: string): void {
            this.sessions.delete(id);
          }

          @OnRecover() resume(): void {
            for (const id of this.sessions) this.timers.expiry.set(60_000, id);
          }
        `,
      },
    }),
  },
} as const satisfies { readonly [code: `RVN1${number}`]: DiagnosticEntry };
