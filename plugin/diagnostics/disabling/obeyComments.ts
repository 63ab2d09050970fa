/**
 * Leaves out the diagnostics that comments in the source disable, and says what is wrong with such comments. Errors cannot be
 * disabled: a rewrite that is not safe does not become so by being asked for.
 */
import { catalog, type Code } from "../catalog.ts";
import { createDiagnostic } from "../createDiagnostic.ts";
import type { Diagnostic, Fix } from "../diagnostic.ts";
import { nearestName } from "../nearestName.ts";
import type { DisablingComment, Word } from "./disablingComment.ts";

const NEXT_LINE = "riven-disable-next-line";
const SAME_LINE = "riven-disable-line";
const WHOLE_FILE = "riven-disable-file";

export function obeyComments(
  diagnostics: readonly Diagnostic[],
  comments: readonly DisablingComment[],
): readonly Diagnostic[] {
  const disabled = new Set<Diagnostic>();
  const complaints = comments.flatMap((comment) => {
    const isMeant = scopeOf(comment);
    if (isMeant === undefined) return [unknownComment(comment)];
    const words = codesIn(comment);
    return [
      ...(words.length === 0 ? [withoutCodes(comment)] : []),
      ...words.flatMap((word) => {
        const code = codeNamed(word.text);
        if (code === undefined) return [unknownCode(comment, word)];
        if (isError(code)) return [errorDisabled(comment, word, code)];
        const hidden = diagnostics.filter((diagnostic) => diagnostic.code === code && isMeant(diagnostic));
        for (const diagnostic of hidden) disabled.add(diagnostic);
        return hidden.length === 0 && comment.own ? [nothingToDisable(comment, word, code)] : [];
      }),
      ...(comment.reason === "" && words.length > 0 ? [withoutReason(comment, words.length)] : []),
    ];
  });
  return [...diagnostics.filter((diagnostic) => !disabled.has(diagnostic)), ...complaints];
}

/** Which diagnostics a comment is about, by their places; undefined when its name says nothing. */
function scopeOf({ name, span, nextLine }: DisablingComment): ((diagnostic: Diagnostic) => boolean) | undefined {
  const inFile = (diagnostic: Diagnostic): boolean => diagnostic.span.file === span.file;
  switch (name.text) {
    case NEXT_LINE:
      return (diagnostic) => inFile(diagnostic) && diagnostic.span.line === nextLine;
    case SAME_LINE:
      return (diagnostic) => inFile(diagnostic) && diagnostic.span.line === span.line;
    case WHOLE_FILE:
      return inFile;
    default:
      return undefined;
  }
}

/** The words that are meant as codes. Without dashes a reason may follow, which is no list of codes. */
function codesIn({ words, reason }: DisablingComment): readonly Word[] {
  const end = words.findIndex(({ text }) => codeNamed(text) === undefined);
  return reason !== "" || end <= 0 ? words : words.slice(0, end);
}

function codeNamed(text: string): Code | undefined {
  return Object.hasOwn(catalog, text) ? (text as Code) : undefined;
}

function isError(code: Code): boolean {
  return catalog[code].severity === "error";
}

function printCode(code: Code): string {
  return `${code} (${catalog[code].name})`;
}

function unknownComment({ name, removal }: DisablingComment): Diagnostic {
  const names = [NEXT_LINE, SAME_LINE, WHOLE_FILE];
  const meant = nearestName(name.text, names);
  return createDiagnostic("RVN152", `\`${name.text}\` is no comment that Riven knows.`, name.span, {
    help: `Write ${names.map((one) => `\`${one}\``).join(", ")}, or remove the comment.`,
    fixes: [...(meant === undefined ? [] : [replace(name, meant)]), { title: "Remove the comment", edits: [removal] }],
  });
}

function withoutCodes({ span, removal }: DisablingComment): Diagnostic {
  return createDiagnostic("RVN152", "The comment does not say which diagnostics it disables.", span, {
    help: "Name their codes: `// riven-disable-next-line RVN104 -- the reason`.",
    fixes: [{ title: "Remove the comment", edits: [removal] }],
  });
}

function unknownCode(comment: DisablingComment, word: Word): Diagnostic {
  const codes = (Object.keys(catalog) as Code[]).filter((code) => !isError(code));
  const meant =
    codes.find((code) => code === word.text.toUpperCase() || catalog[code].name === word.text) ??
    nearestName(word.text, codes);
  return createDiagnostic("RVN152", `\`${word.text}\` is not the code of a diagnostic.`, word.span, {
    fixes: [...(meant === undefined ? [] : [replace(word, meant)]), remove(comment, word)],
  });
}

function errorDisabled(comment: DisablingComment, word: Word, code: Code): Diagnostic {
  return createDiagnostic("RVN150", `${printCode(code)} is an error, and errors cannot be disabled.`, word.span, {
    fixes: [remove(comment, word)],
  });
}

function nothingToDisable(comment: DisablingComment, word: Word, code: Code): Diagnostic {
  const { name, nextLine } = comment;
  const where =
    name.text === WHOLE_FILE
      ? "in this file"
      : name.text === SAME_LINE
        ? "on this line"
        : `on line ${String(nextLine)}`;
  return createDiagnostic("RVN153", `There is no ${printCode(code)} ${where} that could be disabled.`, word.span, {
    fixes: [remove(comment, word)],
  });
}

function withoutReason({ span, words, removal }: DisablingComment, codes: number): Diagnostic {
  const reason = words[codes];
  const fixes: readonly Fix[] =
    reason === undefined
      ? [{ title: "Remove the comment, so that the diagnostic is shown again", edits: [removal], suppresses: true }]
      : [
          {
            title: "Put `--` before the reason",
            edits: [{ span: { ...reason.span, ...startOf(reason) }, newText: "-- " }],
          },
        ];
  const message =
    reason === undefined
      ? "The comment does not say why the diagnostic does not matter here."
      : "The reason has to stand behind two dashes.";
  return createDiagnostic("RVN151", message, span, { fixes });
}

function startOf({ span }: Word): Pick<Word["span"], "end" | "endLine" | "endColumn"> {
  return { end: span.start, endLine: span.line, endColumn: span.column };
}

function replace({ text, span }: Word, meant: string): Fix {
  return { title: `Write \`${meant}\` instead of \`${text}\``, edits: [{ span, newText: meant }] };
}

/** A comment without codes is none. */
function remove({ words, removal }: DisablingComment, word: Word): Fix {
  return words.length === 1
    ? { title: "Remove the comment", edits: [removal] }
    : { title: `Remove \`${word.text}\` from the comment`, edits: [word.removal] };
}
