/**
 * `riven lsp`: translates between the Language Server Protocol and the analysis thread. All results come from the
 * engine, so they match `riven check` and `riven explain`.
 */
import { existsSync } from "node:fs";
import {
  CodeActionKind,
  CodeLensRefreshRequest,
  DidChangeConfigurationNotification,
  DidChangeWatchedFilesNotification,
  FileChangeType,
  InlayHintKind,
  MarkupKind,
  TextDocuments,
  TextDocumentSyncKind,
  type CodeAction,
  type ClientCapabilities,
  type Connection,
  type InitializeResult,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import { AnalysisThread } from "../engine/analysisThread.ts";
import type { Note } from "../engine/notes.ts";
import { quickFixOf, rangeOf, workspaceEditOf, type EditTarget } from "./convert.ts";
import { documentOf, fileOf, findOpen } from "./openDocuments.ts";
import { Publisher } from "./publisher.ts";
import { DEFAULT_SETTINGS, readSettings } from "./settings.ts";

/** The kind of fix-all that editors can run on save. */
const FIX_ALL = `${CodeActionKind.SourceFixAll}.riven`;

/** Commands share one namespace in an editor, which may run a server for each of its folders. */
const TAKE_STEP = `riven.takeStep.${String(process.pid)}`;

const CAPABILITIES: InitializeResult["capabilities"] = {
  textDocumentSync: TextDocumentSyncKind.Incremental,
  codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix, CodeActionKind.RefactorRewrite, FIX_ALL] },
  hoverProvider: true,
  codeLensProvider: {},
  executeCommandProvider: { commands: [TAKE_STEP] },
  inlayHintProvider: true,
};

export function serve(connection: Connection, version: string): void {
  const documents = new TextDocuments(TextDocument);
  const thread = new AnalysisThread((text) => {
    connection.console.error(text);
  });
  thread.load();
  let capabilities: ClientCapabilities = {};
  let settings = DEFAULT_SETTINGS;
  const refreshNotes = (): void => {
    const { codeLens, inlayHint } = capabilities.workspace ?? {};
    // A failed refresh is harmless.
    if (codeLens?.refreshSupport === true) connection.sendRequest(CodeLensRefreshRequest.type).catch(ignore);
    if (inlayHint?.refreshSupport === true) connection.languages.inlayHint.refresh().catch(ignore);
  };
  const { scheduler } = new Publisher(connection, documents, thread, refreshNotes, () => settings);
  const target: EditTarget = {
    get takesDocumentChanges() {
      return capabilities.workspace?.workspaceEdit?.documentChanges === true;
    },
    documentOf: (file) => documentOf(documents, file),
    versionOf: (uri) => documents.get(uri)?.version ?? null,
    exists: (file) => findOpen(documents, file) !== undefined || existsSync(file),
  };

  connection.onInitialize((params): InitializeResult => {
    ({ capabilities } = params);
    settings = readSettings(params.initializationOptions);
    return {
      serverInfo: { name: "riven", version },
      capabilities: CAPABILITIES,
    };
  });

  connection.onInitialized(async () => {
    const { didChangeWatchedFiles, didChangeConfiguration } = capabilities.workspace ?? {};
    if (didChangeWatchedFiles?.dynamicRegistration === true) {
      const watchers = ["**/*.{ts,mts,cts}", "**/{tsconfig*,package}.json"].map((globPattern) => ({ globPattern }));
      await connection.client.register(DidChangeWatchedFilesNotification.type, { watchers });
    }
    if (didChangeConfiguration?.dynamicRegistration === true) {
      await connection.client.register(DidChangeConfigurationNotification.type, { section: "riven" });
    }
  });

  connection.onDidChangeConfiguration(async ({ settings: sent }: { readonly settings: unknown }) => {
    const canAsk = capabilities.workspace?.configuration === true;
    const found: unknown = canAsk ? await connection.workspace.getConfiguration("riven") : sectionOf(sent);
    settings = readSettings(found);
    refreshNotes();
  });

  documents.onDidChangeContent(({ document }) => {
    const file = fileOf(document.uri);
    if (file !== undefined) scheduler.setText(file, document.getText());
  });
  documents.onDidClose(({ document }) => {
    const file = fileOf(document.uri);
    if (file !== undefined) scheduler.setText(file, undefined);
  });
  connection.onDidChangeWatchedFiles(({ changes }) => {
    const files = changes.flatMap(({ uri, type }) => {
      const file = fileOf(uri);
      return file === undefined ? [] : [{ file, kind: CHANGE_KINDS[type] }];
    });
    scheduler.changedOnDisk(files);
  });

  serveCodeActions(connection, documents, thread, target);

  connection.onHover(async ({ textDocument: { uri }, position }) => {
    const [document, file] = [documents.get(uri), fileOf(uri)];
    if (document === undefined || file === undefined) return null;
    const found = await thread.call("describe", file, document.offsetAt(position));
    if (found === undefined) return null;
    return { range: rangeOf(found.span, document), contents: { kind: MarkupKind.Markdown, value: found.markdown } };
  });

  connection.onCodeLens(async ({ textDocument: { uri } }) => {
    const file = settings.codeLenses ? fileOf(uri) : undefined;
    if (file === undefined) return [];
    // An editor that cannot be told about newer lenses has to wait for them.
    const version = target.versionOf(uri);
    const waits = (): boolean =>
      capabilities.workspace?.codeLens?.refreshSupport !== true && target.versionOf(uri) === version;
    while (waits() && (await thread.call("searchSteps", file)) === true);
    const lenses = (await thread.call("lenses", file)) ?? [];
    const document = target.documentOf(file);
    return lenses.map(({ span, text: title, action }) => ({
      range: rangeOf(span, document),
      command: action === undefined ? { title, command: "" } : { title, command: TAKE_STEP, arguments: [file, action] },
    }));
  });

  connection.onExecuteCommand(async ({ arguments: [file, action] = [] }) => {
    const fix = await thread.call("takeStep", file as string, action as NonNullable<Note["action"]>);
    if (fix === undefined) connection.window.showWarningMessage("Riven cannot prove this step for the current code.");
    else await connection.workspace.applyEdit({ label: fix.title, edit: workspaceEditOf(fix.edits, target) });
  });

  connection.languages.inlayHint.on(async ({ textDocument: { uri } }) => {
    const file = settings.inlayHints ? fileOf(uri) : undefined;
    if (file === undefined) return [];
    const notes = await thread.call("hints", file);
    const document = target.documentOf(file);
    return (notes ?? []).map(({ span, text, detail }: Note) => ({
      position: document.positionAt(span.end),
      label: `\u2192 ${text}`,
      kind: InlayHintKind.Type,
      paddingLeft: true,
      ...(detail === "" ? {} : { tooltip: { kind: MarkupKind.Markdown, value: detail } }),
    }));
  });

  connection.onShutdown(async () => {
    scheduler.stop();
    await thread.stop();
  });
  documents.listen(connection);
  connection.listen();
}

