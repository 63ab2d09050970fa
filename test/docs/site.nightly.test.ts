/** Builds the site as `npm run docs` does, and uses it as a visitor does. */
import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import type { Browser, Page } from "playwright-core";
import { catalog } from "../../plugin/diagnostics/catalog.ts";
import { launchChromium } from "../../scripts/lib/browser.ts";
import { freePort } from "../runtime/tcp/process/localCluster.ts";
import { pagesIn } from "./markdown.ts";

const env = { ...process.env, DOCS_BASE: "/riven", NODE_ENV: undefined };
const PHONE = { width: 390, height: 800 };
const servers: ChildProcessWithoutNullStreams[] = [];
let site: string;
let browser: Browser;
let page: Page;

/** Starts a server in a process group of its own, and returns the address of the home page. */
async function start(mode: "dev" | "preview"): Promise<string> {
  const args = ["run", "docs", "--", mode, "--port", String(await freePort())];
  const server = spawn("npm", args, { env, detached: true });
  servers.push(server);
  server.stderr.pipe(process.stderr);
  for await (const chunk of server.stdout.iterator({ destroyOnReturn: false })) {
    const url = /http:\S+/.exec(stripVTControlCharacters(String(chunk)))?.[0];
    if (url !== undefined) return url;
  }
  throw new Error(`npm run docs -- ${mode} ended without an address.`);
}

beforeAll(async () => {
  execFileSync("npm", ["run", "docs"], { env });
  site = await start("preview");
  browser = await launchChromium();
}, 1_200_000);
beforeEach(async () => {
  page = await browser.newPage();
  page.setDefaultTimeout(90_000);
});
afterEach(() => page.close());
afterAll(async () => {
  for (const { pid } of servers) if (pid !== undefined) process.kill(-pid);
  await browser.close();
});

describe("the search", () => {
  beforeEach(async () => {
    await page.goto(site, { waitUntil: "networkidle" });
    await page.getByRole("button", { name: "Search" }).click();
  });

  /** Returns the addresses of the results, relative to the home page. */
  async function search(query: string): Promise<readonly string[]> {
    const results = page.locator("a.result");
    await page.getByRole("searchbox").fill("");
    await results.first().waitFor({ state: "detached" });
    await page.getByRole("searchbox").fill(query);
    await results.first().waitFor();
    const links = await page.evaluate<string[]>(`[...document.querySelectorAll("a.result")].map(({ href }) => href)`);
    return links.map((link) => link.slice(site.length));
  }
  const firstPage = async (query: string): Promise<string | undefined> => (await search(query))[0]?.split("#")[0];

  it("opens the page of a code on Enter", async () => {
    await search("RVN301");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: "RVN301 state-without-key" }).waitFor();
  });

  it("leads with the page of every code", async () => {
    for (const code of Object.keys(catalog)) expect(await firstPage(code)).toBe(`docs/diagnostics/${code}.html`);
    expect(await firstPage("state-without-key")).toBe("docs/diagnostics/RVN301.html");
  });

  it("leads with the page of the manual that has the query as its title", async () => {
    for (const file of pagesIn("docs/concepts", "docs/guides", "docs/reference")) {
      if (file.includes("/api/")) continue;
      const title = /^# (.*)/.exec(readFileSync(file, "utf8"))?.[1] ?? "";
      expect(await firstPage(title)).toBe(file.replace(/md$/, "html"));
    }
  });

  it.each([
    ["durable", "docs/concepts/durability.html#durability"],
    ["install", "#install"],
    ["installation", "#install"],
    ["playground", "#playground"],
  ])("leads from %s to %s", async (query, link) => {
    expect((await search(query))[0]).toBe(link);
  });

  it.each(["example", "partition key", "crash", "worker"])("lists the manual first for %s", async (query) => {
    const first = (await search(query)).slice(0, 5);
    expect(first.filter((link) => /internals|\/api\/|ARCHITECTURE|CONTRIBUTING/.test(link))).toEqual([]);
  });

  it("still finds a name of the API, and a page of the internals", async () => {
    expect(await firstPage("CompileOptions")).toBe("docs/reference/api/plugin.html");
    expect(await firstPage("wire format")).toBe("docs/internals/wire-format.html");
  });
});

