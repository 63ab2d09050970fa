/**
 * Explains why no cut around a send can be handed off.
 *
 * `{ proxy: { moves: ["propose -> Acceptor.accept"] } }` is refused (RVN265) if the code after the reply uses state:
 *
 *     @Ask() async propose() { return (await this.acceptor.accept({ ballot: 1 })) ? this.count++ : 0; }
 *
 * It is accepted once the state is used only before the request:
 *
 *     @Ask() async propose() { const n = this.count++; return (await this.acceptor.accept({ ballot: 1 })) ? n : 0; }
 */
import type { TriedCut } from "../../../analysis/slicing/chooseCuts.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { CutBlocker } from "../../../model/effect.ts";
import type { Span } from "../../../model/span.ts";
import type { DecouplingStep, MovedFragment } from "../../rule.ts";
import { cannotSlice, requestedAt } from "../../wording.ts";

type Wording = { readonly [part in "reason" | "label" | "note" | "help"]: string };

const WORDINGS: { readonly [kind in CutBlocker["kind"] | "none"]: Wording } = {
  none: {
    reason: "the send is not in the tail of a method",
    label: "other code of the role goes on after this send",
    note: "in a handler with continuations, a send moves with the rest of its method.",
    help: "move the send to the end of the handler, outside any `try`, or leave it in place.",
  },
  state: {
    reason: "the moved code would use state",
    label: "this would move with the send",
    note: "other messages may change the state meanwhile, and the component that waits has no access to it.",
    help: "use the state only before the requests, or leave the send in place.",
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
    help: "let the rest of the method use only constants with plain data, and variables that it declares itself.",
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
};

/** Reports the blocker of the cut that was tried last. */
export function refuseCuts(
  { component }: DecouplingStep,
  { handler, request }: MovedFragment,
  send: Span,
  tried: readonly TriedCut[],
): Diagnostic {
  const { kind, span } = tried.at(-1)?.blocker ?? { kind: "none" as const, span: send };
  const { reason, label, note, help } = WORDINGS[kind];
  return createDiagnostic("RVN265", cannotSlice(handler, component, reason), span, {
    label,
    related: requestedAt(request, "the move"),
    scenario: [note],
    help,
  });
}
