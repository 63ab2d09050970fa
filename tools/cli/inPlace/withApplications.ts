/** Lets a command serve a folder with a protocol, with uses of `Ahead`, or with both. */
import { withAbsoluteFiles } from "../../../plugin/diagnostics/index.ts";
import { hasRoles, protocolsBelow } from "../../../plugin/internal.ts";
import { findAheadModules } from "../../../plugin/loader/findAheadModules.ts";
import type { CheckedApplication } from "../../build/buildInPlace.ts";
import { UsageError } from "../../usageError.ts";
import type { Context } from "../context.ts";
import { displayPath, existingFolder } from "../folder.ts";
import type { Outcome } from "../outcome.ts";

type ApplicationWork = (applications: readonly CheckedApplication[], context: Context) => Outcome | Promise<Outcome>;

export async function withApplications(
  folder: string,
  context: Context,
  inPlace: ApplicationWork,
  onProtocol: () => Outcome | Promise<Outcome>,
): Promise<Outcome> {
  const path = existingFolder(folder, context.io.cwd);
  const modules = findAheadModules(path);
  if (modules.length === 0) return onProtocol();
  const applications = await checkModules(modules, context);
  const isUnused = applications.every(({ handlers, diagnostics }) => handlers.length + diagnostics.length === 0);
  if (isUnused && hasRoles(path)) return onProtocol();
  const own = await inPlace(applications, context);
  if (hasRoles(path)) return joinOutcomes(own, await onProtocol());
  const others = protocolsBelow(path).map((other) => displayPath(other, context.io.cwd));
  if (others.length === 0) return own;
  const skipped = `Services and protocols were skipped. Repeat the command for each folder: ${others.join(", ")}.`;
  return { ...own, text: `${own.text}\n${skipped}`.trimStart() };
}

export function joinOutcomes(own: Outcome, other: Outcome): Outcome {
  return {
    diagnostics: [own, other].flatMap(({ diagnostics = [], root = "" }) =>
      diagnostics.map((each) => withAbsoluteFiles(each, root)),
    ),
    text: [own.text, other.text].filter((text) => text !== "").join("\n"),
    result: { ...own.result, ...other.result },
    failed: own.failed === true || other.failed === true,
  };
}

export async function checkModules(
  modules: readonly string[],
  { progress }: Context,
): Promise<readonly CheckedApplication[]> {
  progress("checking the uses of Ahead ...");
  const { checkInPlace } = await import("../../build/buildInPlace.ts");
  return checkInPlace(modules);
}

/** @throws UsageError if a folder only has uses of `Ahead`, for which a command needs one of the user's. */
export function requireProtocol(folder: string, command: string): void {
  if (hasRoles(folder) || findAheadModules(folder).length === 0) return;
  throw new UsageError(
    "This project uses Ahead, so Riven needs a command that calls its handlers.",
    `Name your tests or a script: riven ${command} -- npm test`,
  );
}
