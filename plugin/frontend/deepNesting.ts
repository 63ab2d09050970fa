import { ts } from "ts-morph";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { modulesReached } from "./project/modulesReached.ts";
import type { OpenProject } from "./project/project.ts";
import { spanOf } from "./syntax/source/spanOf.ts";

/** Code of this depth cannot exhaust the stack, so an overflow is then a fault of the compiler. */
const HARMLESS_DEPTH = 200;

/** Explains a stack overflow in a pass by the most deeply nested code, if there is any that could have caused it. */
export function deepNesting(open: OpenProject): Diagnostic | undefined {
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
    const next: ts.Node[] = [];
    for (const node of level) ts.forEachChild(node, (child) => void next.push(child));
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
