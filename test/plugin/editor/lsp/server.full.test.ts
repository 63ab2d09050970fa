/** End-to-end tests of the language server through a simulated editor. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import type { CodeAction, TextDocumentEdit, TextEdit } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { Editor, Workspace } from "./editor.ts";
import { nightlyOnly } from "../../../support/tier.ts";

const BANK = `import { Durable, On, Role, peers, type Ref } from "riven";
@Role({ external: true })
export abstract class Customer {
  abstract done(m: { account: string }): void;
}
@Role()
export class Bank {
  @Durable() #audits = 0;
  private readonly balances = new Map<string, number>();
  private readonly customers = peers(() => Customer);
  @On() deposit(m: { account: string; amount: number }, from: Ref<Customer>): void {
    this.balances.set(m.account, (this.balances.get(m.account) ?? 0) + m.amount);
    from.done({ account: m.account });
  }
  @On() audit(m: { account: string }): void {
    this.#audits += 1;
    this.customers.at(m.account).done(m);
  }
}
`;

/** The same protocol without diagnostics. */
const TIDY_BANK = BANK.replace("#audits", "private audits").replace("#audits", "audits");
const PLAN_IMPORTS = `import { plan } from "riven";\nimport { Bank } from "./protocol.ts";\n`;

/** The tests share one server, and each uses its own folder. */
const workspace = new Workspace();
let editor: Editor;
beforeAll(async () => {
  editor = await Editor.start(workspace);
});
afterAll(async () => {
  await editor.stop();
  workspace.remove();
});

