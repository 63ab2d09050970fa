/**
 * Proposes to replace a message counter by a set of sender ids, which is idempotent. That suits a quorum but not a sum,
 * so the fix applies only if the count is used in comparisons alone.
 */
import { inferMessageFlow, sendersOf } from "../analysis/footprints/inferMessageFlow.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { type Field, type Handler, type Protocol, type Role, writesIn } from "../model/protocol.ts";
import { contains, type Span } from "../model/span.ts";
import { insertAt, textOf, type FixContext } from "./candidate.ts";
import { usesOfField } from "./usesOfField.ts";

export function countSenders(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return context.protocol.roles.flatMap((role) => {
    const field = fieldCounted(role, diagnostic.span);
    if (field === undefined || field.span.file !== role.span.file) return [];
    const declared = textOf(context, field.span);
    for (const style of STYLES) {
      const declaration = style.declaration(declared);
      if (declaration === undefined) continue;
      const edits = editsIn(context, role, field, style);
      if (edits === undefined) continue;
      const title = `Store the senders' ids in \`${field.name}\` instead of a count`;
      return [{ title, edits: [{ span: field.span, newText: declaration }, ...edits] }];
    }
    return [];
  });
}

/** One way to store a count, and its translation to a set. */
interface Style {
  /** Rewrites the field's declaration to use sets, or returns undefined if it has another style. */
  readonly declaration: (text: string) => string | undefined;
  /** Returns the supported uses of the field. Any other use rules out the fix. */
  readonly uses: (field: string) => readonly Use[];
}

interface Use {
  readonly pattern: RegExp;
  /** `source` is the expression for the sender's id, if the use has one. */
  readonly replacement: (match: RegExpExecArray, source: string) => string;
  readonly counts: boolean;
}

const COMPARED = String.raw`(?=\)?\s*(?:>=|===|!==|<|>|<=))`;
const NEW_SET = "new Set<string>()";

const STYLES: readonly Style[] = [
  {
    declaration: (text) => changed(text, /(\bMap<[^<>]+,\s*)number(>)/g, "$1Set<string>$2"),
    uses: (field) =>
      usesOfEntries(String.raw`this\.${field}\.get\([^()]+\)`, String.raw`this\.${field}\.(?:set|has|delete)\(`),
  },
  {
    declaration: (text) => changed(text, /(\bRecord<[^<>]+,\s*)number(>)/g, "$1Set<string>$2"),
    uses: (field) => {
      const entry = String.raw`this\.${field}\[[^[\]]+\]`;
      return usesOfEntries(entry, String.raw`${entry}(?=\s*=[^=])`);
    },
  },
  {
    declaration: (text) =>
      /\breadonly\b/.test(text)
        ? undefined
        : changed(text, /(\w+)(?:\s*:\s*number)?\s*=\s*0\b/g, `readonly $1 = ${NEW_SET}`),
    uses: (field) => [
      {
        pattern: new RegExp(String.raw`(?:\+\+this\.${field}\b|\(?this\.${field}\s*\+=\s*1\)?)${COMPARED}`),
        replacement: (_, source) => `this.${field}.add(${source}).size`,
        counts: true,
      },
      {
        pattern: new RegExp(String.raw`\+\+this\.${field}\b|this\.${field}\+\+|this\.${field}\s*\+=\s*1\b`),
        replacement: (_, source) => `this.${field}.add(${source})`,
        counts: true,
      },
      {
        pattern: new RegExp(String.raw`this\.${field}\b${COMPARED}`),
        replacement: () => `this.${field}.size`,
        counts: false,
      },
    ],
  },
];

/**
 * @param read Matches the read of an entry, such as `this.votes.get(m.id)`.
 * @param unchanged Matches the uses that work alike for a count and for a set.
 */
