/** Explains why no cut around a send can be handed off. */
import { isWait, type TriedCut } from "../../../analysis/slicing/chooseCuts.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { CutBlocker } from "../../../model/effect.ts";
import { isSameSpan, type Span } from "../../../model/span.ts";
import type { DecouplingStep, MovedFragment } from "../../rule.ts";
import { cannotSlice, requestedAt } from "../../wording.ts";

type Wording = { readonly [part in "reason" | "label" | "note" | "help"]: string };

const WORDINGS: { readonly [kind in CutBlocker["kind"] | "none"]: Wording } = {
  none: {
    reason: "the send is in no tail and no wait",
    label: "other code of the role goes on after this send",
    note: "in a handler with continuations, a send moves with the rest of its method, or with the promise of its replies.",
    help: "move the send to the end of the handler, outside any `try`, or leave it in place.",
  },
  state: {
    reason: "the moved code would use state",
    label: "this would move with the send",
    note: "other messages may change the state meanwhile, and the component that waits has no access to it.",
    help: "use the state before the requests, or after the `await` that collects their replies.",
  },
  input: {
    reason: "the moved code would take an input",
    label: "this would move with the send",
    note: "one activation would get its clock readings or its draws in two processes, at different times.",
    help: "store the value in a constant before the requests.",
  },
  variable: {
    reason: "both components would need a variable",
    label: "a forward cannot replace this variable by a copy",
    note: "a copy misses later changes and has another identity, and a function or a promise cannot be copied at all.",
    help: "let the requests use only constants with plain data, and collect the replies in the value of one promise.",
  },
  hidden: {
    reason: "the moved code is only summarised",
    label: "this function is recursive, stored, or called very often",
    note: "the compiler cannot tell which of its accesses would move.",
    help: "call the function directly, and replace a recursion by a loop.",
  },
  shared: {
    reason: "another handler runs the same code",
    label: "this cannot move in the same way for all of its callers",
    note: "one forward would replace the code for every handler that runs it.",
    help: "give this handler its own copy of the method.",
  },
  moved: {
    reason: "a part of the code moves already",
    label: "this would move as a whole",
    note: "a tail takes all later sends of its method with it, for every handler that runs it.",
    help: "name only the first send of this code in the plan.",
  },
  "late send": {
    reason: "a send could overtake the handler",
    label: "this may run after a reply has arrived",
    note: "the receiver could act on this message before the handler has resumed, and find the state unchanged.",
    help: "send it in a method of the role, after the `await` that collects the earlier replies.",
  },
  "may not suspend": {
    reason: "the handler may not have to wait",
    label: "this value varies, and may decide whether the promise settles at once",
    note: "the original would then go on in the same activation, whereas other messages run during a return trip.",
    help: "use the value only in the requests, and test it before them or after the `await`.",
  },
  outcome: {
    reason: "the outcome cannot return",
    label: "a copy of this value would differ from it",
    note: "only plain data and errors of built-in or exported classes can return, and they get a new identity.",
    help: "settle the promise with new plain data, export the classes of its errors, and throw them outside `pure` functions.",
  },
  "changing outcome": {
    reason: "late replies may change the outcome",
    label: "the value of this promise may change after it has settled",
    note: "the handler would receive a copy, and miss those changes.",
    help: "settle the promise with a copy, as in `resolve([...replies])`.",
  },
};

/** Reports the blocker of the smallest wait, which asks least of the code, and adds that of the tail. */
export function refuseCuts(
  { component }: DecouplingStep,
  { handler, request }: MovedFragment,
  send: Span,
  tried: readonly TriedCut[],
): Diagnostic {
  const ofTail = tried.findLast(({ cut }) => !isWait(cut))?.blocker;
  const ofWaits = tried.flatMap(({ cut, blocker }) =>
    isWait(cut) && !isSameSpan(cut.span, send) ? (blocker ?? []) : [],
  );
  const { kind, span } = ofWaits.at(-1) ?? ofTail ?? tried[0]?.blocker ?? { kind: "none" as const, span: send };
  const { reason, label, note, help } = WORDINGS[kind];
  const other =
    ofTail === undefined || isSameSpan(ofTail.span, span)
      ? []
      : [{ message: "this keeps the rest of the method from moving too", span: ofTail.span }];
  return createDiagnostic("RVN265", cannotSlice(handler, component, reason), span, {
    label,
    related: [...other, ...requestedAt(request, "the move")],
    scenario: [note],
    help,
  });
}
