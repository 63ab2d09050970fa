/** End-to-end tests of the plugin in real TypeScript servers. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { messageOf } from "../../../../plugin/editor/messageOf.ts";
import { withPlanMarks } from "../../../../plugin/editor/engine/planMarks.ts";
import { compile } from "../../../../plugin/compile.ts";
import { TypeScriptServer, type FileChanges } from "../../../../bench/editorLatency/typescriptServer.ts";
import { fixtureFolder } from "../../../support/fixtureFolders.ts";
import { installRiven } from "./installRiven.ts";
import { analysisProcessIn, applied, fixesAt, LEDGER, logOptions } from "./ledger.ts";

const FIXTURES = ["acks-without-key", "banned-in-the-downstream-component", "marks-by-label"];

/** With a plan, a role that is not exported gets a warning from the analysis and an error from the emitter. */
const HIDDEN = `import { On, Role, type Ref } from "riven";

@Role({ external: true })
abstract class Guest {
  abstract visits(m: { n: number }): void;
}

@Role()
export class Lobby {
  private readonly visits = new Map<string, number>();

  @On() enter(m: { name: string }, from: Ref<Guest>): void {
    const n = (this.visits.get(m.name) ?? 0) + 1;
    this.visits.set(m.name, n);
    from.visits({ n });
  }
}
`;

const LOBBY_PLAN = `import { plan } from "riven";
import { Lobby } from "./protocol.ts";

export default plan(Lobby, { main: { by: "name", into: 2 } });
export const network = "unordered";
`;

