import { quoteSpan } from "../../syntax/source/quoteNode.ts";
import type { Validator } from "../check.ts";

/** Reports modifications of frozen payloads, directly (RVN123) or through state (RVN136). */
export const validatePayloadMutation: Validator = ({ analysis, open, report }) => {
  for (const { span, target, isDirect, storedAt } of analysis.frozenWrites) {
    const name = (fallback: string): string => (target === span ? fallback : quoteSpan(open, target, fallback));
    if (isDirect) report("RVN123", `cannot modify ${name("this object")}, which belongs to a message payload`, span);
    // Without a store, the object is only an undeclared property of a constructor's argument, which the heap describes
    // like a payload.
    else if (storedAt !== undefined) {
      report("RVN136", `modifying ${name("this state")} throws when it holds an object from a payload`, span, {
        related: [{ message: "the frozen object is stored here", at: storedAt }],
      });
    }
  }
};
