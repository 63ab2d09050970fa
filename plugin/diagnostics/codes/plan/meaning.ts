import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { VOTING } from "../../examples/protocols/voting.ts";
import { ts } from "../../examples/ts.ts";

/** RVN45x: plans that ask for something that the protocol does not have, or for nothing. */
export const planMeaningCodes = {
  RVN450: {
    name: "plan-unknown-move",
    severity: "error",
    group: "plan",
    title: "The plan moves something that the role does not have.",
    explanation:
      "`moves` names handlers, fields, and single sends of a handler. A renamed handler, or a send that is no longer there, " +
      "makes the plan say something else than its author meant, so nothing is guessed.",
    help: "Name what the class has. `riven explain` lists the handlers, fields and sends of each role.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["vote"] } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN451: {
    name: "plan-moved-twice",
    severity: "error",
    group: "plan",
    title: "The plan moves the same thing twice.",
    explanation: "A handler, or an effect of one, runs in one component.",
    help: "Name it once.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"] }, counter: { moves: ["voted"] } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
    }),
  },
  RVN452: {
    name: "plan-moves-configuration",
    severity: "error",
    group: "plan",
    title: "The plan moves a field that no handler changes.",
    explanation:
      "Memberships and other fields that are fixed for a run are configuration. Every component has it; it cannot move.",
    help: "Name the handlers that are to move, or a field that they change.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { sender: { moves: ["participants"] } })` },
      right: { plan: `plan(Leader, { sender: { moves: ["propose -> Participant.vote"] } })` },
    }),
  },
  RVN453: {
    name: "plan-unknown-column",
    severity: "error",
    group: "plan",
    title: "The plan partitions by a column that no message of the component has.",
    explanation:
      "A key is a column of the messages that the component handles, a path of columns, or `from.id`, the sender.",
    help: "Name a column that the messages carry.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "ballot", into: 3 } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } })` },
    }),
  },
  RVN454: {
    name: "plan-key-of-unknown-handler",
    severity: "error",
    group: "plan",
    title: "The plan gives a key to a handler that is not in the component.",
    explanation:
      "Where messages name the key differently, `by` gives a key for each handler of the component, by its name.",
    help: "Name a handler of the component.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"], by: { propose: "id" }, into: 3 } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], by: { voted: "id" }, into: 3 } })` },
    }),
  },
  RVN455: {
    name: "plan-key-without-partitions",
    severity: "warning",
    group: "plan",
    title: "The plan names a key and no number of partitions.",
    explanation: "Without `into` a component is not partitioned, so its key says nothing.",
    help: "Add `into` (1 lets the deployment choose a number later), or remove `by`.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id" } })` },
      right: { plan: `plan(Leader, { collector: { moves: ["voted"], by: "id", into: 1 } })` },
    }),
  },
  RVN456: {
    name: "plan-nothing-stays",
    severity: "error",
    group: "plan",
    title: "Nothing is left for the component that stays.",
    explanation:
      "A component without `moves` is what stays at the role's address. When every handler has moved elsewhere, it would be a process without work.",
    help: "Remove the component, or let it keep a handler.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Participant, { voter: { moves: ["vote"] }, rest: {} })` },
      right: { plan: `plan(Participant, { voter: { by: "id", into: 3 } })` },
    }),
  },
  RVN457: {
    name: "plan-uneven-keys",
    severity: "error",
    group: "plan",
    title: "The keys of the handlers have different numbers of columns.",
    explanation: "Messages meet when their keys are equal, and a pair is never equal to a single value.",
    help: "Give each handler as many columns, in the same order.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { main: { by: { propose: ["id", "from.id"], voted: "id" }, into: 3 } })` },
      right: {
        plan: `plan(Leader, { main: { by: { propose: "id", voted: "id" }, into: 3 } })`,
      },
    }),
  },
  RVN458: {
    name: "plan-class-name-taken",
    severity: "error",
    group: "plan",
    title: "The class of a component would have the name of something else.",
    explanation:
      "The class of a component is called after its role and itself: `Leader` and `collector` make `LeaderCollector`.",
    help: "Give the component another name.",
    example: exampleOf({
      protocol: ts`
        ${VOTING}

        @Role()
        export class LeaderCollector {
          private collections = 0;

          @On() collect(_m: object): void {
            this.collections += 1;
          }
        }
      `,
      wrong: { plan: `plan(Leader, { collector: { moves: ["voted"] } })` },
      right: { plan: `plan(Leader, { votes: { moves: ["voted"] } })` },
    }),
  },
  RVN459: {
    name: "plan-hold-without-forwards",
    severity: "warning",
    group: "plan",
    title: "The plan holds messages back without need.",
    explanation:
      "`hold` makes the rest of the role wait until the component has applied what concerns its state. This one is forwarded no state, or keeps the rest waiting anyway, so `hold` has no effect.",
    help: "Remove `hold`.",
    example: exampleOf({
      protocol: VOTING,
      wrong: { plan: `plan(Leader, { broadcaster: { moves: ["propose -> Participant.vote"], hold: true } })` },
      right: { plan: `plan(Leader, { broadcaster: { moves: ["propose -> Participant.vote"] } })` },
    }),
  },
} as const satisfies { readonly [code: `RVN4${number}`]: DiagnosticEntry };