let scratch: string;
let project: string;

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-tsserver-")));
  project = join(scratch, "project");
  installRiven(project);
  for (const name of FIXTURES) {
    cpSync(fixtureFolder(name), join(project, name), { recursive: true });
  }
  write("ledger/protocol.ts", LEDGER);
  write("later/protocol.ts", LEDGER);
  write("later/tsconfig.json", JSON.stringify({ extends: "../tsconfig.json" }));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function write(file: string, text: string): string {
  const path = join(project, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Converts a diagnostic to the form that the server sends. */
function sent({ code, span, ...diagnostic }: Diagnostic): object {
  return {
    code: Number(code.slice(3)),
    start: { line: span.line, offset: span.column },
    end: { line: span.endLine, offset: span.endColumn },
    text: expect.stringContaining(messageOf({ code, span, ...diagnostic })) as string,
  };
}

describe.each(["typescript", "typescript-5.9"] as const)("the plugin in %s", (typescript) => {
  let server: TypeScriptServer;
  let log: string;
  let ledger: string;

  beforeAll(() => {
    [log, ledger] = [join(scratch, `${typescript}.log`), join(project, "ledger/protocol.ts")];
    server = new TypeScriptServer(typescript, project, logOptions(log));
  });
  afterAll(() => server.stop());

  const opened = new Set<string>();
  afterEach(() => {
    for (const file of opened) server.send("close", { file });
    opened.clear();
  });

  /** Opens a file, or replaces its text if it is open. */
  const open = (file: string, fileContent?: string): void => {
    opened.add(file);
    server.send("open", { file, fileContent });
  };
  const codesIn = async (file: string): Promise<readonly number[]> =>
    (await server.settledDiagnostics(file)).map(({ code }) => code);
  /** Waits until a refresh, and no request of the test, has led to these codes. */
  const untilCodes = (file: string, codes: readonly number[]): Promise<unknown> =>
    server.diagnosticsOnce(file, (all) => all.map(({ code }) => code).join() === codes.join());

  // This comes first, because the server also asks for a refresh some time after files are closed or written.
  test("asks for no refresh after an edit that changes no diagnostic", async () => {
    open(ledger);
    await server.settledDiagnostics(ledger);
    const before = server.refreshes;
    server.send("change", { file: ledger, line: 1, offset: 1, endLine: 1, endOffset: 1, insertString: "\n" });
    expect(await server.settledDiagnostics(ledger)).toMatchObject([{ code: 111, start: { line: 6 } }]);
    expect(server.refreshes).toBe(before);
  });

  test.each(FIXTURES)("reports the same diagnostics as riven check for %s", async (name) => {
    const compiled = compile(join(project, name));
    const diagnostics = withPlanMarks(compiled.diagnostics, compiled.plans);
    for (const part of ["protocol.ts", "riven.plan.ts"]) {
      const file = join(project, name, part);
      open(file);
      const expected = diagnostics.filter(({ span }) => span.file === `${name}/${part}`);
      expect(await server.settledDiagnostics(file)).toMatchObject(expected.map(sent));
    }
    expect(diagnostics.length).toBeGreaterThan(0);
  });

  test("offers the confirmed fixes of a refusal at its entry of the plan", async () => {
    const folder = join(project, "marks-by-label");
    const file = join(folder, "riven.plan.ts");
    open(file);
    const [refusal] = await server.settledDiagnostics(file);
    const expected = compile(folder, { fixes: true }).diagnostics[0]?.fixes.map(({ title }) => title);
    expect(expected).not.toHaveLength(0);
    expect((await fixesAt(server, file, refusal)).map(({ description }) => description)).toEqual(expected);
  });

  test("fixes all diagnostics, but only in the text that was analysed", async () => {
    const fixAll = async (): Promise<readonly FileChanges[]> => {
      const request = { scope: { type: "file", args: { file: ledger } }, fixId: "riven" };
      return (await server.request<{ readonly changes: FileChanges[] }>("getCombinedCodeFix", request)).changes;
    };
    open(ledger, LEDGER);
    const [diagnostic] = await server.settledDiagnostics(ledger);
    expect(await fixesAt(server, ledger, diagnostic)).toMatchObject([{ fixId: "riven" }, { fixId: "riven" }]);
    expect(applied(LEDGER, await fixAll())).toBe(LEDGER.replace("total = 0", "private total = 0"));
    open(ledger, `\n${LEDGER}`);
    expect(await fixAll()).toEqual([]);
  });

  test("answers from the last result while the analysis cannot run", async () => {
    open(ledger, LEDGER);
    await server.settledDiagnostics(ledger);
    process.kill(analysisProcessIn(log), "SIGSTOP");
    try {
      open(ledger, LEDGER.replace("  total = 0;", "  tally = 0;\n$&"));
      expect(await server.diagnostics(ledger)).toMatchObject([{ code: 111, start: { line: 6, offset: 3 } }]);
    } finally {
      process.kill(analysisProcessIn(log), "SIGCONT");
    }
    open(ledger, LEDGER.replace("total = 0", "private total = 0"));
    await untilCodes(ledger, []);
  });

  test("keeps its diagnostics when the server first checks the visible part of a long file", async () => {
    open(ledger, LEDGER);
    await server.settledDiagnostics(ledger);
    open(ledger, LEDGER + "\n".repeat(500));
    const checked = server.event("regionSemanticDiag");
    const ranges = [{ startLine: 5, startOffset: 1, endLine: 6, endOffset: 1 }];
    server.send("geterr", { files: [{ file: ledger, ranges }], delay: 0 });
    expect(await checked).toMatchObject({ diagnostics: [{ code: 111, start: { line: 5 } }] });
  });

  test.each(["const z: number = 'a';", "if ("])(
    "adds nothing to TypeScript's errors for `%s`, and keeps its earlier diagnostics",
    async (line) => {
      open(ledger, LEDGER);
      expect(await server.settledDiagnostics(ledger)).toMatchObject([{ code: 111, start: { line: 5 } }]);
      open(ledger, LEDGER.replace("m.amount;\n", `m.amount;\n    ${line}\n`));
      expect(await server.settledDiagnostics(ledger)).toMatchObject([{ code: 111, start: { line: 5 } }]);
    },
  );

  test("checks the output only once the protocol is saved", async () => {
    write(`saved-${typescript}/riven.plan.ts`, LOBBY_PLAN);
    const file = write(`saved-${typescript}/protocol.ts`, HIDDEN.replace("abstract class", "export $&"));
    open(file, HIDDEN);
    expect(await codesIn(file)).toEqual([130]);
    writeFileSync(file, HIDDEN);
    await untilCodes(file, [130, 431]);
  });

  test("follows a change on disk to an imported file that is not open", async () => {
    const imported = `amount-${typescript}.ts`;
    write(imported, "export type Amount = number;\n");
    const text = `import type { Amount } from "../${imported}";\n${LEDGER}`
      .replace("total = 0", "private total = 0")
      .replace("amount: number", "amount: number; note: Amount");
    const file = write(`importing-${typescript}/protocol.ts`, text);
    open(file);
    expect(await codesIn(file)).toEqual([]);
    write(imported, "export type Amount = () => number;\n");
    expect(await server.diagnosticsOnce(file, (all) => all.length > 0)).toMatchObject([{ category: "error" }]);
  });

  test("reports a crash of the analysis, and restarts it with the unsaved text after the next edit", async () => {
    open(ledger, LEDGER);
    await server.settledDiagnostics(ledger);
    const crashed = analysisProcessIn(log);
    process.kill(crashed, "SIGKILL");
    const [kept, report] = await server.diagnosticsOnce(ledger, (all) => all.length === 2);
    expect(kept?.code).toBe(111);
    expect(report?.text).toContain("The analysis process ended (SIGKILL)");
    expect(readFileSync(log, "utf8")).toContain("[riven] The analysis process ended (SIGKILL)");
    expect(analysisProcessIn(log)).toBe(crashed);
    open(ledger, LEDGER.replace("total = 0", "private total = 0"));
    expect(await codesIn(ledger)).toEqual([]);
    expect(analysisProcessIn(log)).not.toBe(crashed);
  });

  test("reports nothing while disabled, whether a project was opened before or after", async () => {
    const configure = (enabled: boolean): Promise<unknown> =>
      server.request("configurePlugin", { pluginName: "riven", configuration: { enabled } });
    open(ledger, LEDGER);
    expect(await codesIn(ledger)).toEqual([111]);
    const before = server.refreshes;
    await configure(false);
    expect(server.refreshes).toBeGreaterThan(before);
    expect(await codesIn(ledger)).toEqual([]);
    // This project is opened while the plugin is disabled.
    const later = join(project, "later/protocol.ts");
    open(later);
    expect(await codesIn(later)).toEqual([]);
    await configure(true);
    expect(await codesIn(later)).toEqual([111]);
  });

  test("registers its codes as fixable", async () => {
    open(ledger);
    const codes = await server.request<readonly string[]>("getSupportedCodeFixes", { file: ledger });
    expect(codes).toEqual(expect.arrayContaining(["111", "301"]));
  });
});
