import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MANIFEST_FILE, recordInputs } from "../../../decorators/manifest.ts";
import { keepWorker } from "../../../plugin/link/cacheWorker.ts";
import { applicationAround, isChecked, recordChecked } from "../../../plugin/link/checkedApplication.ts";
import { writeFiles, type Files } from "../../support/writeFiles.ts";

const PROJECT: Files = {
  "package.json": { dependencies: { money: "1" } },
  "node_modules/money/package.json": { version: "1.0.0" },
  "src/bank.ts": `import { Money } from "money"; import "./rates.js";`,
  "src/rates.ts": "export const RATE = 1;",
  "src/setup.ts": `import { Money } from "money";`,
  "src/text.ts": "export const TITLE = 1;",
  "src/chat.ts": "export {};",
};

let root: string;
let folder: string;

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "riven-checked-")));
  folder = join(root, "src");
  writeFiles(root, PROJECT);
});

afterEach(() => rmSync(root, { recursive: true }));

describe("the record of a build", () => {
  it.each<[string, Files, boolean]>([
    ["compiling", { "dist/bank.js": "", "src/rewritten/service.ts": "" }, true],
    ["an edit", { "src/setup.ts": "Money.round = 2;" }, false],
    ["a new module", { "scripts/seed.ts": "" }, false],
    ["an upgrade", { "node_modules/money/package.json": { version: "2.0.0" } }, false],
    ["a new configuration", { "tsconfig.json": {} }, false],
  ])("after %s", (_, files, holds) => {
    recordChecked(folder, Infinity);
    writeFiles(root, files);
    expect(isChecked(folder)).toBe(holds);
  });

  it("does not cover a file that was saved during the build", () => {
    recordChecked(folder, 0);
    expect(isChecked(folder)).toBe(false);
  });
});

describe("the program of the threads", () => {
  const cache = (): string => join(root, "node_modules/.cache/threads");

  beforeEach(() => {
    const program = recordInputs([join(folder, "bank.ts"), join(folder, "rates.ts")], Infinity);
    const { inputs: configuration } = recordInputs(applicationAround(folder), Infinity);
    writeFiles(cache(), { [MANIFEST_FILE]: { ...program, configuration } });
  });

  it.each([
    ["rates.ts", "export const RATE = 22;", "replaced"],
    ["chat.ts", `import "riven"; import "node:fs"; import "./text.js";`, "kept"],
    ["chat.ts", "export const tip = (bank) => bank.pay();", "checked"],
    ["chat.ts", "export const payment = 1;", "kept"],
    ["chat.ts", `import "money";`, "checked"],
    ["chat.ts", `await import("./setup.js");`, "checked"],
    ["chat.ts", `import { RATE } from "./rates";`, "checked"],
    ["chat.ts", `import "#alias";`, "checked"],
  ])("after %s has become %s, is %s", async (file, text, expected) => {
    writeFiles(folder, { [file]: text });
    let outcome = "kept";
    const isKept = await keepWorker(cache(), folder, () => Promise.resolve(void (outcome = "checked")), ["pay"]);
    expect(isKept ? outcome : "replaced").toBe(expected);
  });

  it("is refused again after a refusal", async () => {
    writeFiles(folder, { "setup.ts": `import { Money } from "money"; Money.round = 2;` });
    const start = (): Promise<boolean> => keepWorker(cache(), folder, () => Promise.reject(new Error("RVN460")), []);
    await expect(start()).rejects.toThrow("RVN460");
    await expect(start()).rejects.toThrow("RVN460");
  });
});
