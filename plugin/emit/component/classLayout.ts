/** Splits the text of a role's class into its head, its members and its closing brace. */
import type { Member, ModuleSource, Role } from "../../model/protocol.ts";
import { EmissionError } from "../emissionError.ts";
import { startWithComments, trimRange } from "../text/layout.ts";
import type { Range, SourceText } from "../text/sourceText.ts";
import type { Token } from "../text/tokens.ts";

export interface ClassMember extends Range {
  readonly member: Member;
}

export interface ClassLayout {
  /** From the leading comments through the opening brace. */
  readonly head: Range;
  /** The `extends` clause. Components drop it, because they contain the inherited members that they need. */
  readonly heritage: readonly Range[];
  /** Riven's class decorators. */
  readonly decorators: readonly Range[];
  /** Disjoint, trimmed ranges in source order. */
  readonly members: readonly ClassMember[];
  readonly close: Range;
}

/** @throws EmissionError when the role's span does not contain a complete class. */
export function readClassLayout(role: Role, module: ModuleSource, source: SourceText): ClassLayout {
  const code = source.tokens.filter((token) => token.kind !== "comment");
  const first = code.find(({ start }) => start >= role.span.start);
  const close = code.findLast(({ text, end }) => text === "}" && end <= role.span.end);
  const open = close === undefined ? undefined : openerOf(code, close);
  if (module.file !== role.file || first === undefined || close === undefined || open === undefined) {
    throw new EmissionError(`the class of role \`${role.name}\` is incomplete`, role.span);
  }
  return {
    head: { start: startWithComments(source, first.start), end: open.end },
    heritage: findHeritage(code, role.nameSpan.end, open),
    decorators: role.decorators,
    members: orderMembers(role, source.text, close.start),
    close,
  };
}

function openerOf(code: readonly Token[], close: Token): Token | undefined {
  let depth = 0;
  for (let i = code.indexOf(close); i >= 0; i -= 1) {
    const token = code[i] as Token;
    if (token.kind !== "punctuation" && token.kind !== "template") continue;
    if (token.text === "}") depth += 1;
    else if (token.text === "{") depth -= 1;
    if (depth === 0) return token;
  }
  return undefined;
}

function findHeritage(code: readonly Token[], start: number, open: Token): readonly Range[] {
  const between = code.filter((token) => start <= token.start && token.end <= open.end);
  const word = between.findIndex(({ text }) => text === "extends");
  const next = between.slice(word).find((token) => token === open || token.text === "implements");
  const begin = between[word]?.start;
  return begin === undefined || next === undefined ? [] : [{ start: begin, end: next.start }];
}

function orderMembers(role: Role, text: string, end: number): readonly ClassMember[] {
  // Parameter properties belong to the text of the constructor.
  const constructors = role.members.filter(({ kind }) => kind === "constructor");
  const own = role.members.filter(
    (member) =>
      member.kind === "constructor" ||
      !constructors.some(({ span }) => span.start <= member.span.start && member.span.end <= span.end),
  );
  const sorted = own.sort((a, b) => a.span.start - b.span.start);
  return sorted.map((member, i) => {
    const limit = sorted[i + 1]?.span.start ?? end;
    return { member, ...trimRange(text, { start: member.span.start, end: Math.min(member.span.end, limit) }) };
  });
}
