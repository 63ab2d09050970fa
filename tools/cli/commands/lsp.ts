import type { Command } from "commander";
import type { Run } from "../context.ts";

export function declareLsp(program: Command, run: Run): void {
  program
    .command("lsp")
    .summary("serve editors: diagnostics, fixes and explanations where the protocol is written")
    .description(
      "Speaks the Language Server Protocol on standard input and output, for as long as the editor does. Editors start it; " +
        "docs/guides/editors.md says how to set them up.",
    )
    .option("--stdio", "use standard input and output, as it always does; some editors say so")
    .option("--clientProcessId <pid>", "the editor's process; the server ends when that is gone")
    .addHelpText("after", "\nExample, for an editor's settings:\n  npx riven lsp --stdio")
    .action((_options: object, command: Command) =>
      run(command, async ({ io }) => {
        // No other command has to load it.
        const { serveStandardStreams } = await import("../../../plugin/editor/lsp/serveStandardStreams.ts");
        await serveStandardStreams(io.version);
        return { diagnostics: [], root: io.cwd, text: "", result: null };
      }),
    );
}
