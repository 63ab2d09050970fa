/** Restates the keys of a forward, which the rules give over its handler's message, over the values that it carries. */
import { holdersOf } from "../analysis/keys/forwardKeys.ts";
import { forwardedColumns, withColumns } from "../analysis/slicing/forwardedColumns.ts";
import { freshName } from "../analysis/slicing/freshNames.ts";
import { columnsOf, type AwaitedEntry, type Forward, type KeySegment, type RoutingKey } from "../model/component.ts";
import type { Handler } from "../model/protocol.ts";

export interface ForwardedKeys {
  readonly route: RoutingKey;
  readonly wakes: readonly AwaitedEntry[];
  /** The path in the forwarded object of each column that the forward adds to its message. */
  readonly added: ReadonlyMap<string, readonly string[]>;
  /** The handler with those columns. */
  readonly handler: Handler;
}

/** Replaces each part of a key that has a holder by a new column. */
export function forwardedKeys(handler: Handler, forward: Forward, route: RoutingKey): ForwardedKeys {
  const { wakes = [] } = forward;
  const computed = forwardedColumns(handler, forward);
  const columns = computed.map(({ column }) => column);
  const added = new Map<string, readonly string[]>(
    computed.map(({ column, pathInForward }) => [column.path.join(), pathInForward]),
  );
  const declared = (handler.payload?.columns ?? []).map(({ path }) => path);
  const used = [...route, ...wakes.flatMap(({ key }) => key)].flatMap(columnsOf);
  const restate = (segment: KeySegment): KeySegment => {
    const [holder] = holdersOf(handler, forward, segment);
    if (holder === undefined)
      return segment.kind === "applied" ? { ...segment, args: segment.args.map(restate) } : segment;
    const name = freshName("held", new Set([...declared.flat(), ...used.flat(), ...added.keys()]));
    added.set(name, holder.path);
    columns.push({ path: [name], type: holder.type, keyable: true, optional: false });
    return { kind: "column", path: [name] };
  };
  const keys = { route: route.map(restate), wakes: wakes.map(({ field, key }) => ({ field, key: key.map(restate) })) };
  return { ...keys, added, handler: withColumns(handler, columns) };
}
