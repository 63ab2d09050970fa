import { withPlanMarks } from "../../plugin/editor/engine/planMarks.ts";
import { TypeScriptServer, type Place } from "../../bench/editorLatency/typescriptServer.ts";
import type { Workspace } from "../plugin/editor/lsp/editor.ts";
import { printEditorDiagnostics, toEditorDiagnostic, type Integration, type EditorDiagnostic } from "./integration.ts";
import { sourcesIn } from "./languageServer.ts";

const SEVERITIES: Readonly<Record<string, string>> = { error: "error", warning: "warning", message: "hint" };

/** Opens the tsserver plugin, which leaves TypeScript's own errors to the server. */
export function openTypeScriptServer(typescript: "typescript" | "typescript-5.9", project: Workspace): Integration {
  const server = new TypeScriptServer(typescript, project.folder);
  const place = ({ line, offset }: Place): [number, number] => [line, offset];
  const report = async (file: string): Promise<readonly EditorDiagnostic[]> => {
    const args = { file: project.at(file) };
    server.send("open", args);
    const diagnostics = await server.settledDiagnostics(args.file);
    return diagnostics.map(({ start, end, category, code, text }) => ({
      file,
      severity: SEVERITIES[category] ?? category,
      code: `RVN${String(code)}`,
      from: place(start),
      to: place(end),
      text: text.replace(/\n\nRun `npx riven explain \w+` for details\.$/, ""),
    }));
  };
  return {
    name: `plugin in ${typescript}`,
    expected: (diagnostics, plans) =>
      printEditorDiagnostics(
        withPlanMarks(diagnostics, plans)
          .filter(({ code }) => code !== "RVN100")
          .map(toEditorDiagnostic),
      ),
    report: async (folders) => {
      const reported: (readonly string[])[] = [];
      for (const folder of folders) {
        const shown: EditorDiagnostic[] = [];
        for (const file of sourcesIn(project, folder)) shown.push(...(await report(file)));
        for (const file of sourcesIn(project, folder)) server.send("close", { file: project.at(file) });
        reported.push(printEditorDiagnostics(shown));
      }
      return reported;
    },
    stop: () => server.stop(),
  };
}
