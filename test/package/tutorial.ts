/** Parses the tutorial into the steps that its reader performs. */
export type TutorialStep =
  | { readonly kind: "file"; readonly path: string; readonly text: string }
  | { readonly kind: "command"; readonly command: string; readonly output: string | undefined };

/** A block with a `[path]` is a file. An `sh` block lists commands, and a `text` block after it is the last one's output. */
export function parseTutorial(markdown: string): readonly TutorialStep[] {
  const blocks = [...markdown.matchAll(/^```(.*)\n([^]*?)^```$/gm)].map(([, info = "", text = ""]) => ({ info, text }));
  return blocks.flatMap(({ info, text }, index): TutorialStep[] => {
    const path = /\[(.*)\]/.exec(info)?.[1];
    if (path !== undefined) return [{ kind: "file", path, text }];
    if (info !== "sh") return [];
    const next = blocks[index + 1];
    const commands = text.trim().split("\n");
    return commands.map((command, line) => ({
      kind: "command",
      command,
      output: next?.info === "text" && line === commands.length - 1 ? next.text : undefined,
    }));
  });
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
