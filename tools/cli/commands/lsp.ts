import type { Command } from "commander";
import type { Run } from "../context.ts";

export function declare(command: Command, run: Run): void {
  command
    .description(
      "Serves diagnostics, fixes, hovers and code lenses over the Language Server Protocol on standard input " +
        "and output. Editors start this command; see docs/guides/editors.md.",
    )
    .option("--stdio", "accepted for compatibility; the server always uses standard input and output")
    .option("--clientProcessId <pid>", "exit when the editor process with this id exits")
    .addHelpText("after", "\nExample command for an editor's settings:\n  npx riven lsp --stdio")
    .action(() =>
      run(command, async ({ io }) => {
        // Imported lazily, so that other commands do not load the server.
        const { serveStandardStreams } = await import("../../../plugin/editor/lsp/serveStandardStreams.ts");
        await serveStandardStreams(io.version);
        return { diagnostics: [], root: io.cwd, text: "", result: null };
      }),
    );
}
