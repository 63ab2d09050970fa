/** The checks that read the application around a protocol. They are too slow for each keystroke. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { checkAwaitedCalls } from "./awaited/checkAwaitedCalls.ts";
import { findChangedArguments } from "./plain/changedArguments.ts";
import type { OpenProject } from "./project/project.ts";
import { checkPackageSettings } from "./settings/checkPackageSettings.ts";

export function checkApplication(open: OpenProject): readonly Diagnostic[] {
  return [...checkPackageSettings(open), ...checkAwaitedCalls(open), ...findChangedArguments(open)];
}