describe("riven lsp", () => {
  it("places a diagnostic and its fix in unsaved text, under an escaped URI and with any line terminator", async () => {
    const path = "@acme/protocol.ts";
    const text = `// pasted\u2028\n${BANK}`.replaceAll("\n", "\r");
    workspace.write(path, TIDY_BANK);
    await editor.settled(() => editor.type(path, text));
    const document = TextDocument.create("", "", 0, text);
    const range = editor.diagnostics(path)[0]?.range;
    expect(document.getText(range)).toBe("#audits");
    const [action] = await editor.connection.sendRequest<readonly CodeAction[]>("textDocument/codeAction", {
      textDocument: { uri: editor.uri(path) },
      range,
      context: { diagnostics: [], only: ["quickfix"] },
    });
    const [change] = (action?.edit?.documentChanges ?? []) as readonly TextDocumentEdit[];
    expect(change?.textDocument).toEqual({ uri: editor.uri(path), version: 1 });
    const fixed = TextDocument.applyEdits(document, change?.edits as TextEdit[]);
    expect(fixed).toBe(`// pasted\u2028\n${TIDY_BANK}`.replaceAll("\n", "\r"));
    await editor.close(path);
  });

  it("reports and fixes a diagnostic, and the result compiles", async () => {
    workspace.write("fixed/protocol.ts", BANK);
    await editor.type("fixed/protocol.ts");
    await editor.until(() => editor.codes("fixed/protocol.ts").length > 0);
    const [diagnostic] = editor.diagnostics("fixed/protocol.ts");
    expect(diagnostic?.codeDescription?.href).toContain(`${String(diagnostic?.code)}.md`);
    const [all] = await editor.actions("fixed/protocol.ts", "#audits", "source.fixAll");
    expect(JSON.stringify(all?.edit)).toContain("private audits = 0;");
    const action = (await editor.actions("fixed/protocol.ts", "#audits")).find(
      ({ isPreferred }) => isPreferred === true,
    );
    editor.apply(action?.edit ?? {});
    expect(workspace.read("fixed/protocol.ts")).toContain("private audits = 0;");
    await editor.type("fixed/protocol.ts");
    await editor.until(() => editor.codes("fixed/protocol.ts").length === 0);
    for (const typescript of [...nightlyOnly("typescript-5.9", "typescript"), "typescript-7"]) {
      const tsc = join(process.cwd(), "node_modules", typescript, "bin/tsc");
      const { status, stdout } = spawnSync(process.execPath, [tsc, "-p", workspace.folder], { encoding: "utf8" });
      expect({ typescript, status, stdout }).toEqual({ typescript, status: 0, stdout: "" });
    }
  });

  it("shows hovers, lenses and hints, and creates a plan with a safe step", async () => {
    // With two kinds of message to one customer, the move would reorder them.
    workspace.write("planned/protocol.ts", TIDY_BANK.replace("    this.customers.at(m.account).done(m);\n", ""));
    await editor.settled(() => editor.type("planned/protocol.ts"));
    const textDocument = { uri: editor.uri("planned/protocol.ts") };
    const position = editor.position("planned/protocol.ts", "deposit");
    const hover = await editor.connection.sendRequest("textDocument/hover", { textDocument, position });
    expect(hover).toMatchObject({ contents: { kind: "markdown" } });
    expect(JSON.stringify(hover)).toContain("Can move to a separate component");
    const lenses = await editor.lenses("planned/protocol.ts");
    expect(JSON.stringify(lenses)).toContain("move deposit to a separate component");
    const step = (await editor.actions("planned/protocol.ts", "deposit", "refactor")).find(({ title }) =>
      title.includes("move deposit to"),
    );
    editor.apply(step?.edit ?? {});
    expect(workspace.read("planned/riven.plan.ts")).toContain(`deposit: { moves: ["deposit"] }`);
    const changes = [{ uri: editor.uri("planned/riven.plan.ts"), type: 1 }];
    await editor.connection.sendNotification("workspace/didChangeWatchedFiles", { changes });
    const range = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
    const hints = await editor.connection.sendRequest("textDocument/inlayHint", { textDocument, range });
    expect(JSON.stringify(hints)).toContain("→ deposit");
    expect(editor.codes("planned/protocol.ts")).toEqual([]);
  });

  it("promises no step that would reorder messages", async () => {
    workspace.write("ordered/protocol.ts", TIDY_BANK);
    await editor.settled(() => editor.type("ordered/protocol.ts"));
    const textDocument = { uri: editor.uri("ordered/protocol.ts") };
    const position = editor.position("ordered/protocol.ts", "deposit");
    const hover = await editor.connection.sendRequest("textDocument/hover", { textDocument, position });
    expect(JSON.stringify(hover)).toMatch(/Cannot move to a separate component.*RVN380/);
    expect(JSON.stringify(await editor.lenses("ordered/protocol.ts"))).not.toContain("move deposit to");
    await editor.close("ordered/protocol.ts");
  });

  it("omits TypeScript's errors, and keeps its own while a line is incomplete", async () => {
    workspace.write("half/protocol.ts", BANK);
    const shownFor = async (line: string): Promise<unknown> => {
      await editor.settled(() =>
        editor.type("half/protocol.ts", BANK.replace("    from.done", `${line}    from.done`)),
      );
      return editor.codes("half/protocol.ts");
    };
    const before = await shownFor("");
    expect(before).not.toEqual([]);
    expect(await shownFor("const z: number = 'a';\n")).toEqual(before);
    expect(await shownFor("if (\n")).toEqual(before);
    await editor.close("half/protocol.ts");
  });

  it("survives incomplete code, a broken plan and deleted files", async () => {
    workspace.write("typed/protocol.ts", TIDY_BANK);
    workspace.write("typed/riven.plan.ts", `${PLAN_IMPORTS}export default plan(Bank, { a: { mo`);
    workspace.write("other/protocol.ts", BANK);
    workspace.write("other/tsconfig.json", `{ "compilerOptions": { "strict": `);
    const settings = { riven: { codeLenses: { enabled: false }, typeErrors: { enabled: true } } };
    await editor.connection.sendNotification("workspace/didChangeConfiguration", { settings });
    await editor.type("typed/riven.plan.ts");
    await editor.until(() => editor.codes("typed/riven.plan.ts").includes("RVN100"));
    const whole = workspace.read("typed/protocol.ts");
    for (const length of [whole.length - 2, 700, 420, 60, 0])
      await editor.type("typed/protocol.ts", whole.slice(0, length));
    await editor.type("other/protocol.ts");
    await editor.until(() => editor.codes("other/tsconfig.json").includes("RVN400"));
    await editor.type("typed/riven.plan.ts", `${PLAN_IMPORTS}export default plan(Bank, { main: { into: 3 } });\n`);
    await editor.type("typed/protocol.ts", whole);
    const textDocument = { uri: editor.uri("typed/protocol.ts") };
    expect(await editor.connection.sendRequest("textDocument/codeLens", { textDocument })).toEqual([]);
    await editor.until(() => editor.codes("typed/riven.plan.ts").every((code) => code !== "RVN100"));
    expect(editor.log).toEqual([]);

    // When a file is deleted on disk, the open document still applies.
    workspace.remove("typed/protocol.ts");
    const changes = [{ uri: editor.uri("typed/protocol.ts"), type: 3 }];
    await editor.connection.sendNotification("workspace/didChangeWatchedFiles", { changes });

    // This nesting overflows TypeScript's stack. The server logs the failure and recovers on the next edit.
    await editor.type("typed/protocol.ts", `${whole}const deep = ${"(".repeat(100_000)}`);
    await editor.until(() => editor.log.some((line) => line.includes("The analysis failed")));
    await editor.type(
      "typed/protocol.ts",
      whole.replace("m.amount);", "m.amount + (new WeakRef(m).deref()?.amount ?? 0));"),
    );
    await editor.until(() => editor.codes("typed/protocol.ts").includes("RVN102"));
  });

  it("restarts a crashed analysis thread with the unsaved texts", async () => {
    workspace.write("died/protocol.ts", TIDY_BANK);
    await editor.type("died/protocol.ts", BANK);
    await editor.until(() => editor.codes("died/protocol.ts").length > 0);
    editor.endAnalysis();
    await editor.until(() => editor.log.some((line) => line.includes("The analysis thread exited")));
    // The file on disk has no diagnostic, so this fix must come from the unsaved text.
    const actions = await editor.actions("died/protocol.ts", "private audits");
    expect(actions.map(({ title }) => title)).toContain("Replace `#audits` with `private audits`");
    await editor.type("died/protocol.ts", TIDY_BANK);
    await editor.until(() => editor.codes("died/protocol.ts").length === 0);
  });
});
