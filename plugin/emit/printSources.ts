import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { posix } from "node:path";
import type { ts } from "ts-morph";
import { modulesReached } from "../frontend/project/modulesReached.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { isProjectImport } from "../frontend/syntax/source/isProjectImport.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";
import type { Protocol } from "../model/protocol.ts";

/**
 * Prints the property `sources` of `schema.ts`: the digests of the plan, the roles' modules and their imports, which
 * runtime/system/requireCurrent.ts compares with the disk. A project in memory has no files to compare.
 *
 * @param folder The output folder, whose files cannot contain their own digests.
 */
export function printSources(open: OpenProject, { roles }: Protocol, folder: string): readonly string[] {
  if (!existsSync(open.folder)) return [];
  const pathOf = (file: string): string => relativePath(open.root, file);
  const sources = roles.flatMap(({ file }) => open.fileAt(posix.join(open.root, file)) ?? []);
  const follows = (specifier: string, file: string): boolean =>
    isProjectImport(specifier, file) && !pathOf(file).startsWith(`${folder}/`);
  const digests = [...modulesReached({ ...open, sources }, follows).keys()].map(
    (file) => `      ${JSON.stringify(pathOf(file.fileName))}: "${digestOf(file)}",`,
  );
  return ["  sources: {", "    stack: new Error().stack,", "    digests: {", ...digests, "    },", "  },"];
}

/** Ignores a byte order mark, and the line endings that Git may convert on checkout. */
function digestOf(file: ts.SourceFile): string {
  const text = file.text.replaceAll(/^\uFEFF|\r(?=\n)/g, "");
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
