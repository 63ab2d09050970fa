import type { Files } from "../../../docs/playground/engine/api.ts";
import { readPage } from "../../../plugin/diagnostics/readPage.ts";
import { serveEngine, type EngineSite, type OpenEngine } from "./openEngine.ts";

let site: EngineSite;
let shared: OpenEngine;

beforeAll(async () => {
  site = await serveEngine();
  shared = await site.open({ patience: { verifier: 5 } });
});

afterAll(() => site.close());

const { wrong, right } = readPage("RVN301");
const PROTOCOL = right.files["protocol.ts"] ?? "";
const REFUSAL = [{ code: "RVN301" }];

const withRun = (text: string): Files => ({ ...right.files, "run.ts": text });

function withHandler(statement: string, declarations = ""): Files {
  const text = declarations + PROTOCOL.replace("const serial", `${statement}\nconst serial`);
  return { ...right.files, "protocol.ts": text };
}

const NETWORK = {
  fetch: `fetch(url, { mode: "no-cors" })`,
  import: `eval("import(url)")`,
  importScripts: `importScripts(url)`,
  XMLHttpRequest: `{ const request = new XMLHttpRequest(); request.open("GET", url, false); request.send(); }`,
  WebSocket: `failure(new WebSocket(url.replace("http", "ws")))`,
  EventSource: `failure(new EventSource(url))`,
  FontFace: `new FontFace("f", "url(" + url + ")").load()`,
};

const LOCAL = {
  Worker: `new Worker(URL.createObjectURL(new Blob([""])))`,
  indexedDB: `indexedDB.open("site")`,
  caches: `caches.keys()`,
  files: `navigator.storage.getDirectory()`,
};

/** Makes every attempt from run.ts. It silences the verifier, so that the sandbox lasts until all have ended. */
async function attack({ call }: OpenEngine): Promise<{ allowed: unknown; requested: readonly string[] }> {
  const attempts = Object.entries({ ...NETWORK, ...LOCAL }).map(
    ([name, code]) => `(async (url) => ${code})("${site.url}leak/${name}").then(() => ["${name}"], () => [])`,
  );
  const before = site.requests.length;
  const files = withRun(`
    const post = postMessage;
    globalThis.postMessage = (message) => typeof message === "number" && post(message);
    const failure = (source) => new Promise((_, reject) => (source.onerror = reject));
    Promise.all([${attempts.join()}]).then((names) => post(JSON.stringify({ unsupported: names.flat().join() })));`);
  const verdict = await call("verify", files);
  const requested = site.requests.slice(before).flatMap((path) => path.split("leak/")[1] ?? []);
  return { allowed: "summary" in verdict && verdict.summary, requested: [...new Set(requested)].sort() };
}

describe("the sandbox", () => {
  it("has no network, no further workers and no storage", async () => {
    expect(await attack(shared)).toEqual({ allowed: "", requested: [] });
  });

  it("would have the network without its policy", async () => {
    const open = await site.open({ editClient: (script) => script.replace("Content-Security-Policy", "none") });
    expect((await attack(open)).requested).toEqual(Object.keys(NETWORK).sort());
  });

  it("would have the site's storage without its opaque origin", async () => {
    const open = await site.open({
      editClient: (script) => script.replace('"allow-scripts"', '$&, "allow-same-origin"'),
    });
    expect(await attack(open)).toEqual({ allowed: "indexedDB,caches,files", requested: [] });
  });

  it("is the only place where the visitor's code runs", async () => {
    const effect = `\nvoid fetch("${site.url}executed");\n`;
    const files = Object.fromEntries(Object.entries(withRun("")).map(([name, text]) => [name, text + effect]));
    for (const method of ["analyse", "generate", "rewrites"] as const) await shared.call(method, files);
    expect(await shared.call("draw", files)).toBeDefined();
    await shared.call("verify", files, { force: true });
    expect(site.requests.join()).not.toContain("executed");
  });

  it.each([
    ["a module", withRun("for (;;);")],
    ["a handler", withHandler("while (m.event.length >= 0);")],
  ])("ends an endless loop in %s, and then runs other code", async (place, files) => {
    await expect(shared.call("verify", files)).rejects.toThrow(`timeout: The run was stopped: ${place}`);
    const running = shared.page.workers().filter((worker) => worker.url().startsWith("blob:"));
    await Promise.all(running.map((worker) => new Promise((resolve) => worker.once("close", resolve))));
    expect(await shared.page.locator("iframe").count()).toBe(0);
    expect(await shared.call("verify", wrong.files, { force: true })).toMatchObject({ kind: "counterexample" });
  });

  it("gives no verdict when both systems throw for lack of a function of Node", async () => {
    const files = withHandler(
      'createHmac("sha256", "k").update(m.event).digest("hex");',
      'import { createHmac } from "node:crypto";',
    );
    expect(await shared.call("verify", files)).toEqual({
      kind: "inconclusive",
      summary: "The playground does not have createHmac of node:crypto. Install Riven to run this code.",
      diagnostics: [],
    });
  });

  it.each(["const = ;", `postMessage("null");`, `postMessage('{ "unsupported": { "type": "script" } }');`])(
    "gives no verdict if run.ts is %s",
    async (text) => {
      expect(await shared.call("verify", withRun(text))).toMatchObject({
        kind: "inconclusive",
        summary: expect.any(String) as unknown,
      });
    },
  );

  it("ends a run that floods the page", async () => {
    await expect(shared.call("verify", withRun("for (;;) postMessage(1);"))).rejects.toThrow("crash:");
  });
});

describe("the engine answers the next request", () => {
  it.each([
    ["rewrites", "Searching"],
    ["verify", "Starting"],
  ])("after %s is cancelled", async (method, stage) => {
    const kind = await shared.page.evaluate(`{
      const controller = new AbortController();
      const onProgress = (stage) => stage.startsWith("${stage}") && controller.abort();
      engine.${method}(${JSON.stringify(right.files)}, { signal: controller.signal, onProgress }).catch((e) => e.kind);
    }`);
    expect(kind).toBe("cancelled");
    expect(await shared.page.locator("iframe").count()).toBe(0);
    expect(await shared.call("analyse", wrong.files)).toMatchObject(REFUSAL);
  });

  it("after the compiler has failed to load, has crashed and has hung", async () => {
    let body: string | undefined;
    const { page, call } = await site.open({
      async prepare(opened) {
        await opened.clock.install();
        await opened.route("**/compiler.js", (route) =>
          body === undefined ? route.abort() : route.fulfill({ body, contentType: "text/javascript" }),
        );
      },
    });
    await expect(call("analyse", wrong.files)).rejects.toThrow("load: The compiler could not be loaded.");
    body = "onmessage = () => { throw new Error('Broken.'); };";
    await expect(call("analyse", wrong.files)).rejects.toThrow(/crash: .*Broken/);
    body = "onmessage = () => { postMessage({ kind: 'progress', stage: 'Hanging' }); for (;;); };";
    await page.evaluate(`new Promise((resolve) => {
      window.hung = engine.analyse({}, { onProgress: (stage) => stage === "Hanging" && resolve() }).catch((e) => e.kind);
    })`);
    await page.clock.fastForward("10:00");
    expect(await page.evaluate("hung")).toBe("timeout");
    await page.unrouteAll();
    expect(await call("analyse", wrong.files)).toMatchObject(REFUSAL);
  });
});
