/** Uses the built playground as a visitor does. The tests share one tab, because the compiler takes seconds to start. */
import { encodeFiles } from "../../../docs/playground/page/session/link.ts";
import { catalog, type Code } from "../../../plugin/diagnostics/catalog.ts";
import { readPage } from "../../../plugin/diagnostics/readPage.ts";
import { withPlaygroundLinks } from "../../../scripts/docs/playgroundLinks.ts";
import { byTier, isNightly, itNightly, nightlyOnly } from "../../support/tier.ts";
import {
  button,
  editor,
  examples,
  heading,
  lacks,
  menu,
  notice,
  open,
  openChanged,
  page,
  region,
  shows,
  site,
  typeAtStart,
  usePlayground,
} from "./openPage.ts";

usePlayground();

describe("a first visit", () => {
  it("starts with a refusal, and runs nothing", async () => {
    await heading("Plan refused");
    await shows(page.getByRole("list", { name: "Problems" }), /RVN301.*riven\.plan\.ts.*note:.*help:/s);
    await shows(page.locator(".cm-lintRange-error"), "decisions");
    expect(await page.getByRole("link", { name: "Read about state-without-key" }).getAttribute("href")).toBe(
      "../docs/diagnostics/RVN301.html",
    );
    await button(/^riven\.plan\.ts:/).press("Enter");
    await editor("riven.plan.ts").and(page.locator(":focus")).waitFor();
    await region("Diagram").waitFor();
    expect(site.requests.filter((path) => path.includes("verifier"))).toEqual([]);
  });

  it("draws the failure after one click", async () => {
    await button("Show me the failure").click();
    await heading("The forced plan fails: client-1 received two decided messages with serial: 1");
    await shows(page.getByRole("paragraph"), /read of decisions on leader collector.\d missed a change/);
    await shows(region("Counterexample"), /collector.*serial/s);
    // The descriptions have no room beside six lifelines, and must not be cut off there.
    await page.waitForFunction(
      `(({ scrollWidth, clientWidth }) => scrollWidth <= clientWidth)(document.querySelector(".timeline"))`,
    );
    const position = await page.locator("output").innerText();
    await button("Previous").click();
    await lacks(page.locator("output"), position);
  });

  it("draws, generates and verifies the safe rewrite", async () => {
    await page.getByRole("link", { name: "See it accepted" }).click();
    await page.getByRole("link", { name: "Leader, component collector, 3 partitions" }).press("Enter");
    await shows(page.getByRole("complementary"), "3 partitions per Leader");
    expect(await page.locator("svg.diagram").count()).toBe(2);
    expect(page.url()).toBe(`${site.url}#example=voting`);
    await button("Generated code").click();
    await button("leader.collector.ts").click();
    await shows(editor("rewritten/leader.collector.ts"), "voters.size");
    await button("Verify").click();
    await heading("Every run matches the original");
    await typeAtStart("\n");
    await lacks(region("Verdict"), "Every run matches");
  });
});

describe("editing", () => {
  it("creates a plan from a legal rewrite, and undoes that", async () => {
    await open("#example=voting-unplanned");
    await heading("Nothing to rewrite yet");
    await button("List legal rewrites").click();
    await region("Legal rewrites").getByRole("button").first().click();
    await shows(editor("riven.plan.ts"), "plan(Leader");
    await heading("Plan accepted");
    await button("Undo").click();
    await heading("Nothing to rewrite yet");
  });

  itNightly("verifies a protocol that has replaced an example, once its run.ts is empty", async () => {
    const plan = `import { plan } from "riven"; import { Store } from "./protocol.ts";
      export default plan(Store, { main: { by: "key", into: 2 } });`;
    await open(
      `#code=${await encodeFiles({ ...examples.get("voting"), ...examples.get("new"), "riven.plan.ts": plan })}`,
    );
    await button("Verify").click();
    await shows(page.getByRole("paragraph"), "delete its text");
    await button("run.ts").click();
    await editor("run.ts").press("ControlOrMeta+a");
    await page.keyboard.press("Delete");
    await button("Verify").click();
    await heading("Every run matches the original");
  });

  it("applies a fix as one step of the history", async () => {
    await open("#example=RVN301");
    await typeAtStart("// mine\n", "riven.plan.ts");
    const before = await editor("riven.plan.ts").innerText();
    await button(/^Fix: Leave/).click();
    await lacks(region("Results"), "RVN301");
    await editor("riven.plan.ts").press("ControlOrMeta+z");
    await heading("Plan refused");
    expect(await editor("riven.plan.ts").innerText()).toBe(before);
  });

  it("refuses a fix of text that has changed", async () => {
    await open("#example=RVN301");
    await button(/^Fix: Leave/).waitFor();
    // One task, so that the compiler cannot answer in between.
    await page.evaluate(`{
      const fix = [...document.querySelectorAll(".fixes button")].at(-1);
      document.querySelector(".plan .cm-content").dispatchEvent(new KeyboardEvent("keydown", { key: "Enter" }));
      fix.click();
    }`);
    await shows(notice(), "was not applied");
    expect(await editor("riven.plan.ts").innerText()).toContain('{ main: { by: "event", into: 2 } }');
  });

  it("describes a handler, reports type errors, and lets Tab leave the editor", async () => {
    await open("#example=durable-service");
    await heading("Plan accepted");
    await editor().getByText("increment").hover();
    await shows(page.locator(".cm-tooltip"), "Runs in");
    await typeAtStart('export const n: number = "one";\n');
    await heading("The code has errors");
    await shows(region("Results"), "not assignable");
    await page.keyboard.press("Tab");
    await button("List legal rewrites").and(page.locator(":focus")).waitFor();
  });
});

