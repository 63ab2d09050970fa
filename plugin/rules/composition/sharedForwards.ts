/**
 * The rules treat a slice of a shared helper as one forward per calling handler. The generated helper makes a single
 * call, so these forwards become one route. That changes no run if they agree on all that the runtime computes from the
 * forwarded values.
 *
 * Let two handlers call a helper whose last statement moves:
 *
 *     @Ask() one(m: { a: string }) { this.note(m.a, m.a); }
 *     @Ask() two(m: { a: string; b: string }) { this.note(m.b, m.a); }
 *     private note(tag: string, key: string) { const n = ++this.count; this.rows.set(key, tag.length + n); }
 *
 * Refuses `{ store: { moves: ["rows"], into: 2 } }` (RVN209), because both `tag` and `key` hold the routing key of
 * `one`, but only `key` holds that of `two`. Accepts it if the callers agree:
 *
 *     @Ask() one(m: { a: string; b: string }) { this.note(m.b, m.a); }
 */
import { holdersOf } from "../../analysis/keys/forwardKeys.ts";
import { forwardedColumns } from "../../analysis/slicing/forwardedColumns.ts";
import { forwardName } from "../../analysis/slicing/freshNames.ts";
import { type Component, type Forward, type KeySegment } from "../../model/component.ts";
import { beginsWith, distinct, samePath } from "../../model/lists.ts";
import { lookUp } from "../../model/lookUp.ts";
import { operatorId } from "../../model/operator.ts";
import { findHandler, reservedNames, type Role } from "../../model/protocol.ts";
import { keyOf } from "../../model/span.ts";
import { refuseSharedStatement } from "../decoupling/refusals/sharedHelpers.ts";
import type { CompositionRule } from "../rule.ts";

export const sharedForwards: CompositionRule = {
  name: "shared forwards",
  needsValidPlan: true,
  check: ({ role, plan, components }) =>
    components.flatMap((component) =>
      component.forwards.flatMap((forward) => {
        const [first = forward] = twinsOf(component, forward);
        if (routeOf(role, component, first) === routeOf(role, component, forward)) return [];
        const request = plan.components.find(({ name }) => name === component.name);
        const isKeyChosen = request?.into !== undefined && request.by === undefined;
        const edit = isKeyChosen
          ? "give `by` a variable of this statement, so that both handlers route it alike"
          : undefined;
        return [refuseSharedStatement(role, component.name, first.handler, forward.handler, forward.region, edit)];
      }),
    ),
};

function twinsOf({ forwards }: Component, { region }: Forward): readonly Forward[] {
  return forwards.filter((forward) => keyOf(forward.region) === keyOf(region));
}

/**
 * Describes a route by the variables of the helper, since the callers may pass different columns of their messages. The
 * emitter may read a column from any variable that holds it for the first caller, so the description lists all of them.
 */
function routeOf(role: Role, { partitioning }: Component, forward: Forward): string {
  const { name, channel, wakes = [], live } = forward;
  const handler = findHandler(role, forward.handler);
  const carriers = [
    ...(handler === undefined ? [] : forwardedColumns(handler, forward)).map(
      ({ column, pathInForward }) => [pathInForward, column.path] as const,
    ),
    ...live.flatMap((use) => (use.term?.kind === "payload" ? [[[use.name], use.term.path] as const] : [])),
  ];
  const describe = (segment: KeySegment): unknown => {
    const held = handler === undefined ? [] : holdersOf(handler, forward, segment);
    if (held.length > 0) return held.map(({ path }) => path);
    if (segment.kind === "applied") return [operatorId(segment), ...segment.args.map(describe)];
    if (segment.kind !== "column") return segment;
    const holders = carriers.filter(([, prefix]) => beginsWith(segment.path, prefix));
    const paths = holders.map(([variable, prefix]) => [...variable, ...segment.path.slice(prefix.length)]);
    // Each read of `entry.key` has a column of its own.
    return paths.length === 0 ? name : distinct(paths, samePath);
  };
  const key = lookUp(partitioning?.keys, name) ?? [];
  return JSON.stringify([
    channel,
    lookUp(partitioning?.broadcasts, name),
    key.map(describe),
    wakes.map((entry) => [entry.field, entry.key.map(describe)]),
  ]);
}

/**
 * Gives the forwards of each shared statement one name, and the key of the first. None is suppressed, because the
 * callers may raise different maxima.
 */
export function nameSharedForwards(role: Role, components: readonly Component[]): readonly Component[] {
  const taken = new Set([
    ...reservedNames(role),
    ...components.flatMap(({ forwards }) => forwards.map(({ name }) => name)),
  ]);
  return components.map((component) => {
    const names = new Map<string, string>();
    for (const forward of component.forwards) {
      const twins = twinsOf(component, forward);
      if (twins.length === 1 || names.has(forward.name)) continue;
      const handlers = role.handlers.filter(({ name }) =>
        twins.every((twin) => twin === forward || twin.handler !== name),
      );
      const name = forwardName({ ...role, handlers }, forward.handler, forward.effects, taken);
      taken.add(name);
      for (const twin of twins) names.set(twin.name, name);
    }
    if (names.size === 0) return component;
    const { forwards, partitioning } = component;
    const keys = Object.entries(partitioning?.keys ?? {}).flatMap(([name, key]) => {
      const shared = names.get(name);
      const isFirst = [...names].find(([, other]) => other === shared)?.[0] === name;
      return shared === undefined || isFirst ? [[shared ?? name, key] as const] : [];
    });
    const broadcasts = Object.entries(partitioning?.broadcasts ?? {}).map(
      ([name, broadcast]) => [names.get(name) ?? name, broadcast] as const,
    );
    return {
      ...component,
      forwards: forwards.map((forward) => {
        const { above: _, ...rest } = forward;
        const name = names.get(forward.name);
        return name === undefined ? forward : { ...rest, name };
      }),
      partitioning: partitioning && {
        ...partitioning,
        keys: Object.fromEntries(keys),
        ...(broadcasts.length > 0 && { broadcasts: Object.fromEntries(broadcasts) }),
      },
    };
  });
}
