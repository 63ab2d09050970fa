import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Code } from "./catalog.ts";

/** The folder of the diagnostic pages, relative to the package root. */
export const PAGES = "docs/diagnostics";

export interface PageLocation {
  /** The absolute path of the page in the installed package. */
  readonly file: string;
  /** A web URL if `package.json` names a repository, and a `file:` URL otherwise. */
  readonly url: string;
}

/** Locates the page that explains `code`. */
export function pageOf(code: Code): PageLocation {
  root ??= findRoot();
  const path = `${PAGES}/${code}.md`;
  const file = join(root.folder, path);
  return { file, url: root.web === undefined ? pathToFileURL(file).href : `${root.web}/${path}` };
}

/** Cached, because editors link every diagnostic to its page. */
let root: { readonly folder: string; readonly web: string | undefined } | undefined;

function findRoot(): NonNullable<typeof root> {
  const manifest = createRequire(import.meta.url).resolve("riven/package.json");
  return {
    folder: dirname(manifest),
    web: repositoryUrl(JSON.parse(readFileSync(manifest, "utf8")) as PackageManifest),
  };
}

export interface PackageManifest {
  readonly version: string;
  readonly repository?: string | { readonly url: string };
}

/** Returns the base URL of the files of this version, or undefined if the manifest names no repository. */
export function repositoryUrl({ version, repository }: PackageManifest): string | undefined {
  const address = typeof repository === "string" ? repository : repository?.url;
  if (address === undefined) return undefined;
  // npm accepts `git+https://github.com/owner/name.git`, and the shorthands `github:owner/name` and `owner/name`.
  const short = /^(?:github:)?([\w.-]+\/[\w.-]+)$/.exec(address)?.[1];
  const page =
    short === undefined ? address.replace(/^git\+/, "").replace(/\.git$/, "") : `https://github.com/${short}`;
  return `${page}/blob/v${version}`;
}
