/** A simulated editor that talks JSON-RPC to `riven lsp` in a child process. */
import { spawn, type ChildProcess } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { TextDocument } from "vscode-languageserver-textdocument";
import {
  createProtocolConnection,
  StreamMessageReader,
  StreamMessageWriter,
  type CodeAction,
  type Diagnostic,
  type ProtocolConnection,
  type PublishDiagnosticsParams,
  type TextEdit,
  type WorkspaceEdit,
} from "vscode-languageserver/node";

/** A temporary project folder. */
export class Workspace {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), "riven-editor-")));

  constructor() {
    const compilerOptions = {
      target: "es2022",
      module: "nodenext",
      strict: true,
      types: [],
      allowImportingTsExtensions: true,
      noEmit: true,
      skipLibCheck: true,
      paths: {
        riven: [join(process.cwd(), "decorators/index.ts")],
        "riven/runtime": [join(process.cwd(), "runtime/entry/index.ts")],
      },
    };
    this.write("tsconfig.json", JSON.stringify({ compilerOptions }));
    this.write("package.json", `{ "type": "module" }`);
  }

  at(path: string): string {
    return join(this.folder, path);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text);
  }

  read(path: string): string {
    return readFileSync(this.at(path), "utf8");
  }

  /** Removes a file, or by default the whole folder. */
  remove(path = "."): void {
    rmSync(this.at(path), { recursive: true, force: true });
  }
}

export class Editor {
  readonly connection: ProtocolConnection;
  /** The server's log messages. */
  readonly log: string[] = [];
  readonly #workspace: Workspace;
  readonly #server: ChildProcess;
  readonly #versions = new Map<string, number>();
  readonly #diagnostics = new Map<string, readonly Diagnostic[]>();
  readonly #listeners = new Set<() => void>();
  #timesSettled = 0;

  private constructor(workspace: Workspace, command: readonly string[]) {
    this.#workspace = workspace;
    this.#server = spawn(process.execPath, [...command, "lsp", "--stdio"], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const { stdin, stdout } = this.#server;
    if (stdin === null || stdout === null) throw new Error("The server has no streams.");
    this.connection = createProtocolConnection(new StreamMessageReader(stdout), new StreamMessageWriter(stdin));
    this.connection.onNotification("window/logMessage", ({ message }: { readonly message: string }) => {
      this.log.push(message);
      this.#notify();
    });
    this.connection.onNotification("textDocument/publishDiagnostics", (params: PublishDiagnosticsParams) => {
      this.#diagnostics.set(params.uri, params.diagnostics);
      this.#notify();
    });
    this.connection.onRequest("workspace/codeLens/refresh", () => {
      this.#timesSettled += 1;
      this.#notify();
      return null;
    });
    this.connection.listen();
  }

  /** @param command The Node arguments that run `riven`. The default runs the repository's sources. */
  static async start(workspace: Workspace, command: readonly string[] = fromSources()): Promise<Editor> {
    const editor = new Editor(workspace, command);
    await editor.connection.sendRequest("initialize", {
      processId: process.pid,
      rootUri: pathToFileURL(workspace.folder).href,
      capabilities: { workspace: { workspaceEdit: { documentChanges: true }, codeLens: { refreshSupport: true } } },
    });
    await editor.connection.sendNotification("initialized", {});
    return editor;
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.#server.once("exit", resolve));
    await this.connection.sendRequest("shutdown");
    await this.connection.sendNotification("exit");
    await ended;
    this.connection.dispose();
  }

  /** Terminates the server's analysis thread. */
  endAnalysis(): void {
    this.#server.kill("SIGUSR2");
  }

