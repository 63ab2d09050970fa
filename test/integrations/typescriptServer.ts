import { TypeScriptServer, type ServerDiagnostic, type Place } from "../plugin/editor/tsserver/typescriptServer.ts";
import type { Workspace } from "../plugin/editor/lsp/editor.ts";
import { printShown, shownOf, type Integration, type Shown } from "./integration.ts";
import { sourcesIn } from "./languageServer.ts";

const SEVERITIES: Readonly<Record<string, string>> = { error: "error", warning: "warning", message: "hint" };

/** Opens the tsserver plugin, which leaves TypeScript's own errors to the server. */
export function openTypeScriptServer(typescript: "typescript" | "typescript-5.9", project: Workspace): Integration {
  const server = new TypeScriptServer(typescript, project.folder, project.at(`${typescript}.log`));
  const place = ({ line, offset }: Place): [number, number] => [line, offset];
  const ask = async (file: string): Promise<readonly Shown[]> => {
    const args = { file: project.at(file) };
    server.tell("open", args);
    const semantic = await server.ask<readonly ServerDiagnostic[]>("semanticDiagnosticsSync", args);
    const suggested = await server.ask<readonly ServerDiagnostic[]>("suggestionDiagnosticsSync", args);
    server.tell("close", args);
    return [...semantic, ...suggested]
      .filter(({ source }) => source === "riven")
      .map(({ start, end, category, code, text }) => ({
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
    expected: (diagnostics) => printShown(diagnostics.filter(({ code }) => code !== "RVN100").map(shownOf)),
    ask: async (folders) => {
      const said: (readonly string[])[] = [];
      for (const folder of folders) {
        const shown: Shown[] = [];
        for (const file of sourcesIn(project, folder)) shown.push(...(await ask(file)));
        said.push(printShown(shown));
      }
      return said;
    },
    stop: () => server.stop(),
  };
}
