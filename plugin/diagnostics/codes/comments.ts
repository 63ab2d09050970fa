import type { DiagnosticEntry } from "../entry.ts";
import { exampleOf } from "../examples/example.ts";
import { ts } from "../examples/ts.ts";

/** RVN15x: comments that disable diagnostics, and do not do what they say. */
export const commentCodes = {
  RVN150: {
    name: "error-disabled",
    severity: "error",
    group: "language",
    title: "A comment disables an error.",
    explanation:
      "A warning or a hint is help: who knows better says so, and why. An error is not. It says that the rewritten protocol would do what the " +
      "original never does, or that nothing can be known about it, and that stays so whatever a comment says.",
    help: "Mend what the error is about, or leave that step out of the plan. Then remove the code from the comment.",
    example: exampleOf({
      wrong: {
        members: ts`
          // riven-disable-next-line RVN106 -- there is only one leader
          private static count = 0;

          @On() propose(m: { id: string }): void {
            Leader.count += m.id.length;
          }
        `,
      },
      right: {
        members: ts`
          private count = 0;

          @On() propose(m: { id: string }): void {
            this.count += m.id.length;
          }
        `,
      },
    }),
  },
  RVN151: {
    name: "disabled-without-reason",
    severity: "warning",
    group: "language",
    title: "A comment disables a diagnostic and does not say why.",
    explanation:
      "Whoever reads the line next has to decide whether the diagnostic still does not matter. Only the reason tells. It stands behind two dashes.",
    help: "Add the reason: `// riven-disable-next-line RVN104 -- shown in the workshop only`.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }): void {
            console.log(m.id); // riven-disable-line RVN104
          }
        `,
      },
      right: {
        members: ts`
          @On() propose(m: { id: string }): void {
            console.log(m.id); // riven-disable-line RVN104 -- shown in the workshop only
          }
        `,
      },
    }),
  },
  RVN152: {
    name: "disabling-not-understood",
    severity: "warning",
    group: "language",
    title: "A comment for Riven is not understood.",
    explanation:
      "There are `riven-disable-next-line`, `riven-disable-line` and `riven-disable-file`, each followed by the codes that it disables. A comment that " +
      "says something else has no effect, though it looks as if it had.",
    help: "Correct the name of the comment or the code. `riven check` prints the code of each diagnostic.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }): void {
            // riven-disable-next-line console-output -- shown in the workshop only
            console.log(m.id);
          }
        `,
      },
      right: {
        members: ts`
          @On() propose(m: { id: string }): void {
            // riven-disable-next-line RVN104 -- shown in the workshop only
            console.log(m.id);
          }
        `,
      },
    }),
  },
  RVN153: {
    name: "nothing-to-disable",
    severity: "warning",
    group: "language",
    title: "A comment disables a diagnostic that is not there.",
    explanation:
      "The code around it has changed, or the comment stands at another line than the diagnostic. Left where it is, it would hide the next diagnostic of " +
      "that kind, for a reason that was given for another one.",
    help: "Remove the comment, or put it directly above the line of the diagnostic.",
    example: exampleOf({
      wrong: {
        members: ts`
          @On() propose(m: { id: string }, from: Ref<Client>): void {
            // riven-disable-next-line RVN104 -- shown in the workshop only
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
} as const satisfies { readonly [code: `RVN15${number}`]: DiagnosticEntry };
