/** End-to-end tests of the plugin in real TypeScript servers. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { messageOf } from "../../../../plugin/editor/messageOf.ts";
import { withPlanMarks } from "../../../../plugin/editor/engine/planMarks.ts";
import { compile } from "../../../../plugin/pipeline.ts";
import { installRiven } from "./installRiven.ts";
import { TypeScriptServer, type ServerDiagnostic, type FileChanges, type Place } from "./typescriptServer.ts";
import { fixtureFolder } from "../../../support/fixtureFolders.ts";
import { longOnly } from "../../../support/tier.ts";

const FIXTURES = ["acks-without-key", "banned-in-the-downstream-component", "marks-by-label"];

const LEDGER = `import { On, Role } from "riven";

@Role()
export class Ledger {
  total = 0;

  @On() deposit(m: { amount: number }): void {
    this.total += m.amount;
  }
}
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
  mkdirSync(join(project, "ledger"));
  writeFileSync(join(project, "ledger/protocol.ts"), LEDGER);
  mkdirSync(join(project, "later"));
  writeFileSync(join(project, "later/protocol.ts"), LEDGER);
  write("later/tsconfig.json", { extends: "../tsconfig.json" });
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function write(file: string, content: object): void {
  writeFileSync(join(project, file), JSON.stringify(content));
}

function offsetOf(text: string, { line, offset }: Place): number {
  return (
    text
      .split("\n")
      .slice(0, line - 1)
      .join("\n").length +
    (line === 1 ? 0 : 1) +
    offset -
    1
  );
}

function applied(text: string, { textChanges }: FileChanges): string {
  return textChanges.reduceRight(
    (changed, { start, end, newText }) =>
      changed.slice(0, offsetOf(text, start)) + newText + changed.slice(offsetOf(text, end)),
    text,
  );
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

describe.each(["typescript", ...longOnly("typescript-5.9")] as const)("the plugin in %s", (typescript) => {
  let server: TypeScriptServer;
  let log: string;

  beforeAll(() => {
    log = join(scratch, `${typescript}.log`);
    server = new TypeScriptServer(typescript, project, log);
  });
  afterAll(() => server.stop());

  const ours = async (file: string): Promise<readonly ServerDiagnostic[]> => {
    const parts = ["semanticDiagnosticsSync", "suggestionDiagnosticsSync"].map((command) =>
      server.request<readonly ServerDiagnostic[]>(command, { file }),
    );
    return (await Promise.all(parts)).flat().filter(({ source }) => source === "riven");
  };

  test.each(FIXTURES)("reports the same diagnostics as riven check for %s", async (name) => {
    const compiled = compile(join(project, name));
    const diagnostics = withPlanMarks(compiled.diagnostics, compiled.plans);
    for (const part of ["protocol.ts", "riven.plan.ts"]) {
      const file = join(project, name, part);
      server.send("open", { file });
      const expected = diagnostics.filter(({ span }) => span.file === `${name}/${part}`);
      expect(await ours(file)).toMatchObject(expected.map(sent));
    }
    expect(diagnostics.length).toBeGreaterThan(0);
  });

  test("offers a fix that removes the diagnostic", async () => {
    const file = join(project, "ledger/protocol.ts");
    server.send("open", { file, fileContent: LEDGER });
    const event = server.event("semanticDiag");
    server.send("geterr", { files: [file], delay: 0 });
    const { diagnostics } = (await event) as { readonly diagnostics: readonly ServerDiagnostic[] };
    const [diagnostic] = diagnostics;
    expect(diagnostics.map(({ code }) => code)).toEqual([111]);

    const place = {
      ...{ file, startLine: diagnostic?.start.line, startOffset: diagnostic?.start.offset },
      ...{ endLine: diagnostic?.end.line, endOffset: diagnostic?.end.offset },
    };
    const fixes = await server.request<
      readonly { readonly description: string; readonly changes: readonly FileChanges[] }[]
    >("getCodeFixes", { ...place, errorCodes: [111] });
    expect(fixes.map(({ description }) => description)).toEqual([
      "Make `total` private",
      "Disable RVN111 for this line",
    ]);
    const scope = { type: "file", args: { file } };
    const all = await server.request<{ readonly changes: readonly FileChanges[] }>("getCombinedCodeFix", {
      scope,
      fixId: "riven",
    });
    const texts = [fixes[0]?.changes, all.changes].map((changes) =>
      applied(LEDGER, changes?.[0] ?? { fileName: "", textChanges: [] }),
    );
    expect(texts).toEqual([0, 1].map(() => LEDGER.replace("total = 0", "private total = 0")));

    server.send("open", { file, fileContent: texts[0] });
    expect(await ours(file)).toEqual([]);
  });

  test.each(["const z: number = 'a';", "if (", "const n = ;", "this.totl += 1;"])(
    "adds nothing to TypeScript's errors for `%s`, and keeps its earlier diagnostics",
    async (line) => {
      const file = join(project, "ledger/protocol.ts");
      server.send("open", { file, fileContent: LEDGER });
      expect(await ours(file)).toMatchObject([{ code: 111, start: { line: 5 } }]);
      server.send("open", { file, fileContent: LEDGER.replace("m.amount;\n", `m.amount;\n    ${line}\n`) });
      expect(await ours(file)).toMatchObject([{ code: 111, start: { line: 5 } }]);
    },
  );

  test("reports nothing while disabled, whether a project was opened before or after", async () => {
    const file = join(project, "ledger/protocol.ts");
    const configure = (enabled: boolean): Promise<unknown> =>
      server.request("configurePlugin", { pluginName: "riven", configuration: { enabled } });
    server.send("open", { file, fileContent: LEDGER });
    expect(await ours(file)).toHaveLength(1);
    const refreshed = server.event("projectsUpdatedInBackground");
    await configure(false);
    await refreshed;
    expect(await ours(file)).toEqual([]);
    // This project is opened while the plugin is disabled.
    const later = join(project, "later/protocol.ts");
    server.send("open", { file: later });
    expect(await ours(later)).toEqual([]);
    await configure(true);
    expect(await ours(later)).toHaveLength(1);
  });

  test("reports code that is nested too deeply, and keeps the server working", async () => {
    const file = join(project, "ledger/protocol.ts");
    // TypeScript checks this chain iteratively, but a recursive tree walk overflows the stack.
    const endless = LEDGER.replace("m.amount;", `m.amount${" + 1".repeat(3_000)};`);
    server.send("open", { file, fileContent: endless });
    expect(await server.request("semanticDiagnosticsSync", { file })).toContainEqual(
      expect.objectContaining({ code: 431 }),
    );
    const hover = await server.request<{ readonly displayString: string }>("quickinfo", { file, line: 5, offset: 3 });
    expect(hover.displayString).toContain("Ledger.total: number");
    server.send("open", { file, fileContent: LEDGER });
    expect(await ours(file)).toHaveLength(1);
  });

  test("registers its codes as fixable, and logs the TypeScript version", async () => {
    const codes = await server.request<readonly string[]>("getSupportedCodeFixes", {
      file: join(project, "ledger/protocol.ts"),
    });
    expect(codes).toEqual(expect.arrayContaining(["111", "301"]));
    expect(readFileSync(log, "utf8")).toContain("[riven] Loaded for TypeScript");
  });
});
