/**
 * Turns every TypeScript block of the README, the tutorial, the concepts and the guides into a file.
 *
 * A block is a module of its own, unless `contexts/<name of the page>` completes it. That page has files in which
 * `<<text>>` stands for the block, or else the inline code, that contains the text. `<<imports>>` imports from `riven`.
 * Any example may import the tutorial's `accounts.ts`, or the protocol of `contexts/accounts.md`.
 */
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import * as riven from "riven";
import { writeTemporaryProject } from "../support/temporaryProject.ts";
import { blocksOf, isTypeScript, pagesIn } from "./markdown.ts";
import { parseTutorial, TUTORIAL } from "./tutorial.ts";

type File = readonly [path: string, text: string];

const IMPORTS = `import { ${Object.keys(riven).join(", ")}, type Ref } from "riven";`;

const PROTOCOL = blocksOf("test/docs/contexts/accounts.md").map(({ caption = "", text }): File => [caption, text]);

function examplesOf(page: string): readonly File[] {
  const blocks = blocksOf(page).flatMap((block) => (isTypeScript(block) ? [block.text] : []));
  const inline = [...readFileSync(page, "utf8").matchAll(/`([^`\n]+)`/g)].map(([, code = ""]) => code);
  const unused = new Set(blocks);
  const fill = (_: string, text: string): string => {
    if (text === "imports") return IMPORTS;
    const code = [...blocks, ...inline].find((one) => one.includes(text));
    if (code === undefined) throw new Error(`${page} has no code with "${text}". Update test/docs/contexts.`);
    unused.delete(code);
    return code;
  };
  const context = `test/docs/contexts/${basename(page)}`;
  const completed = (existsSync(context) ? blocksOf(context) : []).map(({ caption = "", text }): File => [
    caption,
    text.replace(/<<(.+?)>>/g, fill),
  ]);
  return [...completed, ...[...unused].map((text): File => [`block-${String(blocks.indexOf(text) + 1)}.ts`, text])];
}

const tutorial = parseTutorial(TUTORIAL).flatMap((step): File[] =>
  step.kind === "file" ? [[step.path, step.text]] : [],
);
const pages = ["README.md", ...pagesIn("docs/tutorial", "docs/concepts", "docs/guides")];

function filesOf(page: string): readonly File[] {
  // Later steps of the tutorial replace a file, so each version also gets a name of its own.
  const own =
    page === TUTORIAL
      ? tutorial.map(([path, text], step): File => [path.replace(/ts$/, `${String(step)}.ts`), text])
      : examplesOf(page);
  const imports = (path: string): boolean => own.some(([, text]) => text.includes(path));
  const shared = [...(imports("./accounts.js") ? tutorial : []), ...(imports("./accounts/") ? PROTOCOL : [])];
  return [...shared, ...own].map(([path, text]) => [`${page.replace(/\.md$/, "")}/${path}`, text]);
}

export const EXAMPLES = Object.fromEntries(pages.flatMap(filesOf));

/** Writes the examples as one project, and returns its path. The caller removes it. */
export function writeExamples(): string {
  const { compilerOptions } = JSON.parse(readFileSync("tsconfig.json", "utf8")) as {
    compilerOptions: { paths: Record<string, string[]> };
  };
  const entries = Object.entries({ ...compilerOptions.paths, "riven/unplugin": ["tools/build/unplugin.ts"] });
  const root = writeTemporaryProject(EXAMPLES, {
    paths: Object.fromEntries(entries.map(([name, files]) => [name, files.map((file) => resolve(file))])),
    types: ["node", "jest"],
    noPropertyAccessFromIndexSignature: false,
  });
  symlinkSync(resolve("node_modules"), join(root, "node_modules"));
  return root;
}
