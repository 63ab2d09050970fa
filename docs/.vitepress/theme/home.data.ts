/** Renders the README's excerpts when the site is built. VitePress replaces this module with its `data`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createMarkdownRenderer, defineLoader } from "vitepress";
import { excerptsOf } from "../../../scripts/docs/readmeExcerpts.ts";

const root = join(import.meta.dirname, "../../..");
const readme = join(root, "README.md");

export declare const data: { readonly html: string };

export default defineLoader({
  watch: [readme],
  async load(): Promise<typeof data> {
    const { example, gain, installation } = excerptsOf(readFileSync(readme, "utf8"));
    const markdown = await createMarkdownRenderer(root);
    return { html: markdown.render([example, gain, installation].join("\n\n")) };
  },
});
