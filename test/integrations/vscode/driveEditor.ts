/** `npm run test:nightly -- vscode`: see HELP. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { chromium, type Locator, type Page } from "playwright-core";
import { UNORDERED } from "../../../plugin/model/requestedPlan.ts";
import { startCodeServer } from "./codeServer.ts";

const HELP = `Packages the extension, installs it in VS Code, uses each feature in Chromium, and saves a screenshot of each step.

  npm run test:nightly -- vscode --screenshots /tmp/riven-vscode

  --screenshots <folder>  where to save them (default: plugin/editor/vscode/dist/screenshots)
  --picture <file>        also save the picture of a refusal, as for docs/refusal.png
  --packaged              use the extension that is already in plugin/editor/vscode/dist
  --help                  print this help

It needs micromamba to install code-server, or an installation in CODE_SERVER_PREFIX. CHROMIUM names the browser (default:
/usr/bin/chromium).
`;

const EXTENSION = resolve("plugin/editor/vscode");
/** On a busy machine, VS Code takes minutes to start. */
const START_MILLISECONDS = 600_000;
const STEP_MILLISECONDS = 70_000;
const HALF_TYPED = " const n = ;";

/** Returns the steps, in order. Each waits for what the editor must show. */
function stepsOf(page: Page, picture: string | undefined): { readonly [name: string]: () => Promise<unknown> } {
  const showing = (selector: string) => (text: string) => page.locator(selector, { hasText: text }).first();
  const [line, lens, hover] = [showing(".view-line"), showing(".codelens-decoration a"), showing(".monaco-hover")];
  const problems = (text: string): Locator => page.locator(".markers-panel .monaco-list-row", { hasText: text });
  const word = (text: string): Locator =>
    page.locator(".view-line span span", { hasText: new RegExp(`^\\s*${text}$`) }).first();
  const open = async (file: string): Promise<void> => {
    await page.locator(`.explorer-folders-view .monaco-list-row[aria-label^="${file}"]`).dblclick();
    await page.locator(`.tab.active[data-resource-name="${file}"]`).waitFor();
  };
  const fix = async (title: string): Promise<void> => {
    const row = page.locator(".action-widget .monaco-list-row", { hasText: title });
    // VS Code cancels the request if the selection or the markers change before the response.
    for (let i = 0; i < 5 && !(await row.isVisible()); i++) {
      await page.keyboard.press("Escape");
      await page.keyboard.press("Control+.");
      await row.waitFor({ timeout: STEP_MILLISECONDS / 3 }).catch(() => undefined);
    }
    for (let i = 0; i < 20 && !(await row.getAttribute("class"))?.includes("focused"); i++)
      await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
  };
  return {
    "a diagnostic is listed": async () => {
      await open("protocol.ts");
      await page.keyboard.press("Control+Shift+M");
      await problems("is public").first().waitFor();
      page.setDefaultTimeout(STEP_MILLISECONDS);
    },
    "a quick fix edits the protocol": async () => {
      await word("decisions").click();
      await fix("Make `decisions` private");
      await problems("is public").first().waitFor({ state: "detached" });
    },
    "a refusal is listed, and the hints and the hover say so": async () => {
      await problems("cannot partition").first().waitFor();
      await line("(refused)").waitFor();
      await word("voted").hover();
      await hover("The plan for Leader is refused").waitFor();
    },
    "the refusal opens below the offending statement": async () => {
      // Without the side bar, the longest line of the diagnostic fits.
      await page.keyboard.press("Control+B");
      await line("this.decisions += 1").click();
      await page.keyboard.press("Home");
      await page.keyboard.press("Alt+F8");
      const diagnostic = showing(".zone-widget")("RVN301");
      await diagnostic.waitFor();
      if (picture !== undefined) await takePicture(line("@On() voted"), diagnostic, picture);
      await page.keyboard.press("Escape");
      await page.keyboard.press("Control+B");
    },
    "a half-typed line keeps the diagnostics, and its error appears once": async () => {
      await line("this.votes.delete").click();
      await page.keyboard.press("End");
      await page.keyboard.insertText(HALF_TYPED);
      await problems("Expression expected").waitFor();
      await lens("split Participant").waitFor();
      assert.equal(await problems("RVN100").count(), 0);
      assert.equal(await problems("cannot partition").count(), 2);
    },
    "the plan is underlined, and has a quick fix": async () => {
      for (let i = 0; i < HALF_TYPED.length; i++) await page.keyboard.press("Backspace");
      await problems("Expression expected").waitFor({ state: "detached" });
      await problems("cannot partition").last().dblclick();
      await page.locator('.tab.active[data-resource-name="riven.plan.ts"]').waitFor();
      await page.locator(".squiggly-error").first().waitFor();
      await fix("Leave `collector` unpartitioned");
      await problems("cannot partition").first().waitFor({ state: "detached" });
    },
    "a click on a lens extends the plan": async () => {
      await open("protocol.ts");
      await lens("move propose -> Participant.vote").click();
      await line("voteSender").waitFor();
      await lens("split voteSender").waitFor();
      assert.equal(await lens("split collector").count(), 0);
    },
    "the link of a code opens its rendered page": async () => {
      await open("riven.plan.ts");
      await page.keyboard.press("Control+Z");
      await page.keyboard.press("Control+Z");
      await problems("cannot partition").first().locator("a", { hasText: "RVN301" }).click();
      await page.locator(".tab", { hasText: "Preview RVN301.md" }).waitFor();
    },
  };
}

