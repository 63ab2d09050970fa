import { mkdtempSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Engine } from "../../../../plugin/editor/engine/engine.ts";
import { compile } from "../../../../plugin/compile.ts";

const COUNTER = `import { On, Role } from "riven";
import type { Amount } from "../shared/amount.ts";
@Role()
export class Counter {
  private total = 0;
  @On() add(m: Amount): void {
    this.total += m.by;
  }
}
`;
const ECHO = `import { On, Role } from "riven";
@Role()
export class Echo {
  private last = "";
  @On() say(m: { text: string }): void {
    this.last = m.text;
  }
}
`;
const CONFIG = JSON.stringify({
  compilerOptions: {
    target: "es2022",
    module: "nodenext",
    strict: true,
    types: [],
    allowImportingTsExtensions: true,
    noEmit: true,
    paths: { riven: [join(process.cwd(), "decorators/index.ts")] },
  },
});

let workspace: string;
const at = (path: string): string => join(workspace, path);
function write(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
}

beforeEach(() => {
  workspace = mkdtempSync(join(tmpdir(), "riven-engine-"));
  write("tsconfig.json", CONFIG);
  write("package.json", `{ "type": "module" }`);
  write("shared/amount.ts", "export interface Amount { readonly by: number }\n");
  write("counter/protocol.ts", COUNTER);
  write("echo/protocol.ts", ECHO);
});
afterEach(() => {
  rmSync(workspace, { recursive: true, force: true });
});

const codes = (engine: Engine, folder: string): readonly string[] =>
  engine.check(at(folder)).diagnostics.map(({ code }) => code);

