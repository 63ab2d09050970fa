/** Where the page of a code is, for doors that link to it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Code } from "./catalog.ts";

/** The folder of the pages, from the root of the package: `npm run docs:diagnostics` writes them. */
export const PAGES = "docs/diagnostics";

export interface Page {
  /** The absolute path of the page in the installed package. */
  readonly file: string;
  /** Its address on the web when `package.json` names a repository, otherwise that of the file. */
  readonly url: string;
}

/** The page that says what a diagnostic means and what to do about it. */
export function pageOf(code: Code): Page {
  root ??= findRoot();
  const path = `${PAGES}/${code}.md`;
  const file = join(root.folder, path);
  return { file, url: root.web === undefined ? pathToFileURL(file).href : `${root.web}/${path}` };
}

/** Found once: editors ask for a page with every diagnostic. */
let root: { readonly folder: string; readonly web: string | undefined } | undefined;

function findRoot(): NonNullable<typeof root> {
  const manifest = createRequire(import.meta.url).resolve("riven/package.json");
  return { folder: dirname(manifest), web: rootOnTheWeb(JSON.parse(readFileSync(manifest, "utf8")) as Manifest) };
}

/** What is read of a `package.json`. */
export interface Manifest {
  readonly version: string;
  readonly repository?: string | { readonly url: string };
}

/** Where the files of this version of the package can be read; undefined when `package.json` does not say. */
export function rootOnTheWeb({ version, repository }: Manifest): string | undefined {
  const address = typeof repository === "string" ? repository : repository?.url;
  if (address === undefined) return undefined;
  // The forms that npm takes: `git+https://github.com/owner/name.git`, and `github:owner/name` or `owner/name` for short.
  const short = /^(?:github:)?([\w.-]+\/[\w.-]+)$/.exec(address)?.[1];
  const page =
    short === undefined ? address.replace(/^git\+/, "").replace(/\.git$/, "") : `https://github.com/${short}`;
  return `${page}/blob/v${version}`;
}
