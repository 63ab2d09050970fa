/** Starts `riven lsp` for each workspace folder that uses Riven. */
const vscode = require("vscode");
const { LanguageClient, TransportKind } = require("vscode-languageclient/node");
const { commandOf, findServer } = require("./findServer.cjs");

/** @type {Map<string, LanguageClient>} Keyed by the URI of the workspace folder. */
const clients = new Map();
let output;

/** Returns the open TypeScript documents of a workspace folder. */
function documentsIn(folder) {
  return vscode.workspace.textDocuments.filter(
    ({ uri, languageId }) =>
      languageId === "typescript" && vscode.workspace.getWorkspaceFolder(uri)?.uri.toString() === folder.uri.toString(),
  );
}

function choiceFor(folder) {
  const settings = vscode.workspace.getConfiguration("riven", folder.uri);
  return {
    path: settings.get("server.path", ""),
    source: settings.get("server.source", "workspace"),
    isTrusted: vscode.workspace.isTrusted,
  };
}

/** Makes the link of a code open its local page in the Markdown preview, and not as source text. */
function withRenderedPage(diagnostic) {
  const { value, target } = diagnostic.code ?? {};
  if (target?.scheme !== "file") return diagnostic;
  const query = encodeURIComponent(JSON.stringify([target]));
  return Object.assign(diagnostic, {
    code: { value, target: vscode.Uri.parse(`command:markdown.showPreviewToSide?${query}`) },
  });
}

async function start(folder) {
  const documents = documentsIn(folder);
  const files = documents.map(({ uri }) => uri.fsPath);
  const server = findServer(folder.uri.fsPath, files, choiceFor(folder));
  // Avoid the server's memory cost in projects that do not use Riven.
  if (server.kind === "bundled" && !documents.some((document) => /["']riven["']/.test(document.getText()))) return;
  const run = {
    module: commandOf(server.folder),
    args: ["lsp"],
    transport: TransportKind.stdio,
    options: { cwd: folder.uri.fsPath },
  };
  const settings = vscode.workspace.getConfiguration("riven", folder.uri);
  const client = new LanguageClient(
    "riven",
    "Riven",
    { run, debug: run },
    {
      documentSelector: [{ scheme: "file", language: "typescript", pattern: `${folder.uri.fsPath}/**/*` }],
      workspaceFolder: folder,
      outputChannel: output,
      initializationOptions: {
        codeLenses: settings.get("codeLenses.enabled", true),
        inlayHints: settings.get("inlayHints.enabled", true),
        typeErrors: settings.get("typeErrors.enabled", false),
      },
      middleware: { handleDiagnostics: (uri, diagnostics, next) => next(uri, diagnostics.map(withRenderedPage)) },
      synchronize: { configurationSection: "riven" },
    },
  );
  clients.set(folder.uri.toString(), client);
  output.info(`${folder.uri.fsPath} is served by ${server.folder} (${server.kind}).`);
  await client.start();
}

/** Starts a server for each folder. A failure in one folder does not affect the others. */
async function startAll(folders) {
  for (const folder of folders) {
    if (clients.has(folder.uri.toString())) continue;
    try {
      await start(folder);
    } catch (error) {
      clients.delete(folder.uri.toString());
      output.error(`${folder.uri.fsPath}: ${error instanceof Error ? (error.stack ?? error.message) : error}`);
      void vscode.window.showErrorMessage(
        `Riven could not be started for ${folder.name}. See the "Riven" output channel.`,
      );
    }
  }
  await switchPlugin(clients.size === 0);
}

async function stop(address) {
  const client = clients.get(address);
  clients.delete(address);
  if (client?.isRunning()) await client.stop();
}

async function restart() {
  await Promise.all([...clients.keys()].map(stop));
  await startAll(vscode.workspace.workspaceFolders ?? []);
}

/** Toggles Riven's tsserver plugin, which would duplicate the language server's diagnostics. */
async function switchPlugin(enabled) {
  const typescript = await vscode.extensions.getExtension("vscode.typescript-language-features")?.activate();
  typescript?.getAPI?.(0)?.configurePlugin("riven", { enabled });
}

exports.activate = async (context) => {
  output = vscode.window.createOutputChannel("Riven", { log: true });
  const startWhereNeeded = ({ uri, languageId }) => {
    const folder = languageId === "typescript" ? vscode.workspace.getWorkspaceFolder(uri) : undefined;
    return folder === undefined || clients.has(folder.uri.toString()) ? undefined : startAll([folder]);
  };
  context.subscriptions.push(
    output,
    vscode.commands.registerCommand("riven.restart", restart),
    vscode.workspace.onDidChangeWorkspaceFolders(async ({ added, removed }) => {
      await Promise.all(removed.map(({ uri }) => stop(uri.toString())));
      await startAll(added);
    }),
    vscode.workspace.onDidOpenTextDocument(startWhereNeeded),
    vscode.workspace.onDidSaveTextDocument(startWhereNeeded),
    vscode.workspace.onDidGrantWorkspaceTrust(restart),
    vscode.workspace.onDidChangeConfiguration(async (event) => {
      if (event.affectsConfiguration("riven.server")) await restart();
    }),
  );
  await startAll(vscode.workspace.workspaceFolders ?? []);
};

exports.deactivate = () => Promise.all([...clients.keys()].map(stop));