describe("Engine", () => {
  it("resolves imports of riven in a project that has not installed it", () => {
    const { paths: _paths, ...compilerOptions } = (JSON.parse(CONFIG) as { compilerOptions: { paths: unknown } })
      .compilerOptions;
    write("tsconfig.json", JSON.stringify({ compilerOptions }));
    expect(codes(new Engine(), "counter")).toEqual([]);
  });

  it("finds the protocol of a file", () => {
    const engine = new Engine();
    write("echo/rewritten/index.ts", "export {};\n");
    write("echo/parts/helper.ts", "export const one = 1;\n");
    expect(engine.protocolOf(at("echo/protocol.ts"))).toBe(at("echo"));
    expect(engine.protocolOf(at("echo/parts/helper.ts"))).toBe(at("echo"));
    expect(engine.protocolOf(at("echo/riven.plan.ts"))).toBe(at("echo"));
    expect(engine.protocolOf(at("echo/rewritten/index.ts"))).toBeUndefined();
    expect(engine.protocolOf(at("echo/protocol.test.ts"))).toBeUndefined();
    expect(engine.protocolOf(at("shared/amount.ts"))).toBeUndefined();
  });

  it("analyses unsaved text, and the text on disk once it is discarded", () => {
    const engine = new Engine();
    expect(codes(engine, "echo")).toEqual([]);
    const typed = ECHO.replace("m.text;", "m.text + Date();");
    expect(engine.setText(at("echo/protocol.ts"), typed)).toEqual([at("echo")]);
    expect(codes(engine, "echo")).not.toEqual([]);
    expect(engine.setText(at("echo/protocol.ts"), undefined)).toEqual([at("echo")]);
    expect(codes(engine, "echo")).toEqual([]);
  });

  it("reports the text that it has analysed, until it learns of a change on disk", () => {
    const engine = new Engine();
    engine.analyse(at("echo"));
    write("echo/protocol.ts", `\n${ECHO}`);
    expect(engine.textOf(at("echo/protocol.ts"))).toBe(ECHO);
    expect(engine.setText(at("echo/protocol.ts"), `\n${ECHO}`)).toEqual([at("echo")]);
  });

  it("reports code that is nested too deeply, and recovers after its removal", () => {
    const engine = new Engine();
    // TypeScript checks this chain iteratively, but a recursive tree walk overflows the stack.
    engine.setText(at("counter/protocol.ts"), COUNTER.replace("m.by;", `m.by${" + 1".repeat(3_000)};`));
    expect(codes(engine, "counter")).toEqual(["RVN431"]);
    engine.setText(at("counter/protocol.ts"), undefined);
    expect(codes(engine, "counter")).toEqual([]);
  });

  it("reanalyses only the protocols that an edit can affect", () => {
    const engine = new Engine();
    const [counter, echo] = [engine.check(at("counter")), engine.check(at("echo"))];
    expect(engine.setText(at("echo/protocol.ts"), ECHO)).toEqual([]);
    const wider = "export interface Amount { readonly by: number; readonly why: () => string }\n";
    expect(engine.setText(at("shared/amount.ts"), wider)).toEqual([at("counter")]);
    expect(engine.check(at("echo"))).toBe(echo);
    expect(engine.check(at("counter"))).not.toBe(counter);
    expect(codes(engine, "counter")).not.toEqual([]);
  });

  it("reverts a warm-up edit, even if the warm-up is cancelled", () => {
    const engine = new Engine();
    const typed = ECHO.replace("m.text;", "m.text + Date();");
    engine.setText(at("echo/protocol.ts"), typed);
    const [counter, echo] = [engine.check(at("counter")), engine.check(at("echo"))];
    for (const iteration of [0, 1]) expect(engine.warmUp(at("echo"), iteration)).toBe(true);
    const checkCancelled = (): never => {
      throw new Error("an edit came in between");
    };
    expect(() => engine.warmUp(at("counter"), 0, { checkCancelled })).toThrow("an edit came in between");
    expect([engine.check(at("counter")), engine.check(at("echo"))]).toEqual([counter, echo]);
    expect(engine.open(at("echo")).sources[0]?.getFullText()).toBe(typed);
    engine.setText(at("echo/protocol.ts"), undefined);
    expect(codes(engine, "echo")).toEqual([]);
  });

  it("skips the warm-up before the first analysis", () => {
    expect(new Engine().warmUp(at("echo"), 0)).toBe(false);
  });

  it("agrees with riven check after files are created and deleted", () => {
    const engine = new Engine();
    engine.check(at("echo"));
    write("echo/riven.plan.ts", `import { plan } from "riven";\nexport default plan(Missing, {});\n`);
    expect(engine.changedOnDisk([{ file: at("echo/riven.plan.ts"), kind: "created" }])).toEqual([at("echo")]);
    expect(engine.check(at("echo")).diagnostics).toEqual(compile(at("echo")).diagnostics);
    expect(codes(engine, "echo")).not.toEqual([]);
    rmSync(at("echo/riven.plan.ts"));
    engine.changedOnDisk([{ file: at("echo/riven.plan.ts"), kind: "deleted" }]);
    expect(codes(engine, "echo")).toEqual([]);
  });

  it("uses each protocol's own tsconfig.json, and reloads it when it changes", () => {
    const untyped = `${ECHO}export const same = (value) => value;\n`;
    write("echo/protocol.ts", untyped);
    write("lenient/protocol.ts", untyped);
    write("lenient/tsconfig.json", CONFIG.replace(`"strict":true`, `"strict":true,"noImplicitAny":false`));
    const engine = new Engine();
    expect([codes(engine, "echo"), codes(engine, "lenient")]).toEqual([["RVN100"], []]);
    write("lenient/tsconfig.json", CONFIG);
    engine.changedOnDisk([{ file: at("lenient/tsconfig.json"), kind: "written" }]);
    expect(codes(engine, "lenient")).toEqual(["RVN100"]);
  });

  it("follows imports into other packages of a monorepo", () => {
    const reference = (text: string): string => text.replace("{", `{ "references": [{ "path": "../money" }],`);
    write("packages/money/tsconfig.json", CONFIG.replace(`"noEmit":true`, `"composite":true`));
    write("packages/money/amount.ts", "export interface Amount { readonly by: number }\n");
    write("packages/counter/tsconfig.json", reference(CONFIG));
    write("packages/counter/protocol.ts", COUNTER.replace("../shared/amount.ts", "../money/amount.ts"));
    const engine = new Engine();
    expect(codes(engine, "packages/counter")).toEqual([]);
    expect(engine.setText(at("packages/money/amount.ts"), "export interface Amount { readonly to: number }\n")).toEqual(
      [at("packages/counter")],
    );
    expect(codes(engine, "packages/counter")).toEqual(["RVN100"]);
  });
});

it("locates the error of a folder that cannot be opened", () => {
  write("echo/riven.plan.ts", "");
  write("echo/riven.plan.mts", "");
  const { root, diagnostics } = new Engine().check(at("echo"));
  expect(diagnostics.map(({ span }) => join(root, span.file))).toEqual([at("echo/riven.plan.mts")]);
});
