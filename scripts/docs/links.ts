import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const SKIPPED = new Set(["node_modules", "dist", "api", "fixtures", "generated", "riven-bench"]);

/**
 * Checks the local links of all Markdown files under `root`. VitePress checks links between pages, but neither their
 * anchors nor links to other files.
 *
 * @returns one `file: link` line for each link whose file or heading does not exist.
 */
export function findDeadLinks(root: string): readonly string[] {
  return markdownFiles(root).flatMap((file) =>
    [...proseOf(file).matchAll(/\]\((?![a-z]+:|\/playground\/)([^)\s]+)\)/g)]
      .map(([, link = ""]) => link)
      .filter((link) => !resolves(root, file, link))
      .map((link) => `${relative(root, file)}: ${link}`),
  );
}

function markdownFiles(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name.startsWith(".") || SKIPPED.has(entry.name)) return [];
    return entry.isDirectory() ? markdownFiles(path) : path.endsWith(".md") ? [path] : [];
  });
}

function proseOf(file: string): string {
  return readFileSync(file, "utf8").replace(/^```[^]*?^```/gm, "");
}

function resolves(root: string, file: string, link: string): boolean {
  const [path = "", anchor] = link.split("#");
  const target = path === "" ? file : join(path.startsWith("/") ? root : dirname(file), path);
  if (!existsSync(target)) return false;
  if (anchor === undefined || !target.endsWith(".md")) return true;
  return [...proseOf(target).matchAll(/^#+ (.*)$/gm)].some(([, heading = ""]) => anchorOf(heading) === anchor);
}

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w\s-]/g, "")
    .trim()
    .replace(/\s+/g, "-");
}
