import { typeErrorsIn } from "../../incremental/cachedErrors.ts";
import { spanBetween } from "../../syntax/source/spanOf.ts";
import type { Validator } from "../check.ts";
import { describeTypeError } from "../../reporter.ts";

/** More than these few are usually consequences of the first. */
const SHOWN = 5;

/** RVN100: TypeScript's own errors in the sources of the protocol. */
export const validateTypes: Validator = ({ open, report }) => {
  const program = open.project.getProgram().compilerObject;
  const errors = open.sources.flatMap((source) => {
    const file = source.compilerNode;
    return typeErrorsIn(file, program, open.kept?.errorsIn(file, program)).map((error) => ({ source, error }));
  });
  for (const { source, error } of errors.slice(0, SHOWN)) {
    const more = errors.length > SHOWN ? { label: `one of ${String(errors.length)} TypeScript errors` } : {};
    const { message, scenario } = describeTypeError(error.text);
    report("RVN100", message, spanBetween(source, error.start, error.end, open.root), { scenario, ...more });
  }
};
