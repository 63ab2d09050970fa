import { relative, resolve } from "node:path";
import { build, type BuildFailure, type Message } from "esbuild";
import { messageOf } from "../../plugin/editor/messageOf.ts";
import riven from "../../tools/build/unplugin.ts";
import type { Integration } from "./integration.ts";

/** Opens the bundler plugin in esbuild. It reports errors and warnings with their start positions. */
export function openBundler(project: string): Integration {
  const printed = (kind: string, { text, location }: Message): string => {
    const file = location === null ? "" : relative(project, resolve(location.file));
    return `${file}:${String(location?.line)}:${String((location?.column ?? 0) + 1)} ${kind} ${JSON.stringify(text)}`;
  };
  const report = async (folder: string): Promise<readonly string[]> => {
    const { errors, warnings } = await build({
      entryPoints: [resolve(project, folder, "run.ts")],
      bundle: true,
      write: false,
      platform: "node",
      format: "esm",
      logLevel: "silent",
      packages: "external",
      plugins: [riven.esbuild()],
    }).catch((error: unknown) => error as BuildFailure);
    return [...errors.map((one) => printed("error", one)), ...warnings.map((one) => printed("warning", one))].sort();
  };
  return {
    name: "bundler plugin",
    expected: (diagnostics) =>
      diagnostics
        .filter(({ severity }) => severity !== "hint")
        .map((diagnostic) => {
          const { code, severity, span } = diagnostic;
          const text = `${code} ${messageOf(diagnostic)}`;
          return `${span.file}:${String(span.line)}:${String(span.column)} ${severity} ${JSON.stringify(text)}`;
        })
        .sort(),
    report: (folders) => Promise.all(folders.map(report)),
    stop: () => Promise.resolve(),
  };
}
