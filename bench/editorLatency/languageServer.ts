/** An LSP client for the built `riven lsp`, which runs in a child process. */
import { spawn, type ChildProcess } from "node:child_process";
import { pathToFileURL } from "node:url";
import {
  createProtocolConnection,
  StreamMessageReader,
  StreamMessageWriter,
  type ProtocolConnection,
} from "vscode-languageserver/node";
import type { Checker } from "./checker.ts";

export class LanguageServer implements Checker {
  readonly #process: ChildProcess;
  readonly #connection: ProtocolConnection;
  readonly #uri: string;
  #version = 0;
  #onSettled: (() => void) | undefined;

  private constructor(file: string) {
    this.#uri = pathToFileURL(file).href;
    this.#process = spawn(process.execPath, ["dist/tools/cli/riven.js", "lsp", "--stdio"], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const { stdin, stdout } = this.#process;
    if (stdin === null || stdout === null) throw new Error("The server has no streams.");
    this.#connection = createProtocolConnection(new StreamMessageReader(stdout), new StreamMessageWriter(stdin));
    this.#connection.listen();
  }

  static async start(file: string): Promise<LanguageServer> {
    const server = new LanguageServer(file);
    server.#connection.onRequest("workspace/codeLens/refresh", () => server.#onSettled?.() ?? null);
    const capabilities = { workspace: { codeLens: { refreshSupport: true } } };
    await server.#connection.sendRequest("initialize", { processId: process.pid, rootUri: null, capabilities });
    await server.#connection.sendNotification("initialized", {});
    return server;
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  async check(text: string): Promise<void> {
    const published = new Promise<void>((resolve) => {
      const listener = this.#connection.onNotification(
        "textDocument/publishDiagnostics",
        ({ uri }: { readonly uri: string }) => {
          if (uri !== this.#uri) return;
          listener.dispose();
          resolve();
        },
      );
    });
    this.#version += 1;
    const { connection, uri, version } = { connection: this.#connection, uri: this.#uri, version: this.#version };
    await (version === 1
      ? connection.sendNotification("textDocument/didOpen", {
          textDocument: { uri, languageId: "typescript", version, text },
        })
      : connection.sendNotification("textDocument/didChange", {
          textDocument: { uri, version },
          contentChanges: [{ text }],
        }));
    await published;
  }

  /** Resolves once the server has finished its search for the lenses. */
  settled(): Promise<void> {
    return new Promise((resolve) => (this.#onSettled = resolve));
  }

  /** @throws Error if there is no hover at the position. */
  async ask(
    request: "hover" | "codeLens",
    position: { readonly line: number; readonly character: number },
  ): Promise<void> {
    const answer = await this.#connection.sendRequest(`textDocument/${request}`, {
      textDocument: { uri: this.#uri },
      position,
    });
    if (answer === null) throw new Error(`The server has no ${request}.`);
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.#process.once("exit", resolve));
    await this.#connection.sendRequest("shutdown");
    await this.#connection.sendNotification("exit");
    await ended;
  }
}
