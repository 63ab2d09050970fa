import { ts } from "ts-morph";
import { UnfinishedInitialisation } from "../core/interpreter/unfinishedInitialisation.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { contains } from "../model/span.ts";
import { modulesReached } from "./project/modulesReached.ts";
import type { OpenProject } from "./project/project.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { childrenOf } from "./syntax/walk.ts";

/** Code of this depth cannot exhaust the stack, so an overflow is then a fault of the compiler. */
const HARMLESS_DEPTH = 200;

const REACHED = "the analysis has reached its limit here";

/** Turns an exception of a pass into a diagnostic, if the code is too large or too deep for the compiler. */
export function explainExceededLimit(open: OpenProject, error: unknown): Diagnostic | undefined {
  // The passes are recursive, and TypeScript accepts deeper code than they can follow.
  if (error instanceof RangeError) return deepNesting(open);
  if (!(error instanceof UnfinishedInitialisation)) return undefined;
  const ofNesting = error.cause instanceof RangeError ? deepNesting(open) : undefined;
  const { caller = error.span } = error;
  const isInCall = !contains(caller, error.span);
  return (
    ofNesting ??
    createDiagnostic("RVN431", "cannot compile a module or a constructor that runs this much code", caller, {
      label: isInCall ? "this runs too much code" : REACHED,
      related: isInCall ? [{ message: REACHED, span: error.span }] : [],
      scenario: [
        "the code that follows may replace a method, change a constant or start a timer, and no check would see it.",
      ],
      help: "look for a recursion. Otherwise compute or load the data outside the protocol's folder, and pass it to the constructor.",
    })
  );
}

/** Explains a stack overflow in a pass by the most deeply nested code, if there is any that could have caused it. */
function deepNesting(open: OpenProject): Diagnostic | undefined {
  let level: readonly ts.Node[] = [...modulesReached(open, () => true).keys()];
  for (let depth = 0; level[0] !== undefined; depth += 1) {
    // The clauses of a switch become nested blocks.
    const long = level.filter(ts.isSwitchStatement).find(({ caseBlock }) => caseBlock.clauses.length > HARMLESS_DEPTH);
    if (long !== undefined) {
      const summary = `cannot compile a \`switch\` with ${String(long.caseBlock.clauses.length)} clauses`;
      return createDiagnostic("RVN431", summary, spanOf(long.expression, open.root), {
        label: "each clause counts as one level of nesting",
        help: "divide the statement, or look the value up in a `Map`.",
      });
    }
    const next = level.flatMap(childrenOf);
    if (next.length === 0 && depth > HARMLESS_DEPTH) {
      const span = spanOf(level[0], open.root);
      return createDiagnostic("RVN431", `cannot compile code that is nested ${String(depth)} levels deep`, span, {
        label: "this is the innermost part",
        help: "divide the expression or the statement, for example with variables for its parts.",
      });
    }
    level = next;
  }
  return undefined;
}
