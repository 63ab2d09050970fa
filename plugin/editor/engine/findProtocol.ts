/** Maps a file to the protocol folder that one would pass to `riven check`. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { readText } from "../../diagnostics/sourceFiles.ts";
import {
  findModule,
  isNamed,
  isProtocolFile,
  isProtocolFolder,
  PLAN_FILE,
  readSourcesIn,
  seemsToDeclareRole,
  seemsToDeclareService,
} from "../../frontend/config/protocolFolder.ts";
import { importsRiven, isTypeScriptSource, mentionsAheadOrPure } from "../../loader/findAheadModules.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";

/** The editor's unsaved texts, by `typeScriptPath`. */
export type UnsavedTexts = ReadonlyMap<string, string>;

/**
 * Finds the folder of the protocol that contains a file: the nearest ancestor with a plan or a service, or else the topmost ancestor
 * that directly contains a role or, above a role, a system. The search stops at the nearest tsconfig.json.
 *
 * @param file An absolute path. Generated files, tests, declarations and `run.ts` belong to no protocol.
 */
export function findProtocol(file: string, unsaved: UnsavedTexts): string | undefined {
  const isPlan = isNamed(basename(file), PLAN_FILE);
  let topmost: string | undefined;
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const path = relativePath(folder, file);
    if (!(isPlan ? isProtocolFolder(path.split("/").slice(0, -1)) : isProtocolFile(path))) return topmost;
    if (findModule(folder, PLAN_FILE, (plan) => unsaved.has(typeScriptPath(plan)) || existsSync(plan)) !== undefined)
      return folder;
    const texts = textsIn(folder, unsaved);
    if (texts.some(seemsToDeclareService)) return topmost ?? folder;
    if (texts.some(seemsToDeclareRole) || (topmost !== undefined && hasSystem(folder))) topmost = folder;
    if (existsSync(join(folder, "tsconfig.json")) || dirname(folder) === folder) return topmost;
  }
}

/** Tests whether a file, or one beside it, seems to use `Ahead` or to declare a pure function for it. */
export function seemsInApplication(file: string, unsaved: UnsavedTexts): boolean {
  const isInvolved = (text: string): boolean => importsRiven(text) && mentionsAheadOrPure(text);
  return (
    isTypeScriptSource(file) &&
    [unsaved.get(file) ?? readText(file) ?? "", ...textsIn(dirname(file), unsaved)].some(isInvolved)
  );
}

/** Returns the texts of the sources that are directly in a folder. */
function textsIn(folder: string, unsaved: UnsavedTexts): readonly string[] {
  const open = [...unsaved].filter(([file]) => dirname(file) === folder && isProtocolFile(basename(file)));
  const saved = [...readSourcesIn(folder)].map(([file, text]) => [typeScriptPath(file), text] as const);
  return [...new Map([...saved, ...open]).values()];
}

function hasSystem(folder: string): boolean {
  return /["']riven\/runtime["']/.test(readText(findModule(folder, "run.ts") ?? "") ?? "");
}
