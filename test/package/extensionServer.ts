/** Smoke test of the packaged VS Code extension: its language server must report the error in the demo. */
import { cpSync } from "node:fs";
import { resolve } from "node:path";
import { Editor, Workspace } from "../plugin/editor/lsp/editor.ts";

const SERVER = resolve("plugin/editor/vscode/dist/extension/server/plugin/editor/engine/server.cjs");

const workspace = new Workspace();
cpSync(resolve("plugin/editor/vscode/demo"), workspace.at("demo"), { recursive: true });
const editor = await Editor.start(workspace, [SERVER]);
try {
  await editor.type("demo/protocol.ts");
  await editor.until(() => editor.codes("demo/protocol.ts").length + editor.log.length > 0);
  const codes = editor.codes("demo/protocol.ts");
  if (!codes.includes("RVN301")) {
    throw new Error(`The extension's server did not report RVN301: ${[...codes, ...editor.log].join("\n")}`);
  }
  process.stdout.write(`The extension's server finds ${codes.join(", ")} in the demo.\n`);
} finally {
  await editor.stop();
  workspace.remove();
}
