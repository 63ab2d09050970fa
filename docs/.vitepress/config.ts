/** The documentation site. Its root is the repository, so that relative links work both here and in a Git browser. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { defineConfig, type DefaultTheme, type MarkdownRenderer, type Plugin } from "vitepress";
import { withPlaygroundLinks } from "../../scripts/docs/playgroundLinks.ts";
import { withReadmeExcerpts } from "../../scripts/docs/readmeExcerpts.ts";
import { hasViewer, listSamples, updateViewers, viewerOf } from "../../scripts/docs/viewers.ts";
import { base, serveFolders } from "./folders.ts";
import { miniSearch } from "./search.ts";
import { SECTIONS } from "./sections.ts";

const root = join(import.meta.dirname, "../..");
const publicDir = join(import.meta.dirname, "public");
const PAGES =
  /^(docs\/.*|samples\/([^/]+\/)?README|bench\/results\/.*|ARCHITECTURE|CONTRIBUTING|SECURITY|CHANGELOG)\.md$/;

function page(path: string): DefaultTheme.SidebarItem {
  const title = /^# (.*)$/m.exec(readFileSync(join(root, `${path}.md`), "utf8"))?.[1] ?? path;
  return { text: title.replaceAll("`", ""), link: `/${path.replace(/index$/, "")}` };
}

/** Lists the pages of a folder: those in `first` in that order, then all others, so that no page is unreachable. */
function pagesOf(folder: string, first: readonly string[] = []): DefaultTheme.SidebarItem[] {
  const names = readdirSync(join(root, folder)).flatMap((file) => /^(.*)\.md$/.exec(file)?.[1] ?? []);
  return [...new Set([...first, ...names])].map((name) => page(`${folder}/${name}`));
}

const samples = listSamples(root);

const guide = [
  { text: "Learn", items: [page("docs/tutorial/index")] },
  {
    text: "Concepts",
    items: pagesOf("docs/concepts", ["execution-model", "correctness", "decoupling", "partitioning", "durability"]),
  },
  {
    text: "Guides",
    items: pagesOf("docs/guides", [
      "scale-a-leader",
      "optimize",
      "test",
      "debug",
      "visualize",
      "deploy",
      "operate",
      "call",
      "ports",
      "own-transport",
      "in-place",
      "service",
      "sockets",
      "adopt",
      "bundlers",
      "editors",
    ]),
  },
  {
    text: "Reference",
    items: [
      ...pagesOf("docs/reference", ["language-rules", "limits", "language", "plan", "system", "cli", "verification"]),
      { text: "API", link: "/docs/reference/api/README" },
      ...["docs/diagnostics/README", "SECURITY", "CHANGELOG"].map(page),
    ],
  },
  {
    text: "Samples",
    collapsed: true,
    items: [page("samples/README"), ...samples.map((name) => page(`samples/${name}/README`))],
  },
  {
    text: "Internals",
    collapsed: true,
    items: [...["ARCHITECTURE", "CONTRIBUTING"].map(page), ...pagesOf("docs/internals", ["glossary"])],
  },
];

function folderOf({ realPath, path }: { realPath?: string; path?: string }): string {
  return dirname(realPath ?? path ?? root);
}

/** Points a link to a folder at its README, and turns a link to a source file, which the site lacks, into plain text. */
function adaptRepositoryLinks(md: MarkdownRenderer): void {
  md.core.ruler.push("repository-links", ({ tokens, env }) => {
    const folder = folderOf(env);
    for (const inline of tokens.map(({ children }) => children ?? [])) {
      for (const [index, token] of inline.entries()) {
        const [href = ""] = token.attrGet("href")?.split("#") ?? [];
        const target = join(folder, href);
        if (href === "" || href.startsWith("/")) continue;
        if (!existsSync(target) || PAGES.test(relative(root, target))) continue;
        const readme = join(target, "README.md");
        if (statSync(target).isDirectory() && existsSync(readme) && PAGES.test(relative(root, readme))) {
          token.attrSet("href", `${href}/README.md`);
          continue;
        }
        const close = inline.slice(index).find(({ type }) => type === "link_close");
        for (const end of [token, close ?? token]) Object.assign(end, { type: "text", content: "" });
      }
    }
  });
}

/** Renders Mermaid blocks as diagrams, and shows the file name of a block that has one. */
function adaptCodeBlocks(md: MarkdownRenderer): void {
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info = "", content = "" } = tokens[index] ?? {};
    if (info.trim() === "mermaid") return `<Mermaid source="${encodeURIComponent(content)}" />`;
    const file = /\[(.*)\]/.exec(info)?.[1];
    const caption = file === undefined ? "" : `<p class="file-name">${md.utils.escapeHtml(file)}</p>`;
    return caption + (fence?.(tokens, index, ...rest) ?? "");
  };
}

