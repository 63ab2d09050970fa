/** Checks that the columns and handlers named in a key exist. */
import { leavesOf } from "../analysis/dependencies/equations.ts";
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { nearestName } from "../diagnostics/nearestName.ts";
import { distinct } from "../model/lists.ts";
import { findColumn, findHandler, type Handler, type Role } from "../model/protocol.ts";
import type { Forward } from "../model/component.ts";
import type { RequestedComponent, RequestedKey } from "../model/requestedPlan.ts";
import { sameTerm } from "../model/term.ts";
import { headline, typeSoleParameter } from "../rules/wording.ts";
import { withForwardedColumns } from "../analysis/slicing/forwardedColumns.ts";

export function validateKeys(
  role: Role,
  { name, by }: RequestedComponent,
  handlers: readonly string[],
  forwards: readonly Forward[],
): readonly Diagnostic[] {
  if (by === undefined) return [];
  const routed = [...new Set([...handlers, ...forwards.map(({ handler }) => handler)])]
    .flatMap((handler) => findHandler(role, handler) ?? [])
    .filter(({ trigger }) => trigger.kind === "message" || trigger.kind === "stage")
    .map((handler) =>
      forwards.filter((forward) => forward.handler === handler.name).reduce(withForwardedColumns, handler),
    );
  switch (by.kind) {
    case "everywhere":
      return validateColumns(name, by.key, routed, by.span);
    case "perHandler": {
      const known = [...routed.map((handler) => handler.name), ...forwards.map((forward) => forward.name)];
      const unknownNames = Object.keys(by.keys).filter((key) => !known.includes(key));
      const diagnostics = unknownNames.map((unknown) => {
        const help = suggest(unknown, known, known) ?? "remove `by`, because the component handles no messages.";
        return createDiagnostic("RVN450", `\`${name}\` has no handler \`${unknown}\``, by.span, {
          label: "this gives a key to an unknown handler",
          help,
        });
      });
      const keyed = Object.entries(by.keys).filter(([handler]) => known.includes(handler));
      const columns = keyed.flatMap(([handler, key]) => {
        const original = forwards.find((forward) => forward.name === handler)?.handler ?? handler;
        return validateColumns(
          name,
          key,
          routed.filter((receiver) => receiver.name === original),
          by.span,
        );
      });
      const widths = new Set(keyed.map(([, key]) => key.length));
      const uneven =
        widths.size > 1
          ? [
              createDiagnostic("RVN450", `the keys of \`${name}\` have different numbers of columns`, by.span, {
                label: "these keys differ in length",
                help: "give every handler the same number of columns, in the same order.",
                scenario: [
                  "keys of different lengths are never equal, so related messages could reach different partitions.",
                ],
              }),
            ]
          : [];
      return [...diagnostics, ...columns, ...uneven];
    }
  }
}

/** Reports the columns that none of these messages has. The rules report a column that only some of them lack. */
function validateColumns(
  component: string,
  key: RequestedKey,
  handlers: readonly Handler[],
  span: Diagnostic["span"],
): readonly Diagnostic[] {
  const all = handlers.flatMap(({ payload }) => payload?.columns ?? []);
  const columns = [...new Set(all.map(({ path }) => path.join(".")))];
  const keyable = [...new Set(all.filter((column) => column.keyable).map(({ path }) => path.join(".")))];
  return distinct(key.flatMap(leavesOf), sameTerm).flatMap((segment) => {
    if (segment.kind !== "payload" || handlers.some((handler) => findColumn(handler, segment.path) !== undefined))
      return [];
    // A function may test which member of a union a column holds. The rules say why senders cannot evaluate it.
    if (!key.some((keyPart) => sameTerm(keyPart, segment)) && columns.includes(segment.path[0] ?? "")) return [];
    const column = segment.path.join(".");
    const message = headline(
      `no message of \`${component}\` has a column \`${column}\``,
      "the key names an unknown column",
    );
    return [
      createDiagnostic("RVN450", message, span, {
        label: "unknown column",
        related: handlers.map((handler) => ({
          message: `the message of \`${handler.name}\``,
          span: handler.payload?.span ?? handler.nameSpan,
        })),
        help: handlers.some(({ payload }) => payload?.name === column && payload.columns.length === 0)
          ? typeSoleParameter(column)
          : (suggestUnlisting(segment.path, handlers) ??
            suggest(column, [...columns, "from.id"], keyable) ??
            "add the column to the messages; they have none of a primitive type."),
      }),
    ];
  });
}

/**
 * The type of a key function cannot show that a handler lists its one object, so it offers that object's properties as
 * columns.
 */
function suggestUnlisting(path: readonly string[], handlers: readonly Handler[]): string | undefined {
  return handlers.flatMap((handler) => {
    const [sole, ...others] = handler.payload?.parameters ?? [];
    if (sole === undefined || others.length > 0 || findColumn(handler, [sole, ...path]) === undefined) return [];
    return `write the string \`"${[sole, ...path].join(".")}"\`, or remove \`parameters\` from \`${handler.name}\`, which takes one object.`;
  })[0];
}

/**
 * Suggests the candidate nearest to a misspelled name, or else lists the choices. Returns undefined if there are none.
 */
function suggest(name: string, candidates: readonly string[], choices: readonly string[]): string | undefined {
  const nearest = nearestName(name, candidates);
  if (nearest !== undefined) return `did you mean \`${nearest}\`?`;
  return choices.length === 0 ? undefined : `use ${names(choices, "or")}.`;
}
