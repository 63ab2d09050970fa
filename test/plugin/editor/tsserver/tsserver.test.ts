/** One path through the plugin in a real TypeScript server. */
import { readFileSync } from "node:fs";
import { TypeScriptServer } from "../../../../bench/editorLatency/typescriptServer.ts";
import { Workspace } from "../lsp/editor.ts";
import { installRiven, PLUGIN } from "./installRiven.ts";
import { analysisProcessIn, applied, fixesAt, LEDGER, logOptions } from "./ledger.ts";

const project = new Workspace();
const [file, log] = [project.at("ledger/protocol.ts"), project.at("server.log")];
let server: TypeScriptServer;

beforeAll(() => {
  installRiven(project.folder);
  project.write("ledger/protocol.ts", LEDGER.replace("total = 0", "private total = 0"));
  server = new TypeScriptServer("typescript", project.folder, logOptions(log));
});
afterAll(async () => {
  await server.stop();
  project.remove();
});

test("the server loads a small file, which imports only Node's modules", () => {
  const bundle = readFileSync(project.at(`node_modules/riven/${PLUGIN}`), "utf8");
  const imported = [...bundle.matchAll(/\b(?:require|import)\((.*?)\)/g)].map(([, name]) => name);
  expect(new Set(imported)).toEqual(
    new Set(["child_process", "fs", "os", "path", "url"].map((name) => `"node:${name}"`)),
  );
  expect(bundle.length).toBeLessThan(100_000);
});

test("the server answers every request while the analysis is suspended, and refreshes once it has run", async () => {
  server.send("open", { file, fileContent: LEDGER });
  // The request that starts the analysis does not wait for it.
  expect(await server.diagnostics(file)).toEqual([]);
  await server.diagnosticsOnce(file, (all) => all.length > 0);

  const edited = `// A new line.\n${LEDGER}`;
  process.kill(analysisProcessIn(log), "SIGSTOP");
  try {
    server.send("open", { file, fileContent: edited });
    const [moved] = await server.diagnostics(file);
    expect(moved).toMatchObject({ code: 111, start: { line: 6, offset: 3 }, end: { line: 6, offset: 8 } });
    expect(await fixesAt(server, file, moved)).toEqual([]);
    expect(await server.request("completionInfo", { file, line: 9, offset: 10 })).toMatchObject({
      entries: [{ name: "deposit" }, { name: "total" }],
    });
  } finally {
    process.kill(analysisProcessIn(log), "SIGCONT");
  }

  const [diagnostic] = await server.settledDiagnostics(file);
  const fixes = await fixesAt(server, file, diagnostic);
  expect(fixes.map(({ description }) => description)).toEqual(["Make `total` private", "Disable RVN111 for this line"]);
  const repaired = applied(edited, fixes[0]?.changes);
  expect(repaired).toBe(edited.replace("total = 0", "private total = 0"));
  server.send("open", { file, fileContent: repaired });
  await server.diagnosticsOnce(file, (all) => all.length === 0);
});
