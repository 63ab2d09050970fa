/**
 * Describes a plain service as a system whose only component is the author's class. The application and each worker
 * derive the same routes from the proof.
 *
 *     @Ask() join(room: string) { … }  // goes to the partition of `room`
 *     @Ask() lobby() { … }             // goes to each partition, which sends its part to the first
 */
import type { AnyClass } from "../../decorators/binding.ts";
import { SERVICE_CLIENT } from "../../decorators/conventions.ts";
import type { KeyTerm, PlainMethod, PlainParameter, PlainService } from "../../decorators/plainService.ts";
import type { HandlerSchema, NamedSchema, ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";
import { followPath } from "../wire/routing/fieldPaths.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { HandlerRoute } from "../wire/routing/routingTable.ts";
import { MAIN } from "./defaultRouting.ts";
import { Packing } from "./packing.ts";
import type { NodeClass, RewrittenSystem } from "./system.ts";

/** The handler by which the first partition receives the parts of a call that spans keys. */
export const PART = "(part)";

/**
 * The arguments that the caller puts before the author's.
 *
 * - `key` selects the partition, if the payload does not show the key.
 * - `time` orders the call among all others. It identifies a call that spans keys, and orders the entries that a call inserts.
 */
export type Leading = "key" | "time";

export function leadingOf(service: PlainService, method: PlainMethod): readonly Leading[] {
  const hidesKey = method.route.kind === "key" && method.parameters.some(({ holdsInstances }) => holdsInstances);
  if (hidesKey || spansKeys(method)) return ["key", "time"];
  return orderedFields(service).length > 0 ? ["time"] : [];
}

export function spansKeys({ route }: PlainMethod): boolean {
  return route.kind !== "key" && route.kind !== "any";
}

/** Lists the fields whose order of insertion a method can see. */
export function orderedFields({ methods }: PlainService): readonly string[] {
  return Object.values(methods).flatMap(({ route }) => {
    if (route.kind !== "gather") return route.kind === "concatenate" ? route.field : [];
    return Object.keys(route.fields).filter((field) => route.fields[field] !== "size");
  });
}

/** Keys are compared as text, because a record does not tell `7` from `"7"`. */
export function evaluateKey(term: KeyTerm | string, values: unknown): string {
  if (typeof term === "string") return term;
  return "path" in term
    ? String(followPath(values, term.path))
    : term.join.map((part) => evaluateKey(part, values)).join("");
}

export function describePlain(service: PlainService): RewrittenSystem & { readonly packing: Packing } {
  const role = service.role as NodeClass;
  const { name } = roleOf(role);
  const routes = mapMethods(service, (method) => routeOf(service, method));
  const handlers = { ...routes, [PART]: { component: MAIN, internal: true } };
  const schema = schemaOf(name, service);
  const components = { [MAIN]: { partitions: 1, partitioned: service.isWhole !== true } };
  return {
    components: { [name]: { [MAIN]: role } },
    routing: { roles: { [name]: { components, handlers, timers: {} } } },
    schema,
    constants: service.constants.map((constant) => ({ ...constant, isFinalAfterLoad: true })),
    packing: new Packing(service.classes, schema),
  };
}

function routeOf(service: PlainService, method: PlainMethod): HandlerRoute {
  const { route } = method;
  const term = route.kind === "key" ? route.key : undefined;
  const by = term && { by: printKey(term) };
  if (leadingOf(service, method).includes("key"))
    return { component: MAIN, key: (payload: { readonly $key: string }) => payload.$key };
  if (term === undefined) return { component: MAIN, rotates: true };
  return { component: MAIN, key: (payload: unknown) => evaluateKey(term, payload), ...by };
}

function printKey(term: KeyTerm): string {
  if ("path" in term) return ["m", ...term.path].join(".");
  return `\`${term.join.map((part) => (typeof part === "string" ? part : `\${${printKey(part)}}`)).join("")}\``;
}

function schemaOf(name: string, service: PlainService): ProtocolSchema {
  const handlers = mapMethods(service, (method): HandlerSchema => {
    const leading = leadingOf(service, method).map((kind) => LEADING[kind]);
    const properties = [...leading, ...method.parameters.map(onTheWire)];
    const parameters = properties.map((property) => property.name);
    return { payload: { kind: "object", properties }, parameters, senders: [SERVICE_CLIENT] };
  });
  const role: RoleSchema = { external: false, parameters: service.parameters.map(onTheWire), durable: {}, handlers };
  const client: RoleSchema = { external: true, isImplicit: true, parameters: [], durable: {}, handlers: {} };
  const { imported = [], ...records } = service.records ?? {};
  const importedClasses = (): readonly AnyClass[] => imported as readonly AnyClass[];
  return {
    roles: { [name]: role, [SERVICE_CLIENT]: client },
    definitions: service.definitions,
    ...records,
    importedClasses,
  };
}

const LEADING: { readonly [kind in Leading]: NamedSchema } = {
  key: { name: "$key", schema: { kind: "string" } },
  time: { name: "$time", schema: { kind: "number" } },
};

/** The caller validates an argument with instances before it packs that. */
function onTheWire(parameter: PlainParameter): NamedSchema {
  return parameter.holdsInstances === true ? { name: parameter.name, schema: { kind: "unknown" } } : parameter;
}

function mapMethods<T>({ methods }: PlainService, convert: (method: PlainMethod) => T): { readonly [name: string]: T } {
  return Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, convert(method)]));
}
