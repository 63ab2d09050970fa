/** Makes the local servers treat a folder as a static host does. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Connect } from "vite";

/** The path at which the site is served, such as `/riven` on GitHub Pages. VitePress needs a slash at each end. */
export const base = `/${process.env["DOCS_BASE"] ?? ""}/`.replace(/\/+/g, "/");

/** Serves the index page of a folder below `root`. It first adds the final slash, on which relative links depend. */
export function serveFolders(root: string, index: "index.html" | "index.md"): Connect.NextHandleFunction {
  return (request, response, next) => {
    const { pathname, search } = new URL(request.url ?? "", "http://localhost");
    if (!`${pathname}/`.startsWith(base) || !existsSync(join(root, pathname.slice(base.length), index))) return next();
    if (!pathname.endsWith("/")) return void response.writeHead(302, { location: `${pathname}/${search}` }).end();
    if (index === "index.html") request.url = pathname + index + search;
    next();
  };
}
