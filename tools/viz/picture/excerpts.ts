/** Extracts the source and generated code that the page shows. */
import { linesOf } from "../../../plugin/loader/lines.ts";
import { componentClass, componentFile, type EmittedFile } from "../../../plugin/internal.ts";
import type { Protocol, Span } from "../../../plugin/model/index.ts";
import { findMethod } from "../findMethod.ts";
import type { Code } from "./picture.ts";

/** Returns the display name of a file. */
export type NameOfFile = (file: string) => string;

/** Returns the whole lines of a span, without their common indentation. */
export function codeAt({ modules }: Protocol, { file, line, endLine }: Span, name: NameOfFile): Code | null {
  const text = modules.find((module) => module.file === file)?.text;
  return text === undefined ? null : excerpt(text, { line, endLine }, name(file));
}

/** Returns the generated method of a component, or null if it was not emitted. */
export function emittedMethod(
  files: readonly EmittedFile[],
  component: { readonly role: string; readonly name: string },
  method: string,
  name: NameOfFile,
): Code | null {
  const baseName = componentFile(component.role, component.name);
  const file = files.find(({ path }) => /([^/]*)\.m?ts$/.exec(path)?.[1] === baseName);
  if (file === undefined) return null;
  const place = findMethod(file.text, componentClass(component.role, component.name), method);
  return place === undefined ? null : excerpt(file.text, place, name(file.path));
}

function excerpt(text: string, place: { readonly line: number; readonly endLine: number }, file: string): Code {
  const lines = linesOf(text).slice(place.line - 1, place.endLine);
  const indents = lines.filter((line) => line.trim() !== "").map((line) => line.length - line.trimStart().length);
  const shared = Math.min(...indents);
  return { file, line: place.line, text: lines.map((line) => line.slice(shared)).join("\n") };
}
