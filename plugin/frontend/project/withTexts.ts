import { Project } from "ts-morph";
import type { OpenProject } from "./project.ts";

/**
 * Runs a function on a protocol with replaced or added files, without writing to disk. In a project that Riven owns,
 * the original contents are restored afterwards, which invalidates earlier syntax trees of those files.
 *
 * @param texts File contents by absolute path.
 */
export function withTexts<T>(
  open: OpenProject,
  texts: ReadonlyMap<string, string>,
  run: (changed: OpenProject) => T,
): T {
  const { project } = open;
  if (!(project instanceof Project)) return run(project.withTexts(texts));
  const before = [...texts.keys()].map((path) => ({ path, text: project.getSourceFile(path)?.getFullText() }));
  try {
    for (const [path, text] of texts) setText(project, path, text);
    return run(open);
  } finally {
    for (const { path, text } of before) {
      if (text === undefined) project.removeSourceFile(project.getSourceFileOrThrow(path));
      else setText(project, path, text);
    }
  }
}

/** Sets the text of a file exactly. ts-morph's `replaceWithText` would change its line endings, and so every offset. */
export function setText(project: Project, path: string, text: string): void {
  project.createSourceFile(path, text, { overwrite: true });
}
