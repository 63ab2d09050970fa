import { isUtf8 } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { count, wrap } from "../../../plugin/diagnostics/index.ts";
import {
  type CompileResult,
  applyFixes,
  describeServices,
  type FixResult,
  openProject,
  replaceFiles,
} from "../../../plugin/internal.ts";
import { compileCached } from "../../build/compilation.ts";
import type { RivenCommand } from "../command.ts";
import { compilerProgress, type Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { checkApplications } from "../inPlace/checkApplications.ts";
import { withApplications } from "../inPlace/withApplications.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";

export function declare(command: RivenCommand): void {
  command
    .description(
      "Analyzes the protocol in a folder, its plan if it has one, and the uses of Ahead, and prints diagnostics. " +
        "Every suggested fix has been compiled. Writes nothing without --fix.",
    )
    .folderArgument()
    .option("--fix", "apply the suggested fixes to the source files")
    .examples(
      "riven check voting",
      "riven check voting --fix",
      "riven check --json | jq '.diagnostics[].fixes[].title'",
    )
    .performs((folder: string, options: { readonly fix?: true }, context: Context) =>
      withApplications(folder, context, checkApplications, () =>
        options.fix === true ? checkAndFix(folder, context) : check(folder, context),
      ),
    );
}

/** Each fix costs a compilation, for which the diagnostics of a large protocol should not wait. */
const FIX_SECONDS = 45;

function check(folder: string, context: Context): Outcome {
  const { io } = context;
  const path = existingFolder(folder, io.cwd);
  const hasTime = (): boolean => (io.uptime?.() ?? 0) < FIX_SECONDS;
  const { result, diagnosticsWithFixes } = compileCached(path, { hasTime, ...compilerProgress(context) });
  return outcomeOf({ ...result, diagnostics: diagnosticsWithFixes() }, displayPath(path, io.cwd), {}, []);
}

function checkAndFix(folder: string, context: Context): Outcome {
  const { cwd } = context.io;
  const path = existingFolder(folder, cwd);
  const opened = openProject(path);
  if (opened.diagnostics !== undefined) return check(folder, context);
  const fixResult = applyFixes(opened.project, compilerProgress(context));
  write(fixResult, cwd);
  const place = (file: string): string => displayPath(join(fixResult.result.root, file), cwd);
  const fixed = fixResult.applied.map(({ diagnostic, fix }) => ({
    code: diagnostic.code,
    file: place(diagnostic.span.file),
    line: diagnostic.span.line,
    title: fix.title,
  }));
  const written = fixResult.changed.map((file) => place(file.path));
  const lines = [
    ...fixed.map(({ code, file, line, title }) => `fixed   ${code} at ${file}:${String(line)}: ${title}`),
    ...written.map((file) => `wrote   ${file}`),
  ];
  const isLeft = fixResult.result.diagnostics.some(({ fixes }) => fixes.some(({ suppresses }) => suppresses !== true));
  const left = "The fixes above were not applied, because they add an assumption or would cause another error.";
  const nothing = `${isLeft ? "" : "No automatic fix is available. "}Nothing was written.`;
  const summary = [...(isLeft ? [left] : []), ...(lines.length === 0 ? [nothing] : lines)];
  const isQuiet = fixResult.result.diagnostics.length === 0 && lines.length === 0;
  return outcomeOf(fixResult.result, displayPath(path, cwd), { fixed, written }, isQuiet ? [] : summary);
}

/** Writes all fixed files or none. Refuses to overwrite a file that has changed since it was read. */
function write({ result: { root }, changed }: FixResult, cwd: string): void {
  const files = changed.map(({ path, before, text }) => {
    const file = join(root, path);
    const bytes = existsSync(file) ? readFileSync(file) : undefined;
    if (bytes !== undefined && !isUtf8(bytes)) {
      throw new UsageError(
        `${displayPath(file, cwd)} is not UTF-8. Nothing was written.`,
        "Save it as UTF-8, and try again.",
      );
    }
    const now = bytes?.toString();
    const mark = now?.startsWith(BYTE_ORDER_MARK) === true ? BYTE_ORDER_MARK : "";
    if (now !== mark + before) {
      throw new UsageError(`${displayPath(file, cwd)} changed during the check. Nothing was written.`, "Try again.");
    }
    return { path, text: mark + text };
  });
  replaceFiles(root, files);
}

/** The compiler strips this mark from its input, so it must be restored on writing. */
const BYTE_ORDER_MARK = "\uFEFF";

function outcomeOf(
  compiled: CompileResult,
  folder: string,
  done: { readonly fixed?: readonly object[]; readonly written?: readonly string[] },
  lines: readonly string[],
): Outcome {
  const { root, protocol, plans, diagnostics, services = [] } = compiled;
  const roles = `${count(protocol.roles.length, "role")} and ${count(plans.length, "plan")}`;
  const subject = `${services.length > 0 ? count(services.length, "service") : roles} in ${folder}`;
  const verdict = diagnostics.length === 0 ? "no problems found" : "no errors";
  const isAccepted = diagnostics.every(({ severity }) => severity !== "error");
  const quiet = isAccepted
    ? [...describeServices(compiled).map((line) => wrap(line, "")), `${subject}: ${verdict}.`]
    : [];
  return {
    diagnostics,
    root,
    text: [...lines, ...quiet].join("\n"),
    result: {
      folder,
      roles: protocol.roles.map(({ name }) => name),
      plans: plans.map(({ role }) => role),
      ...(services.length > 0 && {
        services: services.map((service) =>
          service.plain === undefined
            ? { name: service.name, isPlain: false, reason: service.reason }
            : { name: service.name, isPlain: true, promised: service.promised },
        ),
      }),
      ...done,
    },
  };
}