function serveCodeActions(
  connection: Connection,
  documents: TextDocuments<TextDocument>,
  thread: AnalysisThread,
  target: EditTarget,
): void {
  connection.onCodeAction(async ({ textDocument: { uri }, range, context }): Promise<CodeAction[]> => {
    const [document, file] = [documents.get(uri), fileOf(uri)];
    if (document === undefined || file === undefined) return [];
    const wants = (kind: string): boolean =>
      context.only === undefined || context.only.some((only) => kind === only || kind.startsWith(`${only}.`));
    const [start, end] = [document.offsetAt(range.start), document.offsetAt(range.end)];
    const actions: CodeAction[] = [];
    if (wants(CodeActionKind.QuickFix)) {
      for (const diagnostic of (await thread.call("fixesAt", file, start, end)) ?? []) {
        const { line } = document.positionAt(diagnostic.span.start);
        const known = context.diagnostics.find(
          ({ code, range: at }) => code === diagnostic.code && at.start.line === line,
        );
        actions.push(...diagnostic.fixes.map((fix) => quickFixOf(diagnostic, fix, known, target)));
      }
    }
    if (wants(CodeActionKind.RefactorRewrite)) {
      for (const { title, edits } of (await thread.call("stepsAt", file, start)) ?? []) {
        actions.push({ title, kind: CodeActionKind.RefactorRewrite, edit: workspaceEditOf(edits, target) });
      }
    }
    // Fix-all compiles every fix in sequence, so compute it only on explicit request.
    if (context.only?.some((only) => FIX_ALL === only || FIX_ALL.startsWith(`${only}.`)) === true) {
      const edits = (await thread.call("fixAll", file)) ?? [];
      if (edits.length > 0) {
        actions.push({ title: "Fix all Riven diagnostics", kind: FIX_ALL, edit: workspaceEditOf(edits, target) });
      }
    }
    return actions;
  });
}

function ignore(): void {
  // Refresh requests are best-effort.
}

/**
 * Extracts the `riven` section. Editors without `workspace/configuration` send either all settings or only that
 * section.
 */
function sectionOf(sent: unknown): unknown {
  return typeof sent === "object" && sent !== null && "riven" in sent ? sent.riven : sent;
}

const CHANGE_KINDS: Readonly<Record<FileChangeType, DiskChange["kind"]>> = {
  [FileChangeType.Created]: "created",
  [FileChangeType.Changed]: "written",
  [FileChangeType.Deleted]: "deleted",
};
