import type { ts } from "ts-morph";
import { createPlugin } from "../../../../plugin/editor/tsserver/plugin.ts";

it("logs its own failure, and answers with TypeScript's diagnostics", () => {
  const lines: string[] = [];
  const theirs = [{ code: 2322 }];
  const info = {
    languageService: { getProgram: () => ({}), getSemanticDiagnostics: () => theirs },
    // The plugin fails on this project, which has no open files.
    project: { projectService: { logger: { info: (line: string) => lines.push(line) } } },
  };
  const service = createPlugin({ typescript: {} }).create(info as unknown as ts.server.PluginCreateInfo);
  expect(service.getSemanticDiagnostics("protocol.ts")).toEqual(theirs);
  expect(lines.at(-1)).toMatch(/^\[riven\] The plugin failed: TypeError[^\n]*\n +at /);
});
