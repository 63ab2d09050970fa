/** Maps a file to the protocol folder that one would pass to `riven check`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import {
  findModule,
  isNamed,
  isProtocolFile,
  isProtocolFolder,
  PLAN_FILE,
} from "../../frontend/config/protocolFolder.ts";

/** The editor's unsaved texts, by absolute path. */
export type UnsavedTexts = ReadonlyMap<string, string>;

/**
 * Finds the folder of the protocol that contains a file: the nearest ancestor with a plan, or else the topmost ancestor
 * that directly contains a role or, above a role, a system. The search stops at the nearest tsconfig.json.
 *
 * @param file An absolute path. Generated files, tests, declarations and `run.ts` belong to no protocol.
 */
export function findProtocol(file: string, unsaved: UnsavedTexts): string | undefined {
  const isPlan = isNamed(basename(file), PLAN_FILE);
  let topmost: string | undefined;
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const path = relative(folder, file).split(sep).join("/");
    if (!(isPlan ? isProtocolFolder(path.split("/").slice(0, -1)) : isProtocolFile(path))) return topmost;
    if (findModule(folder, PLAN_FILE, (plan) => unsaved.has(plan) || existsSync(plan)) !== undefined) return folder;
    if (hasRole(folder, unsaved) || (topmost !== undefined && hasSystem(folder))) topmost = folder;
    if (existsSync(join(folder, "tsconfig.json")) || dirname(folder) === folder) return topmost;
  }
}

/**
 * Tests whether a file directly in the folder appears to declare a role. This is a textual heuristic; the frontend
 * decides later.
 */
function hasRole(folder: string, unsaved: UnsavedTexts): boolean {
  const onDisk = readdirSyncOrNone(folder).map((name) => join(folder, name));
  const open = [...unsaved.keys()].filter((file) => dirname(file) === folder);
  return [...new Set([...open, ...onDisk])].some(
    (file) => isProtocolFile(basename(file)) && seemsToDeclareRole(unsaved.get(file) ?? textOrNone(file)),
  );
}

function hasSystem(folder: string): boolean {
  return /["']riven\/runtime["']/.test(textOrNone(findModule(folder, "run.ts") ?? ""));
}

function seemsToDeclareRole(text: string): boolean {
  return /["']riven["']/.test(text) && /@[\w.]*\s*\(/.test(text);
}

function readdirSyncOrNone(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function textOrNone(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
