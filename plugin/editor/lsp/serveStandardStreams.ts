import { createConnection, ProposedFeatures } from "vscode-languageserver/node";
import { serve } from "./server.ts";

/** Serves the editor that started this process until it sends `exit`. Standard output is reserved for LSP messages. */
export async function serveStandardStreams(version: string): Promise<void> {
  const connection = createConnection(ProposedFeatures.all, process.stdin, process.stdout);
  serve(connection, version);
  await new Promise<void>((resolve) => {
    connection.onExit(resolve);
  });
}
