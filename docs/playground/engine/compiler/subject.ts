/** Decides what the visitor has written, and so which of the open files count. */
import {
  isProtocolFile,
  seemsToDeclareRole,
  seemsToDeclareService,
} from "../../../../plugin/frontend/config/protocolFolder.ts";
import { seemsToImportAhead } from "../../../../plugin/loader/findAheadModules.ts";
import type { Files, Subject } from "../api.ts";

/**
 * Goes by the text, as the command line does. The page cannot delete a file, so the plan and the `run.ts` of an example
 * remain when a service or code in place is pasted over its protocol. They are ignored.
 */
export function subjectOf(files: Files): Subject {
  const sources = Object.entries(files).filter(([name]) => isProtocolFile(name));
  const texts = sources.map(([, text]) => text);
  const ignored = Object.keys(files).filter((name) => !isProtocolFile(name) && !name.endsWith(".d.ts"));
  if (texts.some(seemsToDeclareService)) return { kind: "service", ignored };
  if (texts.some(seemsToImportAhead) && !texts.some(seemsToDeclareRole)) return { kind: "inPlace", ignored };
  return { kind: "protocol", ignored: [] };
}
