import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** What a role may not touch: time, chance, the world outside, and code that nobody can see. */
export const outsideCodes = {
  RVN100: {
    name: "does-not-type-check",
    severity: "error",
    group: "language",
    title: "TypeScript reports errors in the protocol.",
    explanation:
      "Riven takes from the types what is a message, what is state and what a key may be. Where TypeScript " +
      "finds a contradiction, an analysis would be void. While the code does not parse, or uses a name that does not " +
      "resolve, Riven reports nothing else.",
    help: "Mend what TypeScript says; `npx tsc --noEmit` shows all of it.",
    example: exampleOf({
      wrong: { members: 'private round: number = "first";' },
      right: { members: "private round: number = 1;" },
    }),
  },
  RVN101: {
    name: "asynchronous",
    severity: "error",
    group: "language",
    title: "A role waits, or does something later.",
    explanation:
      "A handler is atomic: it runs to completion on one message, and the next message finds the state as it " +
      "left it. At an `await` (or in a promise, or in a generator that is resumed) other messages would get in " +
      "between, and what it sends after that would belong to no activation. Time and chance are inputs: what " +
      "has to happen later is started by a timer or by another message.",
    help: "Answer with a message when the result is there, or continue in a method marked with `@Every`.",
    scenario: {
      participants: ["client-1", "leader", "client-2"],
      steps: [
        { from: "client-1", to: "leader", message: 'propose({ id: "a" })' },
        { at: "leader", notes: ['begins with "a", and waits'] },
        { from: "client-2", to: "leader", message: 'propose({ id: "b" })' },
        {
          at: "leader",
          notes: [
            'begins with "b", on state that "a" has left half changed',
            'goes on with "a", outside of any activation',
          ],
        },
      ],
      outcome: "Every proof of a rewrite takes a handler for one step; this one is two, with another in between.",
    },
    example: exampleOf({
      wrong: {
        members: ts`
          @On() async propose(m: { id: string }, from: Ref<Client>): Promise<void> {
            await Promise.resolve();
            from.decided({ id: m.id });
          }
        `,
      },
      right: {
        members: ts`
          @On() propose(m: { id: string }, from: Ref<Client>): void {
            from.decided({ id: m.id });
          }
        `,
      },
    }),
  },
  RVN102: {
    name: "clock-or-chance",
    severity: "error",
    group: "language",
    title: "A role uses a clock, a source of randomness, or something else that differs from run to run.",
    explanation:
      "A handler is a function of its state, its payload, the id of the sender and the configuration. Only then " +
      "can a run be replayed, and a rewritten system be checked against the original by replaying it. Two " +
      "components of one node also run on machines whose clocks differ.",
    help:
      "Let the value come in a message (a client can choose an id, or say what time it is), or use `@Every` for " +
      "what is to happen from time to time. A value that is the same for the whole run may be a parameter of " +
      "the constructor.",
    scenario: {
      participants: ["client-1", "leader", "leader, replayed"],
      steps: [
        { from: "client-1", to: "leader", message: 'propose({ id: "a" })' },
        { from: "leader", to: "client-1", message: 'decided({ id: "a/1000" })' },
        { from: "client-1", to: "leader, replayed", message: 'propose({ id: "a" })' },
        { from: "leader, replayed", to: "client-1", message: 'decided({ id: "a/1007" })' },
      ],
      outcome:
        "The same message in the same state has two answers: no replay can tell whether a rewrite has changed something.",
    },
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }, from: Ref<Client>): void {
            from.decided({ id: \`\${m.id}/\${Date.now()}\` });
          }
        `,
      },
      right: {
        members: ts`
          @On() propose(m: { id: string; at: number }, from: Ref<Client>): void {
            from.decided({ id: \`\${m.id}/\${m.at}\` });
          }
        `,
      },
    }),
  },
  RVN103: {
    name: "input-or-output",
    severity: "error",
    group: "language",
    title: "A role reads or writes something outside of the system.",
    explanation:
      "What a handler does takes effect when it has returned, and is undone when it throws; a replay runs it " +
      "again. Neither holds for a file, a socket or a request. A node may also be spread over processes that do " +
      "not share a disk.",
    help: "Make what is outside an external role, and talk to it with messages.",
    scenario: {
      participants: ["client-1", "leader", "audit"],
      steps: [
        { from: "client-1", to: "leader", message: 'propose({ id: "a" })' },
        { from: "leader", to: "audit", message: "GET /a" },
        { at: "leader", notes: ["the run is replayed"] },
        { from: "leader", to: "audit", message: "GET /a" },
      ],
      outcome: "The audit has heard twice of what happened once.",
    },
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }): void {
            void fetch(\`http://audit/\${m.id}\`);
          }
        `,
      },
      right: {
        members: ts`
          private readonly auditors = peers(() => Client);

          @On() propose(m: { id: string }): void {
            for (const auditor of this.auditors) auditor.decided({ id: m.id });
          }
        `,
      },
    }),
  },
  RVN104: {
    name: "console-output",
    severity: "warning",
    group: "language",
    title: "A role writes to the console.",
    explanation:
      "It runs, but replays and simulations of the protocol repeat it thousands of times, an activation that is " +
      "rolled back has written all the same, and a rewrite may evaluate the statement in another process.",
    help: "Remove it before a rewrite; what is to be observed can be sent to an external role.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }): void {
            console.log(m.id);
          }
        `,
      },
      right: {
        members: ts`
          @On() propose(m: { id: string }, from: Ref<Client>): void {
            from.decided({ id: m.id });
          }
        `,
      },
    }),
  },
  RVN105: {
    name: "locale-dependent",
    severity: "error",
    group: "language",
    title: "A result depends on the language or the time zone of the machine.",
    explanation:
      "Nodes, and the components of one node, run on machines that may be set up differently. A comparison or a " +
      "formatted number that differs between them makes replicas diverge.",
    help:
      "Use what does not depend on it: `<` on strings, `toUpperCase`, `toISOString`, UTC methods, " +
      "`localeCompare` with a locale.",
    scenario: {
      participants: ["client-1", "node in Germany", "node in Sweden"],
      steps: [
        { from: "client-1", to: "node in Germany", message: 'join({ name: "z" }), join({ name: "ä" })' },
        { at: "node in Germany", notes: ['sets names to ["ä", "z"]'] },
        { from: "client-1", to: "node in Sweden", message: 'join({ name: "z" }), join({ name: "ä" })' },
        { at: "node in Sweden", notes: ['sets names to ["z", "ä"]'] },
      ],
      outcome: "The same messages in the same order have left two nodes in different states.",
    },
    example: exampleOf({
      wrong: {
        members: ts`
          private names: string[] = [];

          @On() join(m: { name: string }): void {
            this.names = [...this.names, m.name].sort((a, b) => a.localeCompare(b));
          }
        `,
      },
      right: {
        members: ts`
          private names: string[] = [];

          @On() join(m: { name: string }): void {
            this.names = [...this.names, m.name].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
          }
        `,
      },
    }),
  },
  RVN108: {
    name: "module-state",
    severity: "error",
    group: "language",
    title: "A role uses a variable of its module that changes.",
    explanation:
      "All nodes that run in one process would share the variable, and nodes in different processes would not: " +
      "the same protocol behaves differently in a simulation and in production. No transport carries it, and no " +
      "rewrite can move it.",
    help: "Make it a private field of the role. What several roles need is sent in messages.",
    scenario: {
      participants: ["client-1", "counter-1", "counter-2"],
      steps: [
        { from: "client-1", to: "counter-1", message: 'decide({ id: "a" })' },
        { at: "counter-1", notes: ["decisions is 0", "sets decisions to 1"] },
        { from: "client-1", to: "counter-2", message: 'decide({ id: "b" })' },
        {
          at: "counter-2",
          notes: ["decisions is 1 in the process of counter-1", "decisions is 0 in any other process"],
        },
      ],
      outcome: "What counter-2 does depends on where it runs.",
    },
    example: exampleOf({
      wrong: {
        classes: ts`
          let decisions = 0;

          @Role()
          export class Counter {
            @On() decide(m: { id: string }): void {
              decisions += m.id.length;
            }
          }
        `,
      },
      right: {
        classes: ts`
          @Role()
          export class Counter {
            private decisions = 0;

            @On() decide(m: { id: string }): void {
              this.decisions += m.id.length;
            }
          }
        `,
      },
    }),
  },
  RVN128: {
    name: "code-at-run-time",
    severity: "error",
    group: "language",
    title: "Code is made or loaded at run time.",
    explanation:
      "`eval`, `Function`, `with`, `require` and `import()` run code that the compiler cannot see, so nothing " +
      "would be known about the handler, and what is found would not be true.",
    help: "Write the code into the source.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() compute(m: { formula: string }, from: Ref<Client>): void {
            from.decided({ id: String(eval(m.formula)) });
          }
        `,
      },
      right: {
        members: ts`
          @On() compute(m: { a: number; b: number }, from: Ref<Client>): void {
            from.decided({ id: String(m.a + m.b) });
          }
        `,
      },
    }),
  },
  RVN129: {
    name: "dynamic-member",
    severity: "warning",
    group: "language",
    title: "Which member is used is only known at run time.",
    explanation:
      "The analysis tells the fields of a role apart to find what may run elsewhere. A member that is chosen by " +
      "a value could be any of them, so the handler counts as using everything. The class runs, but is not " +
      "rewritten.",
    help: "Name the member, or keep the values in a `Map`, whose keys the analysis follows.",
    example: exampleOf({
      wrong: {
        members: ts`
          private yes = 0;
          private no = 0;

          @On() voted(m: { answer: "yes" | "no" }): void {
            this[m.answer] += 1;
          }
        `,
      },
      right: {
        members: ts`
          private readonly answers = new Map<string, number>();

          @On() voted(m: { answer: "yes" | "no" }): void {
            this.answers.set(m.answer, (this.answers.get(m.answer) ?? 0) + 1);
          }
        `,
      },
    }),
  },
} as const satisfies { readonly [code: `RVN1${number}`]: DiagnosticEntry };
