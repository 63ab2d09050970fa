/** Proposes to hoist a state read into a local before the moved statement, so that its value is forwarded. */
import { freshName, operandName, visibleNames } from "../analysis/slicing/freshNames.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { LocalVariable } from "../frontend/localsAt.ts";
import type { Access, HandlerBody, Region } from "../model/effect.ts";
import { shapeOf, type Role } from "../model/protocol.ts";
import { contains, isSameSpan, type Span } from "../model/span.ts";
import { indentAt, insertAt, textOf, type FixContext } from "./candidate.ts";

export function computeBefore({ span }: Diagnostic, context: FixContext): readonly Fix[] {
  return context.protocol.roles.flatMap((role) =>
    role.handlers.flatMap((handler): readonly Fix[] => {
      const { body } = handler;
      const reads = body === undefined ? [] : readsOnly(body, span);
      if (body === undefined || reads.length === 0 || !needsNoGuard(role, reads, span)) return [];
      const name = freshName(operandName({ reads }), visibleNames(context.protocol, role, handler));
      const text = textOf(context, span);
      return statementsAround(context, body.root, span)
        .filter((statement) => isUnchangedSince(body, statement.span, reads))
        .filter((statement) => context.localsAt(span).every((local) => isFixedIn(statement, local)))
        .map((statement) => ({
          title: `Compute the value in a local \`${name}\` before the statement`,
          edits: [
            insertAt(
              context,
              span.file,
              statement.span.start,
              `const ${name} = ${text};\n${indentAt(context, statement.span)}`,
            ),
            { span, newText: name },
          ],
        }));
    }),
  );
}

/** Returns the reads of an expression, or none if it may throw or has effects, which hoisting would reorder. */
function readsOnly({ reads, throws, effects }: HandlerBody, span: Span): readonly Access[] {
  const doesMore = [...throws, ...effects].some((action) => contains(span, action.span));
  return doesMore ? [] : reads.filter((read) => contains(span, read.span));
}

/**
 * Tests whether an expression can leave its branch. `entry.id` has no throw site inside `if (entry)`, and TypeScript
 * would not object to it outside if `entry` is `this.log[i]`.
 */
function needsNoGuard(role: Role, reads: readonly Access[], span: Span): boolean {
  return reads.every(({ cell, span: read }) => {
    const isWholeRead = isSameSpan(read, span);
    if (cell.keys.length === 0 && isWholeRead && cell.aspect === "value") return true;
    const shape = shapeOf(role, cell.field);
    const isAlwaysThere = shape !== undefined && shape.kind !== "opaque" && shape.optional !== true;
    const isKeyAlwaysThere = cell.keys.every((key) => key.kind !== "payload" || key.path.length === 1);
    const isLookup = cell.keys.length === 1 && isWholeRead && isKeyAlwaysThere;
    return isAlwaysThere && (cell.keys.length === 0 || isLookup);
  });
}

/** Returns the statements that enclose a span and begin a line, outermost first. */
function statementsAround(context: FixContext, region: Region, span: Span): readonly Region[] {
  const inside = region.children.filter((child) => contains(child.span, span));
  return inside.flatMap((child) => [
    ...(child.kind !== "block" && child.position !== undefined && beginsLine(context, child.span) ? [child] : []),
    ...statementsAround(context, child, span),
  ]);
}

function beginsLine(context: FixContext, span: Span): boolean {
  return indentAt(context, span).length === span.column - 1;
}

/** Tests whether no write at or after the start of `statement` changes a field that the expression reads. */
function isUnchangedSince(body: HandlerBody, statement: Span, reads: readonly Access[]): boolean {
  const fields = new Set(reads.map(({ cell }) => cell.field));
  // A write in a helper may happen at any point.
  const precedes = ({ file, end }: Span): boolean => file === statement.file && end <= statement.start;
  return !body.effects.some(
    (effect) => effect.kind === "write" && fields.has(effect.cell.field) && !precedes(effect.span),
  );
}

/** Tests whether a variable is the same one, with the same contents, before a statement and inside it. */
function isFixedIn({ span, changes }: Region, { name, declaredAt, isReassigned }: LocalVariable): boolean {
  return declaredAt < span.start && !isReassigned && !changes.includes(name);
}
