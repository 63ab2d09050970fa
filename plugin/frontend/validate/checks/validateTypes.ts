import { typeErrorsIn } from "../../incremental/cachedErrors.ts";
import { spanBetween } from "../../syntax/source/spanOf.ts";
import type { Validator } from "../check.ts";
import { describeTypeError } from "../../reporter.ts";

/** Further errors usually follow from the first few. */
const SHOWN = 5;

/** Reports TypeScript's errors in the protocol's sources (RVN100). */
export const validateTypes: Validator = ({ open, report }) => {
  const program = open.project.getProgram().compilerObject;
  const errors = open.sources.flatMap((source) => {
    const file = source.compilerNode;
    return typeErrorsIn(file, program, open.cache?.errorsIn(file, program)).map((error) => ({ source, error }));
  });
  for (const { source, error } of errors.slice(0, SHOWN)) {
    const more = errors.length > SHOWN ? { label: `one of ${String(errors.length)} TypeScript errors` } : {};
    const { message, scenario } = describeTypeError(error.text);
    report("RVN100", message, spanBetween(source, error.start, error.end, open.root), { scenario, ...more });
  }
};
