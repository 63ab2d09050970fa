/**
 * Adds the runtime's own handlers to the deployment of a role, and refuses a routing table whose coordination is
 * inconsistent.
 *
 *     @On() put(m: { key: string; value: string }) { if (!this.isClosed) this.values.set(m.key, m.value); }
 *     @On() close() { this.isClosed = true; }
 *
 * If this role is partitioned by `key`, every partition has a replica of `isClosed`. `put` goes straight to one
 * partition, but `close` enters at a coordinator, which pauses all partitions so that they run it together. The two
 * sides need handlers for that, such as `prepare` and `vote`.
 */
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import type { DeployedComponent, DeployedHandler, DeployedRole } from "./deployment.ts";
import type {
  HandlerRoute,
  LoanRoute,
  ReplicatedRoute,
  RoleRoutes,
  RoutingTable,
  MergedColumn,
} from "../wire/routing/routingTable.ts";
import { coordinationHandler, type CoordinationKind } from "../wire/reservedHandlers.ts";

/** The columns in which a message's fragments are merged, by the `Role.handler` that sends them. */
export type SealedColumns = ReadonlyMap<string, readonly MergedColumn[]>;

/** The deployment of a handler that every partition runs. */
export interface DeployedReplication extends Pick<ReplicatedRoute, "perEntry" | "clears" | "repeats"> {
  /** The index, within the role, of the component whose partitions run the handler. */
  readonly component: number;
  /** The send mode of each message, by `Role.handler`. The first partition sends unlisted messages. */
  readonly sends: NonNullable<ReplicatedRoute["sends"]>;
  readonly readsClock: boolean;
}

/** The placeholder class of every coordinator. The runtime implements its handlers, and it has no fields. */
export class CoordinatorOfPartitions {
  get [Symbol.toStringTag](): string {
    return "Coordinator";
  }
}

/** Returns the component at which a handler's messages arrive, or at which its timer fires. */
export function entryOf(
  { components }: RoleRoutes,
  { component, replicated, borrows, escalates }: HandlerRoute,
): string {
  const isCoordinated = (replicated ?? borrows) !== undefined && escalates === undefined;
  return (isCoordinated ? components[component]?.coordinator : undefined) ?? component;
}

/** Lists the loans of a component, by handler. */
export function loansOf({ handlers, timers }: RoleRoutes, name: string): ReadonlyMap<string, LoanRoute> {
  return new Map(
    Object.entries({ ...timers, ...handlers }).flatMap(([handler, { component, borrows }]) =>
      component === name && borrows !== undefined ? [[handler, borrows]] : [],
    ),
  );
}

/** Finds the component and the coordinator of a replicated handler. Returns undefined for other handlers. */
export function replicationOf(
  routes: RoleRoutes,
  { component, replicated }: { readonly component: string; readonly replicated?: ReplicatedRoute },
): (DeployedReplication & { readonly coordinator: number }) | undefined {
  if (replicated === undefined) return undefined;
  const names = Object.keys(routes.components);
  const coordinator = names.indexOf(routes.components[component]?.coordinator ?? "");
  const { sends = {}, readsClock = false } = replicated;
  return { ...replicated, component: names.indexOf(component), coordinator, sends, readsClock };
}

/**
 * Lists the implicit handlers: the control messages of the barrier and of logged forwards, and replicated timers, which
 * are delivered as messages.
 */
export function coordinationHandlers(
  routes: RoleRoutes,
  components: readonly DeployedComponent[],
): readonly DeployedHandler[] {
  const timers = Object.entries(routes.timers).flatMap(([name, route]) => {
    const replicated = replicationOf(routes, route);
    return replicated === undefined ? [] : [forward(name, replicated.coordinator, replicated)];
  });
  const own = components.flatMap(({ name, coordinator, loans }, index) => {
    if (coordinator === undefined) return [];
    const to = (kind: CoordinationKind, component: number): DeployedHandler =>
      forward(coordinationHandler(kind, name), component, undefined);
    const readsClock = Object.values({ ...routes.timers, ...routes.handlers }).some(
      (route) => route.component === name && route.replicated?.readsClock === true,
    );
    // Every partition applies the commit of a loan, as it does a replicated message.
    const commit = { ...to("commit", index), replicated: replicationOf(routes, { component: name, replicated: {} }) };
    const ofLoans = [to("lend", index), to("widen", index), to("piece", index), commit, to("resume", index)];
    return [
      ...(loans.size > 0 ? [...ofLoans, to("escalate", coordinator)] : []),
      to("prepare", index),
      to("vote", coordinator),
      to("release", index),
      ...(readsClock ? [to("clock", index)] : []),
    ];
  });
  const ofLogs = components.flatMap(({ name }, index) => {
    // The repeated forwards must precede the new ones, so both share a channel.
    const first = Object.values(routes.handlers).find(({ component, logged }) => component === name && logged);
    const kinds = first === undefined ? [] : (["repeat", "release"] as const);
    return kinds.map((kind) => ({
      ...forward(coordinationHandler(kind, name), index, undefined),
      channel: first?.channel,
    }));
  });
  return [...timers, ...own, ...ofLogs];
}

/** Lists the components whose forwards a component logs. */
export function loggedReceivers(
  { components }: Pick<DeployedRole, "components">,
  sender: string,
): readonly DeployedComponent[] {
  return components.filter(({ route }) => route.logged?.by === sender);
}

/** Diverts a handler's messages to the role's front, if they pass through one. Only siblings can use the second route. */
export function withFront({ components }: RoleRoutes, handler: DeployedHandler): readonly DeployedHandler[] {
  const { name } = handler;
  const all = Object.values(components);
  const component = all.findIndex(({ ahead = {} }) => Object.hasOwn(ahead, name));
  if (component < 0) return [handler];
  const key = all[component]?.ahead?.[name]?.key;
  const onward = { ...handler, name: `${name} (ahead)`, carries: name, internal: true, input: undefined };
  return [{ ...handler, component, key, rotates: key === undefined, onward }, onward];
}

/** Finds the replicated handlers, in any role, that send fragments to a handler, and the columns to merge for each. */
export function sealedColumns(table: RoutingTable, role: string, handler: string): SealedColumns | undefined {
  return sealedSends(table, `${role}.${handler}`);
}

/** Finds the replicated handlers that reply in fragments, and the columns to merge for each. */
export function sealedReplies(table: RoutingTable): SealedColumns | undefined {
  return sealedSends(table, "reply");
}

function sealedSends(table: RoutingTable, name: string): SealedColumns | undefined {
  const found = Object.entries(table.roles).flatMap(([sender, { handlers, timers }]) =>
    Object.entries<HandlerRoute>({ ...timers, ...handlers }).flatMap(([by, { replicated, broadcast }]) => {
      const send = (replicated ?? broadcast)?.sends?.[name];
      return typeof send === "object" ? [[`${sender}.${by}`, send.sealed] as const] : [];
    }),
  );
  return found.length === 0 ? undefined : new Map(found);
}

function forward(name: string, component: number, replicated: DeployedReplication | undefined): DeployedHandler {
  return {
    name,
    message: name,
    component,
    internal: true,
    channel: "ordered",
    replicated,
    codec: new MessageCodec(),
  };
}
