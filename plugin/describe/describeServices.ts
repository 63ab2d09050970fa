import { printTerm } from "../../decorators/keyTerm.ts";
import type { OwnedKey, PlainRoute } from "../../decorators/plainService.ts";
import { list } from "../analysis/quote.ts";
import { rotates, type Rewrite } from "../model/component.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import { provedAmong, type ProvedService, type ServiceVerdict } from "../model/serviceVerdict.ts";
import { printKey } from "./describePlan.ts";

interface Described {
  readonly protocol: Protocol;
  readonly rewrite: Rewrite;
  readonly services?: readonly ServiceVerdict[] | undefined;
}

/** Returns a paragraph for each service, with the key that partitions it: `Visits is partitioned by page. It runs plain.` */
export function describeServices({ protocol, rewrite, services = [] }: Described): readonly string[] {
  return services.map((service) => {
    if (service.plain !== undefined) return describePlain(service);
    if (service.reason === undefined) return `${service.name} cannot run.`;
    const sentences = describeHosted(service.name, protocol, rewrite);
    const subject = sentences.length === 0 ? service.name : "It";
    return [...sentences, `${subject} is hosted, because ${service.reason}.`].join(" ");
  });
}

export function describeThreadsOnly(services: Described["services"]): readonly string[] {
  return provedAmong(services).flatMap(({ name, threadsOnly }) =>
    threadsOnly === undefined ? [] : [`${name} runs on threads only. No cluster can run it: ${threadsOnly}.`],
  );
}

export function describePlain({ name, plain, promised, computedAhead }: ProvedService): string {
  const routes = Object.entries(plain.methods).map(([method, { route }]) => ({ method, route }));
  const methodsWith = (...kinds: readonly PlainRoute["kind"][]): readonly string[] =>
    routes.flatMap(({ method, route }) => (kinds.includes(route.kind) ? [method] : []));
  const keys = routes.flatMap(({ method, route }) =>
    route.kind === "key" ? [[method, printOwner(route)] as const] : [],
  );
  const promise = `Its \`isolated\` promises that no key affects another, and the application none, through ${list(promised)}.`;
  const runs = ["It runs plain.", ...(promised.length === 0 ? [] : [promise])];
  if (plain.isWhole === true) return [describeWhole(name, computedAhead), ...runs].join(" ");
  const withoutKeys = plain.drawsKeys === true ? "is partitioned by the ids that it draws" : "has no key";
  const fetching = routes.flatMap(({ method, route }) => (namesItsKeys(route) ? [method] : []));
  const spanning = methodsWith("gather", "concatenate", "each").filter((method) => !fetching.includes(method));
  const inTurn = methodsWith("any");
  return [
    keys.length === 0 ? `${name} ${withoutKeys}.` : describeKeys(name, keys),
    ...(inTurn.length === 0 ? [] : [`The threads take ${list(inTurn)} in turn.`]),
    ...(fetching.length === 0 ? [] : [`All threads take part in ${list(fetching)}, with only the named entries.`]),
    ...(spanning.length === 0 ? [] : [`All threads take part in ${list(spanning)}, with all their entries.`]),
    ...runs,
  ].join(" ");
}

function describeWhole(name: string, predictors: Role["computedAhead"] = []): string {
  const functions = new Set(predictors.flatMap((predictor) => predictor.functions));
  const predicted = functions.size === 0 ? "" : `, with predictors for ${list([...functions])}`;
  return `${name} runs whole on one thread${predicted}.`;
}

function namesItsKeys(route: PlainRoute): boolean {
  if (route.kind === "each") return route.split !== undefined;
  return route.kind === "gather" && Object.keys(route.fields).length === Object.keys(route.only ?? {}).length;
}

function printOwner({ key, segment }: OwnedKey): string {
  if (segment === undefined) return printTerm(key);
  const separator = JSON.stringify(segment.separator);
  return segment.index === 0
    ? `${printTerm(key)} up to its first ${separator}`
    : `${printTerm(key)}.split(${separator})[${String(segment.index)}]`;
}

function describeKeys(name: string, keys: readonly (readonly [method: string, key: string])[]): string {
  const methodsByKey = Map.groupBy(keys, ([, key]) => key);
  const parts = [...methodsByKey].map(([key, methods]) =>
    methodsByKey.size === 1 ? key : `${key} in ${list(methods.map(([method]) => method))}`,
  );
  return `${name} is partitioned by ${parts.join(", and by ")}.`;
}

/** Describes the interpreter's verdict, in one sentence or none. */
export function describeHosted(name: string, protocol: Protocol, { roles }: Rewrite): readonly string[] {
  const components = roles.flatMap((role) => (role.role === name ? role.components : []));
  return components.flatMap((component) => {
    const { computedAhead } = findRole(protocol, component.role) ?? {};
    if (computedAhead !== undefined) return [describeWhole(name, computedAhead)];
    const keys = Object.entries(component.partitioning?.keys ?? {}).map(
      ([method, key]) => [method, printKey(key, rotates(component, method))] as const,
    );
    return keys.length === 0 ? [] : [describeKeys(name, keys)];
  });
}
