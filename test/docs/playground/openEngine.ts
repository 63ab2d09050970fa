/** Opens the playground's engine in Chromium, on an empty page. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Page } from "playwright-core";
import type { Engine } from "../../../docs/playground/engine/api.ts";
import { buildEngine } from "../../../scripts/docs/playgroundEngine.ts";
import { launchChromium, serve, type Site } from "../../../scripts/lib/browser.ts";

export interface OpenEngine {
  /** The page has the engine in its global variable `engine`. */
  readonly page: Page;
  /** Calls a method there. A failure becomes an error with the message `kind: message`. */
  readonly call: <K extends keyof Engine>(method: K, ...args: Parameters<Engine[K]>) => ReturnType<Engine[K]>;
}

interface OpenOptions {
  readonly patience?: { readonly compiler?: number; readonly verifier?: number };
  readonly editClient?: (script: string) => string;
  /** Runs before the engine is created. */
  readonly prepare?: (page: Page) => Promise<unknown>;
}

export interface EngineSite extends Omit<Site, "close"> {
  readonly open: (options?: OpenOptions) => Promise<OpenEngine>;
  readonly close: () => Promise<void>;
}

export async function serveEngine(): Promise<EngineSite> {
  const folder = mkdtempSync(join(tmpdir(), "riven-engine-"));
  await buildEngine(folder);
  writeFileSync(join(folder, "index.html"), '<!doctype html><link rel="icon" href="data:,">');
  const entryPoints = ["docs/playground/engine/client.ts"];
  const [client] = buildSync({ entryPoints, bundle: true, globalName: "client", write: false }).outputFiles;
  const [site, browser] = await Promise.all([serve(folder), launchChromium()]);
  return {
    ...site,
    async open({ patience, editClient = (script: string) => script, prepare } = {}) {
      const page = await browser.newPage();
      await page.goto(site.url);
      await prepare?.(page);
      const limits = JSON.stringify({ compiler: 200, verifier: 200, ...patience });
      const creation = `var engine = client.createEngine(new URL(location.href), ${limits});`;
      await page.addScriptTag({ content: editClient(client?.text ?? "") + creation });
      const call = (method: string, ...args: unknown[]): Promise<unknown> =>
        page.evaluate(
          `engine.${method}(...${JSON.stringify(args)}).catch((e) => { throw new Error(e.kind + ": " + e.message); })`,
        );
      return { page, call: call as OpenEngine["call"] };
    },
    async close() {
      await browser.close();
      site.close();
      rmSync(folder, { recursive: true });
    },
  };
}