function usesOfEntries(read: string, unchanged: string): readonly Use[] {
  const old = String.raw`\((${read})\s*\?\?\s*0\)`;
  return [
    {
      pattern: new RegExp(String.raw`${old}\s*\+\s*1\b`),
      replacement: ([, entry = ""], source) => `(${entry} ?? ${NEW_SET}).add(${source})`,
      counts: true,
    },
    { pattern: new RegExp(old + COMPARED), replacement: ([, entry = ""]) => `(${entry}?.size ?? 0)`, counts: false },
    { pattern: new RegExp(unchanged), replacement: ([text]) => text, counts: false },
  ];
}

function changed(text: string, pattern: RegExp, replacement: string): string | undefined {
  const result = text.replace(pattern, replacement);
  return result === text ? undefined : result;
}

/** Finds the field that is incremented at `span`. */
function fieldCounted(role: Role, span: Span): Field | undefined {
  const counting = role.handlers.flatMap(writesIn).find((write) => contains(span, write.span));
  return counting && role.fields.find(({ name }) => name === counting.cell.field);
}

/** Rewrites every use of the field. Returns undefined if a use matches no pattern, or an increment has no sender. */
function editsIn(context: FixContext, role: Role, field: Field, style: Style): readonly Edit[] | undefined {
  const uses = usesOfField(context, role, field, style.uses(field.name));
  const counting = (uses ?? []).filter(({ pattern }) => pattern.counts);
  const sources = counting.map(({ handler }) => (handler === undefined ? undefined : sourceIn(handler)));
  if (uses === undefined || sources.includes(undefined)) return undefined;
  const replaced = uses.flatMap(({ pattern, match, span, handler }) => {
    const newText = pattern.replacement(match, (handler === undefined ? undefined : sourceIn(handler)) ?? "");
    return newText === match[0] ? [] : [{ span, newText }];
  });
  const compared = counting.flatMap(({ handler, span }) =>
    handler === undefined ? [] : comparisonsOf(context, handler, span.start),
  );
  const withoutSender = new Set(
    counting.flatMap(({ handler }) => (handler?.from === undefined && handler !== undefined ? [handler] : [])),
  );
  const parameters = [...withoutSender].map((handler) => senderParameter(context, role, handler));
  return parameters.every((edit) => edit !== undefined) ? [...replaced, ...compared, ...parameters] : undefined;
}

/** Returns the expression for the sender's id in a message handler. */
function sourceIn({ from, trigger }: Handler): string | undefined {
  return trigger.kind === "message" ? `${from?.name ?? "from"}.id` : undefined;
}

/** Appends `.size` to the comparisons in `const n = <count>; ... n >= 2`, where `n` now holds the set. */
function comparisonsOf(context: FixContext, handler: Handler, at: number): readonly Edit[] {
  const text = context.texts.get(handler.span.file) ?? "";
  const [, name] = /\b(?:const|let)\s+([\w$]+)\s*=\s*$/.exec(text.slice(handler.span.start, at)) ?? [];
  if (name === undefined) return [];
  const rest = text.slice(at, handler.span.end);
  return [...rest.matchAll(new RegExp(String.raw`(?<![\w$.])${name}\b${COMPARED}`, "g"))].map(({ index }) =>
    insertAt(context, handler.span.file, at + index + name.length, ".size"),
  );
}

/** Adds a `from` parameter to a handler that only one role sends to. */
function senderParameter(context: FixContext, role: Role, handler: Handler): Edit | undefined {
  const senders = new Set(
    sendersOf(inferMessageFlow(context.protocol), role.name, handler.name).map((sender) => sender.role),
  );
  const [only, ...others] = [...senders];
  if (only === undefined || others.length > 0) return undefined;
  const parameter = handler.payload?.span;
  if (parameter === undefined || !importsRef(context.protocol, role)) return undefined;
  return insertAt(context, parameter.file, parameter.end, `, from: Ref<${only}>`);
}

function importsRef({ modules }: Protocol, role: Role): boolean {
  const declarations = modules.find(({ file }) => file === role.file)?.declarations ?? [];
  return declarations.some(({ name, imported }) => name === "Ref" && imported?.module === "riven");
}
