/**
 * The passes of decoupling in place, in order. They read an application's predictors, the direct callers of its handlers,
 * and what its pure functions reach. They neither analyse its classes nor execute a module.
 * runtime/ahead/callQueue.ts has the argument for the rewrite.
 */
import { posix } from "node:path";
import { applySuppressions } from "./applySuppressions.ts";
import { isError, type Diagnostic } from "./diagnostics/diagnostic.ts";
import { emitModule, groupByModule, type InPlaceModule } from "./emit/inPlace/emitModule.ts";
import { nameOf } from "./frontend/ahead/callGraph.ts";
import { readApplication } from "./frontend/inPlace/application.ts";
import { checkCallers } from "./frontend/inPlace/checkCallers.ts";
import { checkFunctions } from "./frontend/inPlace/checkFunctions.ts";
import { checkPredictor } from "./frontend/inPlace/checkPredictor.ts";
import { readHandlers, type AheadHandler } from "./frontend/inPlace/readHandlers.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { Reporter } from "./frontend/reporter.ts";
import { distinctBy } from "./model/lists.ts";
import { keyOf } from "./model/span.ts";

export interface InPlaceResult {
  /** Absolute path of the project's root. The paths in spans are relative to it. */
  readonly root: string;
  readonly diagnostics: readonly Diagnostic[];
  /** Each handler, with the pure functions that its predictor reaches. */
  readonly handlers: readonly { readonly name: string; readonly functions: readonly string[] }[];
  /** Absolute paths of the project's own modules. */
  readonly inputs: readonly string[];
  /** Absolute paths of the modules that have a handler or one of those functions. */
  readonly files: readonly string[];
  /** Returns the rewrite of each of those modules. There is none after an error. */
  readonly emit: () => readonly InPlaceModule[];
}

export function compileInPlace(open: OpenProject): InPlaceResult {
  const application = readApplication(open);
  const reporter = new Reporter(open.root);
  const handlers = readHandlers(application, reporter.report);
  const predictors = handlers.flatMap(({ name, predictor }) =>
    predictor === undefined ? [] : [{ name, predictor, ...checkPredictor(application, { name, predictor }, handlers) }],
  );
  const pure = checkFunctions(application, predictors);
  const found = [reporter, { diagnostics: checkCallers(application, handlers) }, ...predictors, pure];
  const diagnostics = applySuppressions(open, withoutRepeats(found.flatMap((part) => part.diagnostics)));
  const uses = groupByModule(handlers, predictors, pure.functions);
  const functionsOf = (handler: AheadHandler): readonly string[] =>
    predictors
      .filter(({ predictor }) => predictor === handler.predictor)
      .flatMap(({ functions, compiled }) => [
        ...[...functions.keys()].map(nameOf),
        ...compiled.map(({ name }) => name),
      ]);
  const refused = reporter.diagnostics.map(({ span }) => posix.join(open.root, span.file));
  return {
    root: open.root,
    diagnostics,
    handlers: handlers.map((handler) => ({ name: handler.name, functions: [...new Set(functionsOf(handler))] })),
    inputs: [...application.graph.files].map(({ fileName }) => fileName),
    files: [...[...uses.keys()].map(({ fileName }) => fileName), ...refused],
    emit: () => (diagnostics.some(isError) ? [] : [...uses].map(([file, own]) => emitModule(application, file, own))),
  };
}

/** Several functions may reach one cause. */
export function withoutRepeats(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  return distinctBy(diagnostics, ({ code, span }) => `${code} ${keyOf(span)}`);
}
