import type { RivenCommand } from "../command.ts";

/** Declares only the help. riven.ts starts the server, without loading the rest of the command line. */
export function declare(command: RivenCommand): void {
  command
    .description(
      "Serves diagnostics, fixes, hovers and code lenses over the Language Server Protocol on standard input " +
        "and output. Editors start this command; see docs/guides/editors.md.",
    )
    .option("--stdio", "accepted for compatibility; the server always uses standard input and output")
    .option("--clientProcessId <pid>", "exit when the editor process with this id exits")
    .addHelpText("after", "\nExample command for an editor's settings:\n  npx --no -- riven lsp --stdio");
}
