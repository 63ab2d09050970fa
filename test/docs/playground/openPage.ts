/** Opens the built playground in Chromium, and finds its parts as a visitor does. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Locator, Page } from "playwright-core";
import type { Files } from "../../../docs/playground/engine/api.ts";
import { encodeFiles } from "../../../docs/playground/page/session/link.ts";
import { readExamples } from "../../../scripts/docs/examples.ts";
import { buildPlayground } from "../../../scripts/docs/playground.ts";
import { launchChromium, serve, type Site } from "../../../scripts/lib/browser.ts";

export const examples = new Map(readExamples().map(({ id, files }) => [id, files]));
export let site: Site;
export let page: Page;
/** Uncaught errors, and requests for anything outside the playground's folder. */
const problems: string[] = [];

/** Registers the hooks that build the playground and open it in one tab. */
export function usePlayground(): void {
  let folder: string;
  let browser: Browser;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "riven-playground-"));
    site = await serve(folder);
    browser = await launchChromium();
    await buildPlayground(folder);
    page = await browser.newPage({
      // CodeMirror renders only the lines near the viewport.
      viewport: { width: 1440, height: 1200 },
      reducedMotion: "reduce",
      permissions: ["clipboard-read", "clipboard-write"],
    });
    page.setDefaultTimeout(120_000);
    page.on("pageerror", (error) => problems.push(String(error)));
    page.on("request", (request) => {
      if (![site.url, "blob:"].some((start) => request.url().startsWith(start))) problems.push(request.url());
    });
    await page.goto(site.url);
  });
  afterEach(() => expect(problems.splice(0)).toEqual([]));
  afterAll(async () => {
    site.close();
    rmSync(folder, { recursive: true });
    await browser.close();
  });
}

export const button = (name: string | RegExp): Locator => page.getByRole("button", { name, exact: true }).first();
export const editor = (name = "protocol.ts"): Locator => page.getByRole("textbox", { name });
export const region = (name: string): Locator => page.getByRole("region", { name, exact: true });
export const notice = (): Locator => page.getByRole("alert").getByRole("paragraph");
export const menu = (): Locator => page.getByRole("combobox", { name: "Example" });
export const shows = (place: Locator, text: string | RegExp): Promise<void> =>
  place.filter({ hasText: text }).first().waitFor();
export const lacks = (place: Locator, text: string): Promise<void> => place.filter({ hasNotText: text }).waitFor();
export const heading = (name: string): Promise<void> => page.getByRole("heading", { name }).waitFor();

/** Follows a link, and waits until its files have replaced the open ones. */
export async function open(fragment: string): Promise<void> {
  await page.locator("main").waitFor();
  await page.evaluate(`document.querySelector("main").id = "old"; history.pushState(null, "", "#")`);
  await page.goto(site.url + fragment);
  await page.locator("main:not(#old)").waitFor();
}

/** Opens a link that holds an example, with one change to one file. */
export async function openChanged(id: string, name: string, old: string | RegExp, replacement: string): Promise<void> {
  const files: Files = examples.get(id) ?? {};
  expect(files[name]).toMatch(old);
  await open(`#code=${await encodeFiles({ ...files, [name]: files[name]?.replace(old, () => replacement) ?? "" })}`);
}

export async function typeAtStart(text: string, name?: string): Promise<void> {
  await editor(name).press("ControlOrMeta+Home");
  await page.keyboard.insertText(text);
}
