/** Parses the tutorial into the steps that its reader performs. */
import { blocksOf, isTypeScript } from "./markdown.ts";

export const TUTORIAL = "docs/tutorial/index.md";

export type TutorialStep =
  | { readonly kind: "file"; readonly path: string; readonly text: string }
  /** A server runs in the second terminal, until the next one replaces it. */
  | { readonly kind: "command" | "server"; readonly command: string; readonly output: string };

/**
 * A `ts [path]` block creates a file, and a `diff [path]` block edits it. An `sh` block lists commands, and a `text`
 * block after it is the last one's output.
 *
 * @throws Error for any other block, which no test would check.
 */
export function parseTutorial(page: string): readonly TutorialStep[] {
  const blocks = blocksOf(page);
  const files = new Map<string, string>();
  return blocks.flatMap((block, index): TutorialStep[] => {
    const { language, caption } = block;
    if (caption !== undefined && (isTypeScript(block) || language === "diff")) {
      const text = language === "diff" ? applyDiff(files.get(caption) ?? "", block.text) : block.text;
      files.set(caption, text);
      return [{ kind: "file", path: caption, text }];
    }
    if (language === "text" && blocks[index - 1]?.language === "sh") return [];
    if (language !== "sh") throw new Error(`This block is neither a file, a command nor its output:\n${block.text}`);
    const next = blocks[index + 1];
    const commands = block.text.trim().split("\n");
    return commands.map((command, line) => ({
      kind: caption === "second terminal" ? "server" : "command",
      command,
      output: next?.language === "text" && line === commands.length - 1 ? next.text : "",
    }));
  });
}

/** Applies hunks that are separated by `…`. */
export function applyDiff(file: string, diff: string): string {
  return diff.split(" …\n").reduce((text, hunk) => {
    const parts = text.split(hunk.replace(/^\+.*\n|^./gm, ""));
    if (parts.length !== 2) throw new Error(`This edit must fit exactly one place:\n${hunk}`);
    return parts.join(hunk.replace(/^-.*\n|^./gm, ""));
  }, file);
}

/** Converts quoted output to a pattern in which `…` matches any text and white space matches any white space. */
export function outputPattern(output: string): RegExp {
  const escape = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&").replace(/\s+/g, "\\s+");
  return new RegExp(
    output
      .split("…")
      .map((text) => escape(text.trim()))
      .join("[^]*?"),
  );
}