/** The text of a drawing has 11 px or more. It shrinks to fit its column until that is 9 px, and then scrolls. */
function keepImagesReadable(md: MarkdownRenderer): void {
  md.core.ruler.push("readable-images", ({ tokens, env }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const src = token.attrGet("src");
      if (src?.endsWith(".svg") !== true) continue;
      const width = /<svg[^>]* width="([\d.]+)"/.exec(readFileSync(join(folderOf(env), src), "utf8"))?.[1] ?? 0;
      token.attrSet("style", `min-width: ${String(Math.ceil((Number(width) * 9) / 11))}px`);
    }
  });
}

function embedReadme(md: MarkdownRenderer): void {
  md.core.ruler.before("block", "readme-excerpts", (state) => {
    if (!state.inlineMode) state.src = withReadmeExcerpts(state.src, readFileSync(join(root, "README.md"), "utf8"));
  });
}

/** Appends the interactive `riven viz` page to the README of each sample. */
function embedViewers(md: MarkdownRenderer): void {
  md.core.ruler.before("block", "sample-viewer", (state) => {
    const sample = /^samples\/([^/]+)\/README\.md$/.exec((state.env as { relativePath?: string }).relativePath ?? "");
    if (sample === null || state.inlineMode || !hasViewer(root, sample[1] ?? "")) return;
    state.src += `\n\n## Explore the rewrite\n\n<Viewer sample="${sample[1] ?? ""}" />\n`;
  });
}

/** The playground is no page of VitePress, whose router leaves a link to the browser only if it has a target. */
function linkPlayground(md: MarkdownRenderer): void {
  md.core.ruler.before("block", "playground-examples", (state) => {
    if (!state.inlineMode) state.src = withPlaygroundLinks(state.src);
  });
  md.core.ruler.push("playground-links", ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.attrGet("href");
      if (href?.startsWith("/playground/") !== true) continue;
      token.attrSet("href", base + href.slice(1));
      token.attrSet("target", "_self");
    }
  });
}

const findIndexPages: Plugin = {
  name: "folders",
  configureServer: ({ middlewares }) =>
    void middlewares.use(serveFolders(publicDir, "index.html")).use(serveFolders(root, "index.md")),
};

/** Lets the development server start without the samples' viewers. */
const drawViewersOnRequest: Plugin = {
  name: "viewers-on-request",
  configureServer: ({ middlewares }) =>
    void middlewares.use((request, response, next) => {
      const sample = samples.find((name) => request.url === `${base}viz/${name}.html`);
      if (sample === undefined) return next();
      updateViewers(root, [sample])
        .then(() => response.setHeader("content-type", "text/html").end(readFileSync(viewerOf(root, sample))))
        .catch(next);
    }),
};

export default defineConfig({
  base,
  title: "Riven",
  description: "Scale out a distributed protocol or a service written in TypeScript.",
  head: [["link", { rel: "icon", href: `${base}favicon.ico` }]],
  srcDir: "..",
  srcExclude: [
    "{decorators,dist,plugin,riven-bench,runtime,scripts,test,tools}/**",
    "bench/!(results)/**",
    "README.md",
  ],
  rewrites: { "docs/index.md": "index.md" },
  vite: {
    publicDir,
    plugins: [findIndexPages, drawViewersOnRequest],
    // By default, Vite would look for imports in the source of the playground, which esbuild bundles.
    optimizeDeps: { entries: [] },
    build: { chunkSizeWarningLimit: 2000 },
    // Only browsers load Mermaid. Vite would bundle it for the server too, because it is not installed in the root.
    ssr: { external: ["mermaid"] },
  },
  markdown: {
    config: (md) =>
      md
        .use(adaptRepositoryLinks)
        .use(adaptCodeBlocks)
        .use(keepImagesReadable)
        .use(embedReadme)
        .use(embedViewers)
        .use(linkPlayground),
  },
  themeConfig: {
    nav: [{ text: "Playground", link: "/playground/", target: "_self" }, ...SECTIONS],
    sidebar: {
      "/docs/diagnostics/": [{ text: "Diagnostics", items: pagesOf("docs/diagnostics", ["README"]) }],
      "/": guide,
    },
    outline: [2, 3],
    search: { provider: "local", options: { miniSearch } },
  },
});