  /** Opens a file, or replaces all its text when it is open, without saving. */
  async type(path: string, text = this.#workspace.read(path)): Promise<void> {
    const uri = this.uri(path);
    const version = (this.#versions.get(uri) ?? 0) + 1;
    this.#versions.set(uri, version);
    await (version === 1
      ? this.connection.sendNotification("textDocument/didOpen", {
          textDocument: { uri, languageId: "typescript", version, text },
        })
      : this.connection.sendNotification("textDocument/didChange", {
          textDocument: { uri, version },
          contentChanges: [{ text }],
        }));
  }

  async close(path: string): Promise<void> {
    const uri = this.uri(path);
    this.#versions.delete(uri);
    await this.connection.sendNotification("textDocument/didClose", { textDocument: { uri } });
  }

  /** Applies a change, and waits until the server has published all resulting diagnostics. */
  async settled(change: () => Promise<void>): Promise<void> {
    await change();
    // The server rejects this at once, so a refresh for an earlier edit arrives before the response.
    await this.connection.sendRequest("riven/unknown").catch(() => undefined);
    const before = this.#timesSettled;
    await this.until(() => this.#timesSettled > before);
  }

  /** Returns the first lenses that a file has. Like an editor, it asks again after each refresh. */
  async lenses(path: string): Promise<readonly unknown[]> {
    for (;;) {
      const before = this.#timesSettled;
      const textDocument = { uri: this.uri(path) };
      const lenses = await this.connection.sendRequest<readonly unknown[]>("textDocument/codeLens", { textDocument });
      if (lenses.length > 0) return lenses;
      await this.until(() => this.#timesSettled > before);
    }
  }

  diagnostics(path: string): readonly Diagnostic[] {
    return this.#diagnostics.get(this.uri(path)) ?? [];
  }

  codes(path: string): readonly unknown[] {
    return this.diagnostics(path).map(({ code }) => code);
  }

  /** Waits until a message from the server makes the condition true. Only Jest's timeout limits the wait. */
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await new Promise<void>((resolve) => {
        this.#listeners.add(resolve);
      });
    }
  }

  /** Returns the code actions at the first occurrence of `at` in the file on disk. */
  async actions(path: string, at: string, only?: string): Promise<readonly CodeAction[]> {
    const position = this.position(path, at);
    return this.connection.sendRequest("textDocument/codeAction", {
      textDocument: { uri: this.uri(path) },
      range: { start: position, end: position },
      context: { diagnostics: this.diagnostics(path), ...(only === undefined ? {} : { only: [only] }) },
    });
  }

  position(path: string, at: string): { readonly line: number; readonly character: number } {
    const text = this.#workspace.read(path);
    const offset = text.indexOf(at);
    if (offset < 0) throw new Error(`${path} has no ${at}.`);
    return TextDocument.create("", "", 0, text).positionAt(offset);
  }

  /** Applies a workspace edit to the files on disk. */
  apply({ documentChanges = [] }: WorkspaceEdit): void {
    for (const change of documentChanges) {
      if ("kind" in change) {
        if (change.kind === "create") writeFileSync(fileURLToPath(change.uri), "");
        continue;
      }
      const file = fileURLToPath(change.textDocument.uri);
      const document = TextDocument.create("", "", 0, readFileSync(file, "utf8"));
      writeFileSync(file, TextDocument.applyEdits(document, change.edits as TextEdit[]));
    }
  }

  /** Spells a URI as VS Code does, which escapes more than Node, and writes the drive in lower case. */
  uri(path: string): string {
    return pathToFileURL(this.#workspace.at(path))
      .href.replace(/(?<=^file:\/\/\/)([A-Z]):/, (_, drive: string) => `${drive.toLowerCase()}%3A`)
      .replaceAll("@", "%40");
  }

  #notify(): void {
    const waiting = [...this.#listeners];
    this.#listeners.clear();
    for (const listener of waiting) listener();
  }
}

/** Returns the Node arguments that run `riven` from source, with support for {@link Editor.endAnalysis}. */
function fromSources(): readonly string[] {
  const endThreads = pathToFileURL(join(process.cwd(), "test/plugin/editor/lsp/endThreads.mjs")).href;
  return ["--import", endThreads, "--import", "tsx", "tools/cli/riven.ts"];
}
