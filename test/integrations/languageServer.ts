import { readdirSync } from "node:fs";
import { DiagnosticSeverity } from "vscode-languageserver";
import { withPlanMarks } from "../../plugin/editor/engine/planMarks.ts";
import { Editor, type Workspace } from "../plugin/editor/lsp/editor.ts";
import { printEditorDiagnostics, toEditorDiagnostic, type Integration, type EditorDiagnostic } from "./integration.ts";

const SEVERITIES: Readonly<Record<number, string>> = {
  [DiagnosticSeverity.Error]: "error",
  [DiagnosticSeverity.Warning]: "warning",
  [DiagnosticSeverity.Information]: "hint",
};

/** Opens `riven lsp` through a simulated editor. */
export async function openLanguageServer(project: Workspace): Promise<Integration> {
  const editor = await Editor.start(project);
  const shownIn = (file: string): readonly EditorDiagnostic[] =>
    editor.diagnostics(file).map(({ range: { start, end }, severity, code, message }) => ({
      file,
      severity: SEVERITIES[severity ?? 0] ?? "?",
      code: String(code),
      from: [start.line + 1, start.character + 1],
      to: [end.line + 1, end.character + 1],
      text: typeof message === "string" ? message : message.value,
    }));
  return {
    name: "language server",
    expected: (diagnostics, plans) =>
      printEditorDiagnostics(
        withPlanMarks(diagnostics, plans)
          .filter(({ code }) => code !== "RVN100")
          .map(toEditorDiagnostic),
      ),
    report: async (folders) => {
      const files = folders.map((folder) => sourcesIn(project, folder));
      await editor.settled(async () => {
        for (const file of files.flat()) await editor.type(file);
      });
      const reported = files.map((ofOne) => printEditorDiagnostics(ofOne.flatMap(shownIn)));
      for (const file of files.flat()) await editor.close(file);
      return reported;
    },
    stop: () => editor.stop(),
  };
}

export function sourcesIn(project: Workspace, folder: string): readonly string[] {
  return readdirSync(project.at(folder))
    .filter((name) => name.endsWith(".ts"))
    .map((name) => `${folder}/${name}`);
}
