/** Reads the code blocks of the documentation. */
import { readdirSync, readFileSync } from "node:fs";

export interface Block {
  readonly language: string;
  /** The text in brackets after the language, which is usually a file's path. */
  readonly caption: string | undefined;
  readonly text: string;
}

export function blocksOf(page: string): readonly Block[] {
  const blocks = readFileSync(page, "utf8").matchAll(/^ *(`{3,}|~{3,}) *(\w*)(.*)\n([^]*?)^ *\1$/gm);
  return [...blocks].map(([, , language = "", rest = "", text = ""]) => ({
    language,
    caption: /\[(.*)\]/.exec(rest)?.[1],
    text,
  }));
}

export function isTypeScript({ language }: Block): boolean {
  return /^([cm]?tsx?|typescript)$/i.test(language);
}

export function pagesIn(...folders: readonly string[]): readonly string[] {
  return folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".md"))
      .map((name) => `${folder}/${name}`),
  );
}