describe("on a phone", () => {
  beforeEach(() => page.setViewportSize(PHONE));

  /** Returns the size on the screen of the smallest text in each diagram. An image is opened to read its text. */
  const TEXT_SIZES = `Promise.all([...document.querySelectorAll('.diagram svg, .vp-doc img:not([src$=".png"])')].map(async (shown) => {
    const holder = document.body.appendChild(document.createElement("div"));
    if (shown.src) holder.innerHTML = await (await shown.decode(), await fetch(shown.src)).text();
    const svg = holder.querySelector("svg") ?? shown;
    const sizes = [...svg.querySelectorAll("text, span")].map((text) => parseFloat(getComputedStyle(text).fontSize));
    const scale = shown.getBoundingClientRect().width / svg.viewBox.baseVal.width;
    holder.remove();
    return Math.min(...sizes) * scale;
  }))`;

  it("has readable text in every diagram, which scrolls within its page", async () => {
    const samples = readdirSync("samples").flatMap((name) => (name.endsWith(".md") ? [] : `samples/${name}/README.md`));
    const others = pagesIn("docs/diagnostics", "docs/concepts", "docs/guides", "docs/internals");
    let diagrams = 0;
    for (const file of ["ARCHITECTURE.md", ...samples, ...others]) {
      const markdown = readFileSync(file, "utf8");
      const count = markdown.match(/^```mermaid|\.svg\)/gm)?.length ?? 0;
      if (count === 0) continue;
      await page.goto(site + file.replace(/md$/, "html"));
      await page.waitForFunction(`[...document.querySelectorAll(".diagram")].every((d) => d.querySelector("svg"))`);
      const sizes = await page.evaluate<number[]>(TEXT_SIZES);
      const width = await page.evaluate("document.documentElement.scrollWidth");
      const readable = sizes.filter((size) => size >= 9).length;
      expect({ file, readable, width }).toEqual({ file, readable: count, width: PHONE.width });
      diagrams += count;
    }
    expect(diagrams).toBeGreaterThan(50);
  });

  it("fits the home page, with readable diagrams", async () => {
    await page.goto(site);
    const sizes = await page.evaluate<number[]>(TEXT_SIZES);
    expect(sizes).not.toEqual([]);
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(9);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(PHONE.width);
  });
});

describe("the home page", () => {
  beforeEach(() => page.goto(site, { waitUntil: "networkidle" }));

  it("leads with a protocol, and its links lead to pages", async () => {
    expect(await page.locator(".vp-doc pre").first().innerText()).toMatch(/^import .* from "riven";.*@Role/s);
    const links = await page.evaluate<string[]>(`[...document.links].map(({ href }) => href)`);
    for (const link of links.filter((href) => href.startsWith(new URL(site).origin)))
      expect([link, (await page.request.get(link)).status()]).toEqual([link, 200]);
  });

  it("links its text to the playground", async () => {
    await page.getByRole("link", { name: "The playground", exact: true }).click();
    await page.getByRole("combobox", { name: "Example" }).waitFor();
  });

  it("gives every step of the installation", async () => {
    await page.getByRole("link", { name: "Install", exact: true }).click();
    await page.waitForURL(`${site}#install`);
    const steps = await page.locator("#install ~ *").allInnerTexts();
    expect(steps.join("\n")).toMatch(/Node 26.*npm pack.*a clone of .*npm install \S+\.tgz.*npx riven init/s);
  });
});

describe.each(["preview", "dev"] as const)("an address without its final slash, under %s", (mode) => {
  let home: string;
  beforeAll(async () => {
    home = mode === "preview" ? site : await start(mode);
  });

  it("opens the playground, with the linked example", async () => {
    await page.goto(`${home}playground?from=mail#example=voting`);
    await page.getByRole("heading", { name: "Plan accepted" }).waitFor();
    expect(page.url()).toBe(`${home}playground/?from=mail#example=voting`);
  });

  it("opens the tutorial", async () => {
    await page.goto(`${home}docs/tutorial`);
    await page.getByRole("heading", { level: 1, name: "Tutorial" }).waitFor();
    expect(page.url()).toBe(`${home}docs/tutorial/`);
  });
});
