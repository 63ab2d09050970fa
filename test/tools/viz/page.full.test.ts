/** Tests the page in Chromium, and saves screenshots in test/.tmp/page. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { builtPage } from "../../../tools/viz/builtPage.ts";
import { fillPage } from "../../../tools/viz/fillPage.ts";
import { computeLayout } from "../../../tools/viz/layout/computeLayout.ts";
import { launchChromium } from "../../../scripts/lib/browser.ts";
import { repository, riven } from "../cli/riven.ts";
import { pictureOf } from "./pictureOf.ts";

const pictures = join(repository, "test", ".tmp", "page");
const file = join(pictures, "voting.html");
const fileOfRun = join(pictures, "run.html");
const fileOfWide = join(pictures, "wide.html");
let browser: Browser;
let page: Page;
/** Errors, console output and requests for anything but the page. */
let problems: string[];

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  const picture = pictureOf("voting");
  writeFileSync(file, fillPage(builtPage().page, picture, await computeLayout(picture)));
  browser = await launchChromium();
});
afterAll(() => browser.close());

beforeEach(async () => {
  problems = [];
  page = await browser.newPage({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
  page.on("pageerror", (error) => problems.push(String(error)));
  page.on("console", (message) => problems.push(message.text()));
  page.on("request", (request) => {
    if (![file, fileOfRun, fileOfWide].some((one) => request.url().split("#")[0] === pathToFileURL(one).href))
      problems.push(`requested ${request.url()}`);
  });
  await page.goto(pathToFileURL(file).href);
});
afterEach(async () => {
  await page.close();
  expect(problems).toEqual([]);
});

const details = (): ReturnType<Page["locator"]> => page.locator(".details");
/** Waits for text, because the page renders asynchronously. */
const shows = (text: string): Promise<void> => details().filter({ hasText: text }).waitFor();
const screenshot = (name: string): Promise<Buffer> => page.screenshot({ path: join(pictures, `${name}.png`) });

test("shows both views and the applied rewrites", async () => {
  expect(await page.locator("svg.diagram").count()).toBe(2);
  await shows("Applied rewrites");
  await screenshot("overview");
  await page.emulateMedia({ colorScheme: "dark" });
  await screenshot("dark");
});

test("shows where a clicked handler runs, and stores the selection in the URL", async () => {
  await page.keyboard.press("2");
  await page.locator("svg.diagram").nth(1).waitFor({ state: "detached" });
  await page.getByRole("link", { name: "propose", exact: true }).click();
  expect(page.url()).toContain("#handler/Leader.propose");
  await shows("runs in broadcaster");
  await screenshot("handler");
  await page.reload();
  await shows("runs in broadcaster");
  await page.keyboard.press("Escape");
  await shows("Applied rewrites");
});

test("supports search by keyboard alone", async () => {
  await page.keyboard.press("/");
  await page.locator("input:focus").waitFor();
  await page.keyboard.type("collec");
  await shows("Leader.collector");
  await page.keyboard.press("Tab"); // The theme switch.
  await page.keyboard.press("Tab"); // The diagram's scroll region or its first link.
  await page.locator(".details a").first().press("Enter");
  expect(page.url()).toContain("#card/Leader.collector");
});

test("overrides the system colour scheme", async () => {
  const ground = (): Promise<string> => page.evaluate("getComputedStyle(document.body.parentElement).backgroundColor");
  const before = await ground();
  await page.getByRole("button", { name: "Dark theme" }).click();
  expect(await ground()).not.toBe(before);
});

test("steps through a run with buttons and keys", async () => {
  expect(await riven(["viz", "samples/voting", "--run", "--out", fileOfRun])).toMatchObject({ exitCode: 0 });
  await page.goto(pathToFileURL(fileOfRun).href);
  const isAt = (moment: number): Promise<void> =>
    page.locator(".moment").nth(moment).and(page.locator(".present")).waitFor();
  await page.locator(".moment").nth(8).click();
  await isAt(8);
  const before = await details().innerText();
  await page.getByRole("button", { name: "Next", exact: true }).click();
  await isAt(9);
  expect(await details().innerText()).not.toBe(before);
  await screenshot("run");
  await page.keyboard.press("ArrowLeft");
  await isAt(8);
  expect(await details().innerText()).toBe(before);
});

test("keeps the labels legible and the legend in view, if the diagram does not fit", async () => {
  await page.setViewportSize({ width: 280, height: 400 });
  const diagram = page.locator("svg.diagram.after");
  const scale = ((await diagram.boundingBox())?.width ?? 0) / Number(await diagram.getAttribute("width"));
  expect(scale).toBeGreaterThan(0.9);
  await page.evaluate('document.querySelector(".canvas").scrollLeft = 1000');
  const legend = await page.getByRole("list", { name: "Legend" }).boundingBox();
  expect(legend?.x).toBeGreaterThanOrEqual(0);
  expect(legend?.y).toBeLessThan(200);
});

test("fits a wide diagram to the window on request", async () => {
  const picture = pictureOf("voting");
  const layouts = await computeLayout(picture);
  const wide = { ...layouts, after: { ...layouts.after, width: 2000 } };
  writeFileSync(fileOfWide, fillPage(builtPage().page, picture, wide));
  await page.goto(pathToFileURL(fileOfWide).href);
  const width = async (): Promise<number | undefined> => (await page.locator("svg.diagram").boundingBox())?.width;
  expect(await width()).toBeGreaterThan(1800);
  await page.getByRole("button", { name: "Fit to width" }).click();
  await page.getByRole("button", { name: "Enlarge" }).waitFor();
  expect(await width()).toBeLessThan(1280);
});

test("does not overflow a narrow screen", async () => {
  await page.setViewportSize({ width: 380, height: 800 });
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(380);
  await page.screenshot({ path: join(pictures, "narrow.png"), fullPage: true });
});
