/** A real browser, and a static server for the pages that it opens. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { delimiter, extname, join } from "node:path";
import { chromium, type Browser } from "playwright-core";

const NAMES = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];

export function launchChromium(): Promise<Browser> {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const executablePath =
    process.env["CHROMIUM"] ??
    NAMES.flatMap((name) => folders.map((folder) => join(folder, name))).find((path) => existsSync(path));
  if (executablePath === undefined)
    throw new Error("Chromium is missing: install it (Debian: apt-get install chromium), or name it in CHROMIUM.");
  return chromium.launch({ executablePath });
}

export interface Site {
  /** The address of the folder, with a final slash. */
  readonly url: string;
  /** The path and query of every request so far, including those outside the folder. */
  readonly requests: readonly string[];
  readonly close: () => void;
}

const MEDIA_TYPES: { readonly [extension: string]: string } = {
  ".css": "text/css",
  ".html": "text/html",
  ".js": "text/javascript",
  ".json": "application/json",
  ".svg": "image/svg+xml",
};

/** Serves a folder on loopback. By default it lies below a base path, as on GitHub Pages. */
export async function serve(folder: string, base = "/riven/playground/"): Promise<Site> {
  const requests: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    requests.push(url);
    const path = new URL(url, "http://localhost").pathname.replace(/\/$/, "/index.html");
    const notFound = (): void => void response.writeHead(404).end();
    const found = (content: Buffer): void =>
      void response.writeHead(200, { "content-type": MEDIA_TYPES[extname(path)] ?? "text/plain" }).end(content);
    if (path.startsWith(base)) readFile(join(folder, path.slice(base.length))).then(found, notFound);
    else notFound();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${String(port)}${base}`,
    requests,
    close: () => server.close().closeAllConnections(),
  };
}
