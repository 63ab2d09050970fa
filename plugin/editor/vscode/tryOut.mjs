/**
 * Smoke-tests the extension in browser-based VS Code. Use `code-server` 4.100.3 from npm, which runs on Node 20 and
 * compiles native modules on installation:
 *
 *     npm run generate -- vscode
 *     code-server --install-extension plugin/editor/vscode/dist/riven-vscode-0.1.0.vsix
 *     code-server --auth none --bind-addr 127.0.0.1:8123 --disable-workspace-trust
 *     node plugin/editor/vscode/tryOut.mjs http://127.0.0.1:8123 SCREENSHOT_FOLDER
 *
 * The script opens a copy of the demo, exercises each feature, and saves screenshots. Set CHROMIUM if the browser is not
 * /usr/bin/chromium.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "playwright-core";

const [, , address, pictures] = process.argv;
if (address === undefined || pictures === undefined)
  throw new Error("Usage: node tryOut.mjs EDITOR_URL SCREENSHOT_FOLDER");
mkdirSync(pictures, { recursive: true });
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--no-sandbox"],
});
const scratch = mkdtempSync(join(tmpdir(), "riven-vscode-"));
const folder = join(scratch, "demo");
cpSync(join(import.meta.dirname, "demo"), folder, { recursive: true });
// Riven is not installed in the copy, so the extension uses its bundled server.
rmSync(join(folder, "package.json"));
const protocol = join(folder, "protocol.ts");
writeFileSync(protocol, readFileSync(protocol, "utf8").replace("private decisions", "decisions"));

const page = await browser.newPage({ viewport: { width: 1500, height: 950 } });
page.setDefaultTimeout(120_000);
const step = async (name, action) => {
  await action();
  await page.screenshot({ path: join(pictures, `${name}.png`) });
  console.log(`ok  ${name}`);
};
const problem = (text) => page.locator(".markers-panel .monaco-list-row", { hasText: text });
const word = (text) => page.locator(".view-line span span", { hasText: new RegExp(`^${text}$`) }).first();

try {
  await page.goto(`${address}/?folder=${encodeURIComponent(folder)}`);
  await page.locator('.explorer-folders-view .monaco-list-row[aria-label^="protocol.ts"]').dblclick();
  await page.locator('.tab[data-resource-name="protocol.ts"]').waitFor();
  await page.keyboard.press("Control+Shift+M");
  await step("problems", () => problem("cannot partition").waitFor());
  await step("notes", () =>
    page.locator(".codelens-decoration", { hasText: "can move to a separate component" }).first().waitFor(),
  );
  await step("explanation", async () => {
    await word("voted").hover();
    await page.locator(".monaco-hover", { hasText: "Can move to a separate component" }).waitFor();
  });
  await step("quick-fix", async () => {
    await word("decisions").click();
    await page.keyboard.press("Control+.");
    await page.locator(".action-widget", { hasText: "Make `decisions` private" }).waitFor();
  });
  await step("fixed", async () => {
    await page.keyboard.press("Enter");
    await problem("others could change").waitFor({ state: "detached" });
    await page.locator(".view-line", { hasText: "private decisions = 0;" }).waitFor();
  });
} catch (error) {
  await page.screenshot({ path: join(pictures, "failed.png") });
  throw error;
} finally {
  await browser.close();
  rmSync(scratch, { recursive: true, force: true });
}
