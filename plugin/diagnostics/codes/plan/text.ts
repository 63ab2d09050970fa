import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { VOTING } from "../../examples/protocols/voting.ts";
import { ts } from "../../examples/ts.ts";

/** RVN41x and RVN42x: plans that do not say anything that makes sense. */
export const planTextCodes = {
  RVN410: {
    name: "not-a-plan",
    severity: "error",
    group: "plan",
    title: "The plan file does not export a plan.",
    explanation:
      '`riven.plan.ts` has one default export: a call of `plan` from `"riven"`, or a list of such calls. Riven reads it from ' +
      "the source and never runs it, so that a plan means the same on every machine and can be checked while it is being typed.",
    help: "Export `plan(Role, { ... })`, or an array of them, as the default.",
    example: exampleOf({
      protocol: VOTING,
      wrong: {
        plan: `import { plan } from "riven";
import { Leader } from "./protocol.ts";

export const leader = plan(Leader, { collector: { moves: ["voted"] } });
`,
      },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN411: {
    name: "plan-computed",
    severity: "error",
    group: "plan",
    title: "A part of the plan is computed.",
    explanation:
      "A plan is read, not run. Variables, spreads, calls, conditions and templates with holes would have to be evaluated, " +
      "and what they evaluate to could differ from one build to the next. `as const` and `satisfies` are fine.",
    help: "Write the value out. The number of partitions can be chosen anew by the deployment, so it needs no variable.",
    example: exampleOf({
      protocol: VOTING,
      wrong: {
        plan: `import { plan } from "riven";
import { Leader } from "./protocol.ts";

const partitions = 3;

export default plan(Leader, { collector: { moves: ["voted"], by: "id", into: partitions } });
`,
      },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } })` },
    }),
  },
  RVN412: {
    name: "plan-unknown-property",
    severity: "error",
    group: "plan",
    title: "A component of the plan has a property that plans do not know.",
    explanation:
      "A component has `moves` (what it takes), `by` (what its messages are routed by) and `into` (how many partitions), all optional.",
    help: "Correct the name, or remove the property.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"], partitions: 3 } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], into: 3 } })` },
    }),
  },
  RVN413: {
    name: "plan-wrong-value",
    severity: "error",
    group: "plan",
    title: "A value in the plan is not of the kind that belongs there.",
    explanation:
      '`moves` is a list of names: handlers (`"voted"`), fields (`"votes"`) or sends (`"propose -> Participant.vote"`, with `#2` ' +
      'for the second send of that message in that handler). `by` is a column path (`"id"`, `"order.sku"`, `"from.id"`), a list of ' +
      "them, a function (`(m) => hash(m.value)`), or an object that says one of these per handler. `into` is a whole number of partitions, at least 1.",
    help: "Write a value of that kind.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id", into: 0 } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } })` },
    }),
  },
  RVN414: {
    name: "plan-unknown-role",
    severity: "error",
    group: "plan",
    title: "The plan is about something that is no role of this protocol.",
    explanation:
      "The first argument of `plan` is the class of a role, imported from the protocol. A class that is not decorated with " +
      "`Role`, or that lies outside of the protocol's folder, is not a role here.",
    help: "Import the class of the role and name it.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan("Leader", { collector: { moves: ["voted"] } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN415: {
    name: "plan-external-role",
    severity: "error",
    group: "plan",
    title: "The plan is about an external role.",
    explanation:
      "An external role stands for what is outside the system, such as its clients. What it sends and receives is what the " +
      "rewritten system has to preserve, and its code is not part of the protocol.",
    help: "Plan the roles that the external one talks to.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Client, { reader: { moves: ["decided"] } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN416: {
    name: "plan-role-twice",
    severity: "error",
    group: "plan",
    title: "Two plans are about the same role.",
    explanation: "The components of a role are planned together: whether one of them is safe depends on the others.",
    help: "Put the components of both into one plan.",
    example: exampleOf({
      protocol: VOTING,
      wrong: {
        plan: `[
  plan(Leader, { collector: { moves: ["voted"] } }),
  plan(Leader, { broadcaster: { moves: ["propose -> Participant.vote"] } }),
]`,
      },
      right: {
        plan: `plan(Leader, {
  collector: { moves: ["voted"] },
  broadcaster: { moves: ["propose -> Participant.vote"] },
})`,
      },
    }),
  },
  RVN417: {
    name: "plan-empty",
    severity: "error",
    group: "plan",
    title: "The plan, or a component of it, is empty.",
    explanation:
      "A plan that asks for nothing is more likely to be unfinished than to be meant. A role without a plan is not rewritten, " +
      "and a component without `moves` (rather than with an empty list) is what stays at the role's address.",
    help: "Say what the component takes, or remove it.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, {})` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN418: {
    name: "plan-component-name",
    severity: "error",
    group: "plan",
    title: "A component cannot have this name.",
    explanation:
      "The file and the class of a component are called after it (`leader.collector.ts`, `LeaderCollector`), on file systems that " +
      "may not tell upper from lower case. `main` is what stays at the role's address when the plan does not name it.",
    help: "Choose a name of letters and digits that begins with a small letter, another one than those of its siblings.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { "vote-collector": { moves: ["voted"] } })` },
      right: { plan: `plan(Leader, { voteCollector: { moves: ["voted"] } })` },
    }),
  },
  RVN419: {
    name: "plan-two-rests",
    severity: "error",
    group: "plan",
    title: "Two components have no `moves`, and only one can be what stays.",
    explanation: "A component without `moves` is everything that no other component takes, so there can be only one.",
    help: "Say with `moves` what the other one takes.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: {}, rest: {} })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] }, rest: {} })` },
    }),
  },
  RVN420: {
    name: "plan-key-not-evaluated",
    severity: "error",
    group: "plan",
    title: "A key of the plan is a function that senders cannot evaluate.",
    explanation:
      "Whoever sends a message evaluates its key, without the receiver's state and code: from the columns of the message, " +
      "`from.id`, constants, and what the protocol's modules export. So a key is made of these, by operators, templates, methods of " +
      "the language and pure functions; it never fails, and it is a string, number, bigint or boolean, or a tuple of them.",
    help: "Export the function that it uses, or move what is not understood into one that is wrapped in `pure`.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Guest {
          abstract visits(m: { n: number }): void;
        }

        @Role()
        export class Door {
          private readonly visits = new Map<string, number>();

          @On() enter(m: { name: string }, from: Ref<Guest>): void {
            const name = m.name.toLowerCase();
            const n = (this.visits.get(name) ?? 0) + 1;
            this.visits.set(name, n);
            from.visits({ n });
          }
        }
      `,
      wrong: { plan: `plan(Door, { main: { by: (m) => m.name.toLocaleLowerCase(), into: 2 } })` },
      right: { plan: `plan(Door, { main: { by: (m) => m.name.toLowerCase(), into: 2 } })` },
    }),
  },
} as const satisfies { readonly [code: `RVN4${number}`]: DiagnosticEntry };
