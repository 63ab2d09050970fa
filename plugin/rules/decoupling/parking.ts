/** The messages that are parked until an entry exists. */
import type { OrderBlocker, Parking } from "../../analysis/monotonicity/orderBlocker.ts";
import { isColumn, isRouteTerm, toKeySegment } from "../../analysis/keys/keyTerms.ts";
import type { RoutingKey, AwaitedEntry } from "../../model/component.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { findHandler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, type Term } from "../../model/term.ts";
import type { Split } from "../split.ts";

export interface ParkedMessages {
  readonly parks: { readonly [handler: string]: AwaitedEntry };
  /**
   * The handlers that cannot be parked. The runtime needs an entry that is keyed by a message column and created only
   * by forwards.
   */
  readonly blockers: readonly OrderBlocker[];
}

export function resolveParking(split: Split, parks: { readonly [handler: string]: Parking }): ParkedMessages {
  const found = Object.entries(parks).map(([handler, { field, key }]) => {
    const columns = columnsOf(key);
    const creators = writesOf(split, field);
    const stray = creators.find(
      ({ name, write }) => !isForward(split, name) || columnsOf(write.cell.keys[0]) === undefined,
    );
    const place = testOf(split, handler, field) ?? split.receiver.role.nameSpan;
    return { handler, field, columns, stray, place };
  });
  return {
    parks: Object.fromEntries(
      found.flatMap(({ handler, field, columns, stray }) =>
        columns === undefined || stray !== undefined ? [] : [[handler, { field, key: columns }] as const],
      ),
    ),
    blockers: found.flatMap(({ handler, field, columns, stray, place }): readonly OrderBlocker[] => {
      if (columns !== undefined && stray === undefined) return [];
      const cell = { field, keys: [], aspect: "has" } as const;
      const [first] = writesOf(split, field);
      const other = stray ?? first;
      return [
        {
          kind: "edge-triggered",
          handler,
          span: place,
          cell,
          by: other?.name ?? handler,
          other: other?.write.span ?? place,
        },
      ];
    }),
  };
}

/** Finds the condition in which the handler tests for the entry. */
function testOf({ receiver }: Split, handler: string, field: string): Span | undefined {
  const conditions = findHandler(receiver.role, handler)?.body?.effects.flatMap(({ guard }) => guard) ?? [];
  return conditions.find(({ term }) => cellsRead(term).some((cell) => cell.field === field))?.span;
}

/** Returns the entries that the forward `name` may create and for which messages may be parked. */
export function wakesOf(
  split: Split,
  name: string,
  parks: { readonly [handler: string]: AwaitedEntry },
): readonly AwaitedEntry[] {
  const fields = [...new Set(Object.values(parks).map(({ field }) => field))];
  return fields.flatMap((field) =>
    writesOf(split, field)
      .filter((one) => one.name === name)
      .flatMap(({ write }): readonly AwaitedEntry[] => {
        const key = columnsOf(write.cell.keys[0]);
        return key === undefined ? [] : [{ field, key }];
      }),
  );
}

/** Returns the writes that may create an entry. A write to a nested cell only updates an existing entry. */
function writesOf(split: Split, field: string): readonly { readonly name: string; readonly write: WriteEffect }[] {
  return split.receiver.role.handlers.flatMap(({ name, body }) =>
    (body?.effects ?? []).flatMap((effect) =>
      effect.kind === "write" && effect.cell.field === field && effect.cell.keys.length < 2
        ? [{ name, write: effect }]
        : [],
    ),
  );
}

function isForward({ slices }: Split, name: string): boolean {
  return slices.some((slice) => slice.name === name);
}

function columnsOf(key: Term | undefined): RoutingKey | undefined {
  return key !== undefined && isColumn(key) && isRouteTerm(key) ? [toKeySegment(key)] : undefined;
}