/** Saves the editor from the line above `firstLine` to the fourth line below the diagnostic. */
async function takePicture(firstLine: Locator, diagnostic: Locator, path: string): Promise<void> {
  const top = await firstLine.boundingBox();
  const bottom = await diagnostic.boundingBox();
  assert(top !== null && bottom !== null);
  const y = top.y - top.height;
  const height = bottom.y + bottom.height + 4 * top.height - y;
  await diagnostic.page().screenshot({ path, clip: { x: bottom.x, y, width: bottom.width, height } });
}

/** Copies the demo without its `package.json`, so that the extension uses its bundled server. */
function copyDemo(folder: string): void {
  cpSync(join(EXTENSION, "demo"), folder, { recursive: true });
  rmSync(join(folder, "package.json"));
  const protocol = join(folder, "protocol.ts");
  writeFileSync(protocol, readFileSync(protocol, "utf8").replace("private decisions", "decisions"));
  // The counter numbers the decisions in the order of the votes, so no lens may otherwise offer to split their senders.
  appendFileSync(join(folder, "riven.plan.ts"), UNORDERED);
}

async function run(screenshots: string, picture: string | undefined): Promise<void> {
  const { name, version } = JSON.parse(readFileSync(join(EXTENSION, "package.json"), "utf8")) as Record<string, string>;
  const scratch = mkdtempSync(join(tmpdir(), "riven-vscode-"));
  copyDemo(join(scratch, "demo"));
  mkdirSync(screenshots, { recursive: true });
  const server = await startCodeServer(scratch, join(EXTENSION, `dist/${String(name)}-${String(version)}.vsix`));
  try {
    const browser = await chromium.launch({
      executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
      args: ["--no-sandbox"],
    });
    try {
      const page = await browser.newPage({ viewport: { width: 1500, height: 1200 }, deviceScaleFactor: 1.5 });
      page.setDefaultTimeout(START_MILLISECONDS);
      await page.goto(`${server.url}/?folder=${encodeURIComponent(join(scratch, "demo"))}`);
      for (const [i, [title, step]] of Object.entries(stepsOf(page, picture)).entries()) {
        const failure = await step().then(() => undefined, String);
        await page.screenshot({ path: join(screenshots, `${String(i + 1)}.png`) });
        process.stdout.write(`${failure === undefined ? "PASS" : "FAIL"} ${String(i + 1)}: ${title}\n`);
        if (failure === undefined) continue;
        process.stdout.write(`${failure}\n`);
        process.exitCode = 1;
      }
    } finally {
      await browser.close();
    }
  } finally {
    server.stop();
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
  }
}

const { values } = parseArgs({
  options: {
    screenshots: { type: "string" },
    picture: { type: "string" },
    packaged: { type: "boolean" },
    help: { type: "boolean" },
  },
});
if (values.help === true) process.stdout.write(HELP);
else {
  if (values.packaged !== true) execFileSync(process.execPath, [join(EXTENSION, "package.mjs")], { stdio: "inherit" });
  await run(values.screenshots ?? join(EXTENSION, "dist/screenshots"), values.picture);
}
