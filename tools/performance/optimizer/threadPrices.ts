/**
 * Prices calls on threads against calls of the plain class. The application's thread shares the cores with the workers,
 * so a command takes
 *
 *     max(main thread, busiest worker, (main thread + all workers) ÷ cores)
 */
import { messageOf, type ComputedAhead, type Protocol, type Role } from "../../../plugin/model/index.ts";
import { total } from "../../collections.ts";
import type { Calibration, HandlerProfile, Profile } from "../measure/measurements.ts";
import { busiestPartition, cost, savingOf, type ComponentLoad } from "./price.ts";

type Measured = Pick<Profile, "roles" | "calibration" | "plain">;

/** The handlers of a role that are faster when they are called directly. */
export interface CheapHandlers {
  readonly role: string;
  /** The time of one direct call of each. The most frequent handler comes first. */
  readonly handlers: readonly { readonly name: string; readonly microseconds: number }[];
  /** The time of a call from which threads gain, in microseconds. */
  readonly breakEven: number;
}

/** Returns the throughput of a role whose components have a partition for each core, relative to that of the plain class. */
export function gainOnThreads(loads: readonly ComponentLoad[], measured: Measured, cores: number): number {
  const { calibration } = measured;
  const role = loads[0]?.role ?? "";
  const handlers = handlersOf(role, measured);
  const main = total(handlers, ([, handler]) => onMainThread(handler, calibration));
  // The load has the price of a message in a cluster, which that on threads replaces.
  const surcharge = cost({ callOnWorker: 0.5 }, calibration) - cost({ message: 1, transportedMessage: 1 }, calibration);
  const onWorker = (load: ComponentLoad, partitions: number): number => {
    const { microseconds, messages } = busiestPartition(load, partitions, calibration);
    return microseconds + surcharge * messages;
  };
  const busiest = Math.max(...loads.map((load) => onWorker(load, load.isDivisible ? cores : 1)));
  const onThreads = Math.max(main, busiest, (main + total(loads, (load) => onWorker(load, 1))) / cores);
  return total(handlers, ([name, handler]) => inPlainClass(`${role}.${name}`, handler, measured)) / onThreads;
}

/** Returns the same for a service that stays whole on one worker, while others make the calls of its predictors. */
export function gainAhead(role: Role, computed: readonly ComputedAhead[], measured: Measured, cores: number): number {
  const { calibration } = measured;
  const handlers = handlersOf(role.name, measured);
  const moved = role.handlers.flatMap((handler) => {
    const { functions = [] } = computed.find(({ message }) => message === messageOf(handler)) ?? {};
    const { pure = {} } = measured.roles[role.name]?.handlers[handler.name] ?? {};
    return Object.entries(pure).flatMap(([name, calls]) => (functions.includes(name) ? [calls] : []));
  });
  const main = total(handlers, ([, handler]) => onMainThread(handler, calibration));
  const plain = total(handlers, ([name, handler]) => inPlainClass(`${role.name}.${name}`, handler, measured));
  const messages = cost({ callOnWorker: total(handlers, ([, handler]) => callsOf(handler)) }, calibration);
  const worker = messages + Math.max(0, plain - total(moved, (calls) => savingOf(calls, calibration)));
  const pool = total(moved, ({ microseconds }) => microseconds);
  return plain / Math.max(main, worker, (main + worker + pool) / cores);
}

/** Returns undefined if each handler that clients call gains, or if there is only one core, on which none can. */
export function findCheapHandlers(role: string, measured: Measured, cores: number): CheapHandlers | undefined {
  const { calibration } = measured;
  const [main, worker] = [cost({ callOnMain: 1 }, calibration), cost({ callOnWorker: 1 }, calibration)];
  const breakEven = Math.max(main, (main + worker) / (cores - 1));
  const handlers = handlersOf(role, measured)
    .filter(([, handler]) => callsOf(handler) > 0)
    .sort(([, a], [, b]) => callsOf(b) - callsOf(a))
    .map(([name, handler]) => ({
      name,
      microseconds: inPlainClass(`${role}.${name}`, handler, measured) / callsOf(handler),
    }))
    .filter(({ microseconds }) => microseconds < breakEven);
  return handlers.length === 0 || cores < 2 ? undefined : { role, handlers, breakEven };
}

/** Considers the roles that talk only to clients. An application could not call any other as a plain class. */
export function findCheapRoles(protocol: Protocol, measured: Measured, cores: number): readonly CheapHandlers[] {
  const clients = protocol.roles.filter(({ external }) => external).map(({ name }) => name);
  return Object.entries(measured.roles).flatMap(([role, profile]) => {
    const partners = Object.values(profile.handlers).flatMap(({ senders, sends }) => [
      ...Object.keys(senders),
      ...Object.keys(sends).map((message) => message.slice(0, message.indexOf("."))),
    ]);
    if (!partners.every((partner) => clients.includes(partner))) return [];
    return findCheapHandlers(role, measured, cores) ?? [];
  });
}

function handlersOf(role: string, { roles }: Measured): readonly (readonly [string, HandlerProfile])[] {
  return Object.entries(roles[role]?.handlers ?? {});
}

/** Returns the activations per command that a message has caused, and no timer. */
function callsOf({ senders, activations }: HandlerProfile): number {
  return Object.keys(senders).length === 0 ? 0 : activations;
}

function trafficOf(handler: HandlerProfile) {
  const sends = Object.values(handler.sends);
  return {
    message: callsOf(handler) + total(sends, ({ messages }) => messages),
    hundredBytes: (handler.bytes + total(sends, ({ bytes }) => bytes)) / 100,
  };
}

function onMainThread(handler: HandlerProfile, calibration: Calibration): number {
  const { message, hundredBytes } = trafficOf(handler);
  return cost({ callOnMain: message / 2, hundredBytes }, calibration);
}

/** Returns a handler's time per command in the plain class. */
function inPlainClass(method: string, handler: HandlerProfile, { calibration, plain = {} }: Measured): number {
  const inHost = cost({ ...trafficOf(handler), record: handler.records, timer: handler.timers }, calibration);
  const estimate = Math.max(handler.microseconds - inHost, cost({ stateOperation: handler.activations }, calibration));
  // Beside an expensive handler, the host's code stays cold, and a lookup of 0.3 µs has 30 µs in the profile. The
  // estimate is otherwise better, because it shares the machine's momentary speed with the other times of the profile.
  const direct = (plain[method] ?? Infinity) * handler.activations;
  return direct < estimate / 2 ? direct : estimate;
}