describe("the examples", () => {
  it("are linked from the page of every rule's diagnostic, and give its code", async () => {
    // The examples of decoupling in place, RVN27x, are commands, and need a project on disk.
    const codes = (Object.keys(catalog) as Code[]).filter((code) => /^RVN(?!27)[23]/.test(code));
    expect(codes).toContain("RVN301");
    for (const code of codes) {
      const links = withPlaygroundLinks(readPage(code).markdown).matchAll(/\(\/playground\/#example=(.*?)\)/g);
      expect([...links].map(([, id = ""]) => examples.get(id))).toEqual([
        expect.objectContaining(readPage(code).wrong.files),
        readPage(code).right.files,
      ]);
    }
    for (const code of byTier({ standard: ["RVN301"], nightly: codes })) {
      await open(`#example=${code}`);
      await shows(page.locator(".diagnostics summary b"), code);
    }
  });

  it.each(["durable-service", ...nightlyOnly("twopc", "paxos")])(
    "include %s, which is accepted and drawn",
    async (id) => {
      await open(`#example=${id}`);
      await heading("Plan accepted");
      await page.locator("svg.diagram.after").waitFor();
    },
  );
});

describe("hostile or broken code", () => {
  const MARKUP = '"><image class="injected"/><img class="injected">';

  /** Runs the refused example with code that edits the sandbox's report. */
  async function forgeReport(old: RegExp, replacement: string): Promise<void> {
    const script = `globalThis.post ??= postMessage;
      globalThis.postMessage = (m) => post(typeof m === "string" ? m.replace(${String(old)}, ${JSON.stringify(replacement)}) : m);`;
    await openChanged("voting-counter", "run.ts", /$/, script);
    await button("Show me the failure").click();
  }

  it("has its names and payloads shown as text", async () => {
    await forgeReport(
      /"(text|name|node|instance|heading|title|summary)":"/g,
      `$&${JSON.stringify(MARKUP).slice(1, -1)}`,
    );
    await shows(page.locator(".timeline"), MARKUP);
    expect(await page.locator(".injected").count()).toBe(0);
  });

  it("cannot inject markup or stop the editor with a malformed run", async () => {
    await forgeReport(/"mark":"\w+"/g, `"mark":${JSON.stringify(MARKUP)}`);
    await shows(region("Results"), "This result cannot be shown");
    expect(await page.locator(".injected").count()).toBe(0);
    await typeAtStart("nonsense;\n");
    await shows(region("Results"), "Cannot find name");
  });

  it("can be stopped in an endless loop, or else times out", async () => {
    await openChanged("durable-service", "run.ts", /$/, "for (;;);");
    await button("Verify").click();
    await shows(region("Results"), "Starting the protocol");
    await button("Stop").click();
    await shows(region("Results"), "You stopped the verifier");
    await page.locator("iframe").waitFor({ state: "detached" });
    // The rest waits for the time limit.
    if (!isNightly) return;
    await button("Verify").click();
    await shows(region("Results"), "endless loop");
    await button("run.ts").click();
    await shows(editor("run.ts"), "for (;;);");
  });

  itNightly("is not called safe when its forced plan does not fail", async () => {
    await openChanged(
      "RVN301",
      "protocol.ts",
      "this.sold += 1",
      "if (m.event.length === 987_654 * 1000) this.sold += 1",
    );
    await button("Show me the failure").click();
    await shows(region("Results"), /No failure found.*does not make the plan safe/s);
  });
});

describe("without a compiler", () => {
  beforeAll(async () => {
    await page.route("**/compiler.js", (route) => route.abort());
    await page.reload();
  });

  it("keeps edits through a reload, the history and the choice of an example", async () => {
    await open("#example=durable-service");
    await typeAtStart("// precious\n");
    await page.reload();
    await shows(editor(), "precious");
    await menu().selectOption("voting");
    await shows(editor(), "class Leader");
    await page.goBack();
    await shows(editor(), "precious");
    await page.goBack();
    await lacks(editor(), "precious");
    await page.goForward();
    await shows(editor(), "precious");
    await page.goBack();
    await menu().selectOption("voting"); // Discards the entry with the edit.
    await shows(editor(), "class Leader");
    await menu().selectOption(await page.locator("option", { hasText: "Edited" }).last().getAttribute("value"));
    await shows(editor(), "precious");
  });

  it("copies a link that holds the code, and keeps the text if a link is broken", async () => {
    await open("#example=durable-service");
    await typeAtStart("// shared ✓\n");
    await page.waitForURL(/#code=/);
    await button("Copy link").click();
    await shows(notice(), "Copied");
    const link = await page.evaluate<string>("sessionStorage.clear(), navigator.clipboard.readText()");
    await page.goto("about:blank");
    await page.goto(`${site.url}#example=unknown`);
    await shows(notice(), "no known example");
    await shows(editor(), "class Leader");
    await page.goto(link);
    await shows(editor(), "shared ✓");
    await page.goto(link.slice(0, -20));
    await shows(notice(), "damaged or incomplete");
    expect(await editor().innerText()).toContain("shared ✓");
  });

  it("shares the site's choice of colours", async () => {
    await page.evaluate('localStorage["vitepress-theme-appearance"] = "dark"');
    await page.reload();
    expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe("rgb(27, 27, 31)");
    await button("Dark theme").click();
    expect(await page.evaluate('localStorage["vitepress-theme-appearance"]')).toBe("light");
  });

  it("says so, and recovers, within the width of a phone", async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    await open("#example=voting");
    await shows(region("Verdict"), "could not be loaded");
    await page.unrouteAll();
    await button("Try again").click();
    await page.locator("svg.diagram.after").waitFor();
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
  });
});
