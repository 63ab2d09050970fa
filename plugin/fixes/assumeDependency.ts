/** Proposes `@Determines` where a fire-once send depends on a column that its key may in fact determine. */
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { Effect } from "../model/effect.ts";
import type { Handler, Role } from "../model/protocol.ts";
import { isSameSpan } from "../model/span.ts";
import { termsWithin, type Term } from "../model/term.ts";
import { termsOf } from "../analysis/footprints/inferFootprints.ts";
import { insertAt, type FixContext } from "./candidate.ts";

export function assumeDependency(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return context.protocol.roles.flatMap((role) => {
    const concerned = role.handlers.flatMap((handler) => agreementsOf(handler, diagnostic));
    const [first] = concerned;
    if (first === undefined || concerned.some(({ key, column }) => key !== first.key || column !== first.column))
      return [];
    const imported = importOf(context, role);
    if (imported === undefined) return [];
    const decorator = `@Determines(${JSON.stringify(first.key)}, ${JSON.stringify(first.column)})\n`;
    return [
      {
        title: `Declare with \`@Determines\` that \`${first.key}\` determines \`${first.column}\` (the senders must guarantee it)`,
        addsAssumption: true,
        edits: [
          ...imported,
          ...concerned.map(({ handler: { span } }) =>
            insertAt(context, span.file, span.start, `${decorator}${" ".repeat(span.column - 1)}`),
          ),
        ],
      },
    ];
  });
}

interface Agreement {
  readonly handler: Handler;
  readonly key: string;
  readonly column: string;
}

/** Finds the key of the send's done marker, and the one other column that the send depends on. */
function agreementsOf(handler: Handler, { span }: Diagnostic): readonly Agreement[] {
  const effects = handler.body?.effects ?? [];
  const effect = effects.find((candidate) => isSameSpan(candidate.span, span));
  if (effect === undefined || effect.kind !== "send") return [];
  const guardsSend = ({ guard }: Effect): boolean =>
    guard.length > 0 && guard.every(({ term }) => effect.guard.some((own) => own.term === term));
  const marks = effects.flatMap((write) =>
    write.kind === "write" && write.operation === "add" && guardsSend(write) ? write.cell.keys.slice(-1) : [],
  );
  const keys = new Set(marks.flatMap(columnsIn));
  const others = new Set(
    termsOf({ ...effect, guard: [] })
      .flatMap(columnsIn)
      .filter((column) => !keys.has(column)),
  );
  const [key, ...moreKeys] = keys;
  const [column, ...more] = others;
  const isAmbiguous = moreKeys.length > 0 || more.length > 0;
  if (key === undefined || column === undefined || isAmbiguous) return [];
  return [{ handler, key, column }];
}

function columnsIn(term: Term): readonly string[] {
  return termsWithin(term).flatMap((part) => (part.kind === "payload" && part.path.length === 1 ? part.path : []));
}

/**
 * Returns the edits that import `Determines` into the role's file, or undefined if the file has no import from "riven".
 */
function importOf(context: FixContext, role: Role): readonly Edit[] | undefined {
  const text = context.texts.get(role.file) ?? "";
  const statement = /import\s*\{([^}]*)\}\s*from\s*["']riven["']/.exec(text);
  if (statement === null) return undefined;
  if (/\bDetermines\b/.test(statement[1] ?? "")) return [];
  return [insertAt(context, role.file, statement.index + statement[0].indexOf("{") + 1, " Determines,")];
}
