/**
 * Applies `riven-disable-*` comments, and reports malformed or unused ones. Most errors cannot be disabled, because a
 * comment does not make an unsafe rewrite safe.
 */
import { canBeDisabled, catalog, isCode, type Code } from "../catalog.ts";
import { createDiagnostic } from "../createDiagnostic.ts";
import { type Diagnostic, type Fix, isError } from "../diagnostic.ts";
import { nearestName } from "../nearestName.ts";
import type { DisablingComment, Word } from "./disablingComment.ts";

const NEXT_LINE = "riven-disable-next-line";
const SAME_LINE = "riven-disable-line";
const WHOLE_FILE = "riven-disable-file";

/** Only a build reports these, so the compiler cannot tell whether a comment that names one is needed. */
const VERIFIER_WARNINGS: readonly Code[] = ["RVN264", "RVN434", "RVN435"];

/** Tests whether a comment disables a diagnostic. */
export function isDisabled(diagnostic: Diagnostic, comments: readonly DisablingComment[]): boolean {
  const namesCode = (comment: DisablingComment): boolean =>
    codesIn(comment).some(({ text }) => text === diagnostic.code);
  const mayDisable = ({ reason }: DisablingComment): boolean =>
    !isError(diagnostic) || (catalog[diagnostic.code].isWaivable === true && reason !== "");
  return comments.some(
    (comment) => mayDisable(comment) && namesCode(comment) && scopeOf(comment)?.(diagnostic) === true,
  );
}

/** Returns the diagnostics that no comment disables, followed by the diagnostics about the comments themselves. */
export function applyDisablingComments(
  diagnostics: readonly Diagnostic[],
  comments: readonly DisablingComment[],
): readonly Diagnostic[] {
  const commentDiagnostics = comments.flatMap((comment) => {
    const isInScope = scopeOf(comment);
    if (isInScope === undefined) return [unknownComment(comment)];
    const words = codesIn(comment);
    return [
      ...(words.length === 0 ? [withoutCodes(comment)] : []),
      ...words.flatMap((word) => {
        const code = word.text;
        if (!isCode(code)) return [unknownCode(comment, word)];
        if (!canBeDisabled(code)) return [errorDisabled(comment, word, code)];
        if (!comment.own || VERIFIER_WARNINGS.includes(code)) return [];
        const isUsed = diagnostics.some((diagnostic) => diagnostic.code === code && isInScope(diagnostic));
        return isUsed ? [] : [unusedCode(comment, word, code)];
      }),
      ...(comment.reason === "" && words.length > 0 ? [withoutReason(comment, words.length)] : []),
    ];
  });
  return [...diagnostics.filter((diagnostic) => !isDisabled(diagnostic, comments)), ...commentDiagnostics];
}

/** Returns a predicate for the diagnostics in the scope of a comment, or undefined if its directive is unknown. */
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

/** Returns the words to treat as codes. If the dashes are missing, the words after the leading codes are the reason. */
function codesIn({ words, reason }: DisablingComment): readonly Word[] {
  const end = words.findIndex(({ text }) => !isCode(text));
  return reason !== "" || end <= 0 ? words : words.slice(0, end);
}

function unknownComment({ name, removal }: DisablingComment): Diagnostic {
  const names = [NEXT_LINE, SAME_LINE, WHOLE_FILE];
  const suggestion = nearestName(name.text, names);
  return createDiagnostic("RVN151", `unknown directive \`${name.text}\``, name.span, {
    help: `write one of ${names.map((known) => `\`${known}\``).join(", ")}, or remove the comment.`,
    fixes: [
      ...(suggestion === undefined ? [] : [replace(name, suggestion)]),
      { title: "Remove the comment", edits: [removal] },
    ],
  });
}

function withoutCodes({ span, removal }: DisablingComment): Diagnostic {
  return createDiagnostic("RVN151", "the comment names no diagnostic to disable", span, {
    help: "name the codes, as in `// riven-disable-next-line RVN185 -- reason`, or remove the comment.",
    fixes: [{ title: "Remove the comment", edits: [removal] }],
  });
}

function unknownCode(comment: DisablingComment, word: Word): Diagnostic {
  const codes = Object.keys(catalog).filter(isCode).filter(canBeDisabled);
  const suggestion =
    codes.find((code) => code === word.text.toUpperCase() || catalog[code].name === word.text) ??
    nearestName(word.text, codes);
  return createDiagnostic("RVN151", `\`${word.text}\` is not a diagnostic code`, word.span, {
    fixes: [...(suggestion === undefined ? [] : [replace(word, suggestion)]), remove(comment, word)],
  });
}

function errorDisabled(comment: DisablingComment, word: Word, code: Code): Diagnostic {
  return createDiagnostic("RVN150", `cannot disable \`${code}\`, which is an error`, word.span, {
    fixes: [remove(comment, word)],
  });
}

function describeScope({ name, nextLine }: DisablingComment): string {
  if (name.text === WHOLE_FILE) return "in this file";
  return name.text === SAME_LINE ? "on this line" : `on line ${String(nextLine)}`;
}

function unusedCode(comment: DisablingComment, word: Word, code: Code): Diagnostic {
  return createDiagnostic("RVN151", `there is no \`${code}\` ${describeScope(comment)} to disable`, word.span, {
    label: "this disables nothing",
    help: "remove the code from the comment, or move the comment to the line of the diagnostic.",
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
    reason === undefined ? "the comment gives no reason for disabling the diagnostic" : "the reason must follow `--`";
  return createDiagnostic("RVN151", message, span, {
    label: "expected `-- reason` after the codes",
    help: "put the reason after `--`, or remove the comment.",
    fixes,
  });
}

function startOf({ span }: Word): Pick<Word["span"], "end" | "endLine" | "endColumn"> {
  return { end: span.start, endLine: span.line, endColumn: span.column };
}

function replace({ text, span }: Word, suggestion: string): Fix {
  return { title: `Write \`${suggestion}\` instead of \`${text}\``, edits: [{ span, newText: suggestion }] };
}

/** Removes a code from a comment, or the whole comment if it has no other code. */
function remove({ words, removal }: DisablingComment, word: Word): Fix {
  return words.length === 1
    ? { title: "Remove the comment", edits: [removal] }
    : { title: `Remove \`${word.text}\` from the comment`, edits: [word.removal] };
}
