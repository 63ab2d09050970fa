/**
 * Every file in test/fixtures/language is a protocol. A line ends with a marker such as `//! RVN103 fetch` for
 * each diagnostic that begins on it: the code, then the first line of the underlined text. No other diagnostic may
 * occur.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Code } from "../../../../plugin/diagnostics/catalog.ts";
import type { Diagnostic, Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { validateLanguage } from "../../../../plugin/frontend/validate/validateLanguage.ts";

const folder = resolve(__dirname, "../../../fixtures/language");
const fixtures = readdirSync(folder).filter((name) => name.endsWith(".ts"));

/** Each of these codes covers several causes, which only their headlines tell apart. */
const BROAD_CODES: readonly Code[] = ["RVN112", "RVN120", "RVN125", "RVN131", "RVN140"];

function read(name: string): string {
  return readFileSync(join(folder, name), "utf8");
}

function validate(text: string): readonly Diagnostic[] {
  return validateLanguage(openInMemory({ "protocol.ts": text }));
}

function announced(text: string): readonly string[] {
  return text.split("\n").flatMap((line, i) => {
    const [, ...marks] = line.split("//! ");
    return marks.map((mark) => `${String(i + 1)}: ${mark.trim()}`);
  });
}

function found(diagnostics: readonly Diagnostic[], text: string): readonly string[] {
  return diagnostics.map(({ code, span }) => {
    const [first = ""] = text.slice(span.start, span.end).split("\n");
    return `${String(span.line)}: ${code} ${first.replace(/\s*\/\/! .*$/, "")}`;
  });
}

function applied(fix: Fix, text: string): string {
  const edits = fix.edits.toSorted((a, b) => b.span.start - a.span.start || b.span.end - a.span.end);
  return edits.reduce(
    (result, { span, newText }) => result.slice(0, span.start) + newText + result.slice(span.end),
    text,
  );
}

/** Returns the lines that a fix changed, without their markers. */
function newLines(before: string, after: string): string {
  const old = new Set(before.split("\n"));
  const changed = after.split("\n").filter((line) => !old.has(line));
  return changed.map((line) => line.replace(/\s*\/\/! .*$/, "")).join("\n");
}

function count(diagnostics: readonly Diagnostic[], code: Code): number {
  return diagnostics.filter((diagnostic) => diagnostic.code === code).length;
}

describe("the language", () => {
  it.each(fixtures)("%s", (name) => {
    const text = read(name);
    const diagnostics = validate(text);
    expect(found(diagnostics, text).toSorted()).toEqual([...announced(text)].toSorted());
    const says = announced(text).length === 0;
    expect(name.startsWith("ok-")).toBe(says);
    const headlines = diagnostics
      .filter(({ code }) => BROAD_CODES.includes(code))
      .map(({ span, message }) => `${String(span.line)}: ${message}`);
    if (headlines.length > 0) expect(headlines).toMatchSnapshot("headlines");
  });

  it.each(fixtures.filter((name) => !name.startsWith("ok-")))(
    "the fixes of %s compile and remove their diagnostic",
    (name) => {
      const text = read(name);
      const before = validate(text);
      for (const diagnostic of before) {
        for (const fix of diagnostic.fixes) {
          const after = validate(applied(fix, text));
          const title = `${diagnostic.code} at line ${String(diagnostic.span.line)}: ${fix.title}`;
          expect(newLines(text, applied(fix, text))).toMatchSnapshot(title);
          const codes = new Set([...before, ...after].map(({ code }) => code));
          const more = [...codes].filter((code) => count(after, code) > count(before, code));
          expect({ title, more }).toEqual({ title, more: [] });
          expect({ title, left: count(after, diagnostic.code) }).toEqual({
            title,
            left: count(before, diagnostic.code) - 1,
          });
        }
      }
    },
  );
});
