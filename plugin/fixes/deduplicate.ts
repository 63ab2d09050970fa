/** Proposes a done marker, so that a send fires once per key instead of each time its condition is tested. */
import { freshName } from "../analysis/slicing/freshNames.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { Condition, Region, SendEffect } from "../model/effect.ts";
import { distinctBy } from "../model/lists.ts";
import { type Handler, sendsIn } from "../model/protocol.ts";
import { isSameSpan, keyOf, type Span } from "../model/span.ts";
import { cellsRead, type Cell, type Term } from "../model/term.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { indentAt, insertAt, textOf, type FixContext } from "./candidate.ts";

/** A send's guard, and the cell that the guard reads. */
interface Firing {
  readonly handler: Handler;
  readonly condition: Condition;
  readonly cell: Cell;
}

export function deduplicate(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ role, component: { moves } }) => {
    const last = moves?.at(-1)?.span;
    const send = role.handlers.flatMap(sendsIn).find(({ span }) => isSameSpan(span, diagnostic.span));
    if (last === undefined || send === undefined) return [];
    const firings = role.handlers.flatMap((handler) =>
      sendsIn(handler)
        .filter(({ message, roles }) => message === send.message && roles.join() === send.roles.join())
        .flatMap((sameSend) => firingOf(handler, sameSend)),
    );
    const distinctFirings = distinctBy(firings, ({ condition }) => keyOf(condition.span));
    const [first] = distinctFirings;
    const field = role.fields.find(({ name }) => name === first?.cell.field);
    const key = first?.cell.keys[0];
    if (first === undefined || field === undefined || key === undefined) return [];
    const type = typeOf(first.handler, key);
    if (type === undefined) return [];
    const doneField = freshName(
      send.message,
      new Set([...role.members.map(({ name }) => name), ...role.handlers.map(({ name }) => name)]),
    );
    if (!distinctFirings.every(guardsOnlySends)) return [];
    const guards = distinctFirings.map((firing) => guardOf(context, firing, doneField));
    if (!guards.every((edits) => edits !== undefined)) return [];
    const indent = indentAt(context, field.nameSpan);
    return [
      {
        title: `Send \`${send.message}\` once per \`${nameOfKey(first.handler, key) ?? ""}\``,
        edits: [
          insertAt(
            context,
            field.span.file,
            field.span.end,
            `\n${indent}private readonly ${doneField} = new Set<${type}>();`,
          ),
          ...guards.flat(),
          insertAt(context, last.file, last.end, `, ${JSON.stringify(doneField)}`),
        ],
      },
    ];
  });
}

function firingOf(handler: Handler, send: SendEffect): readonly Firing[] {
  const condition = send.guard.findLast(({ term }) => cellsRead(term).length > 0);
  const cell = condition === undefined ? undefined : cellsRead(condition.term).find(({ keys }) => keys.length > 0);
  return condition === undefined || cell === undefined ? [] : [{ handler, condition, cell }];
}

/** Tests whether the condition guards only sends. The marker would also suppress any other effect under it. */
function guardsOnlySends({ handler, condition }: Firing): boolean {
  return (handler.body?.effects ?? [])
    .filter(({ guard }) => guard.some(({ span }) => isSameSpan(span, condition.span)))
    .every(({ kind }) => kind === "send");
}

/** Returns the type of a key, if a `Set` compares it by value. */
function typeOf(handler: Handler, key: Term): string | undefined {
  switch (key.kind) {
    case "sender":
      return "string";
    case "payload":
      return handler.payload?.columns.find(({ path, keyable }) => keyable && path.join(".") === key.path.join("."))
        ?.type;
    default:
      return undefined;
  }
}

function nameOfKey(handler: Handler, key: Term): string | undefined {
  if (key.kind === "sender") return handler.from === undefined ? undefined : `${handler.from.name}.id`;
  if (key.kind !== "payload" || handler.payload === undefined) return undefined;
  const isName = /^[\w$]+$/.test(handler.payload.name);
  return [...(isName ? [handler.payload.name] : []), ...key.path].join(".");
}

function guardOf(
  context: FixContext,
  { handler, condition: { span }, cell }: Firing,
  doneField: string,
): readonly Edit[] | undefined {
  const key = cell.keys[0] === undefined ? undefined : nameOfKey(handler, cell.keys[0]);
  const text = context.texts.get(span.file) ?? "";
  if (key === undefined) return undefined;
  if (/^return;?$/.test(textOf(context, span))) return guardAfterReturn(context, span, text, doneField, key);
  const statement = text.slice(span.end).search(/(?<=^\s*\)\s*)\S/);
  if (!/\bif\s*\(\s*$/.test(text.slice(0, span.start)) || statement < 0) return undefined;
  const [open, close] = /\|\||\?\?|\?/.test(textOf(context, span)) ? ["(", ")"] : ["", ""];
  const start = span.end + statement;
  const head = [
    ...(open === "" ? [] : [insertAt(context, span.file, span.start, open)]),
    insertAt(context, span.file, span.end, `${close} && !this.${doneField}.has(${key})`),
  ];
  const indent = indentAt(context, span);
  const end = handler.body === undefined ? undefined : endOfStatement(handler.body.root, span.file, start);
  if (end === undefined || /^\s*else\b/.test(text.slice(end))) return undefined;
  if (text.charAt(start) === "{") {
    return [...head, insertAt(context, span.file, start + 1, `\n${indent}  this.${doneField}.add(${key});`)];
  }
  return [
    ...head,
    insertAt(context, span.file, start, `{\n${indent}  this.${doneField}.add(${key});\n${indent}  `),
    insertAt(context, span.file, end, `\n${indent}}`),
  ];
}

/** Adds a second early return after the one that guards the send. */
function guardAfterReturn(
  context: FixContext,
  span: Span,
  text: string,
  doneField: string,
  key: string,
): readonly Edit[] | undefined {
  const end = span.end + (/^\s*;?\s*\}/.exec(text.slice(span.end))?.[0].length ?? 0);
  if (/^\s*else\b/.test(text.slice(end))) return undefined;
  const indent = indentAt(context, span);
  const guard = `\n${indent}if (this.${doneField}.has(${key})) return;\n${indent}this.${doneField}.add(${key});`;
  return [insertAt(context, span.file, end, guard)];
}

function endOfStatement(region: Region, file: string, start: number): number | undefined {
  if (region.span.file === file && region.span.start === start) return region.span.end;
  return region.children.map((child) => endOfStatement(child, file, start)).find((end) => end !== undefined);
}
