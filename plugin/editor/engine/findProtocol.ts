/** Which protocol a file belongs to, as `riven check` would be told its folder. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import {
  findModule,
  isNamed,
  isProtocolFile,
  isProtocolFolder,
  PLAN_FILE,
} from "../../frontend/config/protocolFolder.ts";

/** The texts that are not saved, by absolute path. */
export type UnsavedTexts = ReadonlyMap<string, string>;

/**
 * The folder of the protocol that a file is a part of: the nearest folder upwards with a plan; without one, the topmost
 * folder that has a role in a file of its own. Nothing above the nearest tsconfig.json is looked at.
 *
 * @param file Absolute. Generated files, tests, declarations and `run.ts` belong to no protocol.
 */
export function findProtocol(file: string, unsaved: UnsavedTexts): string | undefined {
  const isPlan = isNamed(basename(file), PLAN_FILE);
  let topmost: string | undefined;
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const path = relative(folder, file).split(sep).join("/");
    if (!(isPlan ? isProtocolFolder(path.split("/").slice(0, -1)) : isProtocolFile(path))) return topmost;
    if (findModule(folder, PLAN_FILE, (plan) => unsaved.has(plan) || existsSync(plan)) !== undefined) return folder;
    if (hasRole(folder, unsaved)) topmost = folder;
    if (existsSync(join(folder, "tsconfig.json")) || dirname(folder) === folder) return topmost;
  }
}

/** Whether a file that lies directly in the folder seems to declare a role. Reading its syntax decides later. */
function hasRole(folder: string, unsaved: UnsavedTexts): boolean {
  const onDisk = readdirSyncOrNone(folder).map((name) => join(folder, name));
  const open = [...unsaved.keys()].filter((file) => dirname(file) === folder);
  return [...new Set([...open, ...onDisk])].some(
    (file) => isProtocolFile(basename(file)) && seemsToDeclareRole(unsaved.get(file) ?? textOrNone(file)),
  );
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
