/** Finds disabling comments, such as `// riven-disable-next-line RVN185 -- why`. */
import type { SourceFile } from "ts-morph";
import { lineStart } from "../../loader/lines.ts";
import type { DisablingComment, Word } from "../../diagnostics/disabling/disablingComment.ts";
import type { Edit, Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "../project/project.ts";
import { spanBetween } from "../syntax/source/spanOf.ts";
import { tokenAfter } from "./tokenAfter.ts";

/** @param diagnostics The files of these diagnostics are also read, even if they lie outside the protocol. */
export function readDisablingComments(
  { root, fileAt, sources, plan }: OpenProject,
  diagnostics: readonly Diagnostic[],
): readonly DisablingComment[] {
  const own = new Set(plan === undefined ? sources : [...sources, plan]);
  const named = new Set(diagnostics.map(({ span }) => span.file));
  const others = [...named].flatMap((path) => fileAt(`${root}/${path}`) ?? []);
  return [...new Set([...own, ...others])].flatMap((file) => commentsIn(file, root, own.has(file)));
}

/** Matches a directive up to the end of its line or comment. The directive must begin the comment. */
const COMMENT = /(?:\/\/|\/\*)[ \t]*(riven-[\w-]*)((?:(?!\*\/).)*)(?:\*\/)?/g;

function commentsIn(file: SourceFile, root: string, own: boolean): readonly DisablingComment[] {
  const text = file.getFullText();
  return [...text.matchAll(COMMENT)].flatMap((match): readonly DisablingComment[] => {
    const [all, name = "", rest = ""] = match;
    const next = tokenAfter(file, match.index);
    // Any other match lies inside a string or another comment.
    if (next === undefined || !next.comments.some(({ pos }) => pos === match.index)) return [];
    const spanAt = (start: number, end: number): DisablingComment["span"] => spanBetween(file, start, end, root);
    const remove = (start: number, end: number): Edit => ({ span: spanAt(start, end), newText: "" });
    const word = (start: number, length: number): Word => ({
      text: text.slice(start, start + length),
      span: spanAt(start, start + length),
      removal: remove(start, start + length + separatorAt(text, start + length)),
    });
    const nameAt = match.index + all.indexOf(name);
    const restAt = nameAt + name.length;
    const [codes = "", ...reason] = rest.split(/(?:^|\s)--(?=\s|$)/);
    return [
      {
        span: spanAt(match.index, match.index + all.trimEnd().length),
        name: word(nameAt, name.length),
        words: [...codes.matchAll(/[^\s,]+/g)].map((found) => word(restAt + found.index, found[0].length)),
        reason: reason.join(" -- ").trim(),
        nextLine: spanAt(next.start, next.start).line,
        removal: remove(...withItsLine(text, match.index, match.index + all.length)),
        own,
      },
    ];
  });
}

function separatorAt(text: string, offset: number): number {
  return /^[ \t]*,?[ \t]*/.exec(text.slice(offset))?.[0].length ?? 0;
}

/** Covers a comment and the white space before it, or the whole line if the comment stands alone. */
function withItsLine(text: string, start: number, end: number): [start: number, end: number] {
  const before = /[ \t]*$/.exec(text.slice(0, start))?.[0].length ?? 0;
  const from = start - before;
  const isAlone = from === lineStart(text, from);
  const after = /^[ \t]*(\r\n?|\n|$)/.exec(text.slice(end))?.[0];
  return isAlone && after !== undefined ? [from, end + after.length] : [from, end];
}
