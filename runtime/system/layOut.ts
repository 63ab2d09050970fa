/**
 * Lays a system out for a run: its nodes, their instances, the class of each instance, and the routes of messages.
 *
 *     system({ name: "voting", roles: [instances(Leader, 1), instances(Participant, 3)] });
 *     plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } });
 *
 * The leader's node gets four instances, `main` and three partitions of `collector`, and each participant gets one.
 */
import { initialInterval, isInitialTimer } from "../../decorators/conventions.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { DEFAULT_DEADLINE } from "../../decorators/markers.ts";
import type { Trigger } from "../../decorators/markerTypes.ts";
import type { FrozenRole } from "../state/constants/roleParts.ts";
import { isOfPackageAt } from "../schema/isCopyable.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import {
  coordinationHandlers,
  CoordinatorOfPartitions,
  entryOf,
  loansOf,
  replicationOf,
  sealedColumns,
  withFront,
} from "./coordinationLayout.ts";
import { type DeployedInstance, type DeployedNode, printInstance } from "../wire/address.ts";
import { type ErrorClasses, errorClassesOf } from "./errors.ts";
import { senderRulesOf } from "./senderRules.ts";
import { classTestsOf } from "../wire/codec/payloadRules.ts";
import { defaultRoutes } from "./defaultRouting.ts";
import { issuesOperations, roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type { RoleRoutes, RoutingTable } from "../wire/routing/routingTable.ts";
import { withPartitions } from "../wire/routing/withPartitions.ts";
import type { Validation } from "../schema/inputRules.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { NodeClass, RewrittenSystem } from "./system.ts";
import { CHANNEL_CONTROLS, FENCE, FENCE_PASSED, replyHandler } from "../wire/reservedHandlers.ts";
import type {
  DeployedAsk,
  DeployedComponent,
  DeployedHandler,
  DeployedRole,
  DeployedStage,
  Deployment,
} from "./deployment.ts";
import { digest, tableVersion } from "../wire/routing/tableVersion.ts";
import { argumentListOf } from "./argumentLists.ts";

/** The nodes of one role. The class of an external role is its driver. */
export interface Members extends Pick<DeployedRole, "roleClass" | "configurations" | "isOpen"> {
  readonly ids: readonly string[];
}

export interface LayoutInput extends Pick<Deployment, "system" | "clients" | "schema"> {
  /** The servers come first. */
  readonly members: readonly Members[];
  readonly rewritten: RewrittenSystem | undefined;
  /** Overrides the partition count of every partitioned component. */
  readonly partitions: number | undefined;
  /** A service's worker has none, because it gets messages only from an application that has validated them. */
  readonly validation: Validation | undefined;
}

/** What the layout of each role draws on. */
interface Context extends LayoutInput {
  readonly table: RoutingTable;
  readonly errors: ErrorClasses;
  readonly numbering: Numbering;
}

/** @throws Error when a role, a component's class or a timer is missing or unknown. */
export function layOut(input: LayoutInput): Deployment {
  const { system, members, clients, rewritten, schema } = input;
  const table = completeTable(input);
  const numbering: Numbering = { nodes: [], instances: [] };
  const servers = members.map(({ roleClass }) => roleClass).filter((roleClass) => !roleOf(roleClass).external);
  const errors = errorClassesOf(servers, schema?.errors ?? [], rewritten?.errors);
  const roles = members.map((nodes) => deployRole(nodes, { ...input, table, errors, numbering }));
  return {
    system,
    rewritten: rewritten !== undefined,
    constants: rewritten?.constants ?? [],
    frozenRoles: rolesToFreeze(rewritten),
    schema,
    rules: senderRulesOf(classTestsOf(schema)),
    packing: rewritten?.packing,
    sinks: rewritten?.sinks ?? [],
    clients,
    table,
    version: digest([tableVersion(table), numbering.instances.map(printInstance)]),
    roles: new Map(roles.map((role) => [role.name, role])),
    ...numbering,
    handlers: [...new Set(roles.flatMap(namesOnTheWire))].sort(),
  };
}

/** Lists the roles on whose methods a rewrite relies. */
export function rolesToFreeze(rewritten: RewrittenSystem | undefined): readonly FrozenRole[] {
  const { roles = [], unfrozenRoles = [], foreignBases = [] } = rewritten ?? {};
  return roles
    .filter((role) => !unfrozenRoles.includes(role))
    .map((role) => foreignBases.find((base) => base.role === role) ?? { role });
}

function namesOnTheWire({ handlers, components }: DeployedRole): readonly string[] {
  const names = [...handlers.values()].flatMap(({ name, ask }) => [name, ask?.reply ?? name]);
  if (components.some(({ coordinator }) => coordinator !== undefined)) names.push(FENCE, FENCE_PASSED);
  if ([...handlers.values()].some(({ channel }) => channel !== undefined)) names.push(...CHANNEL_CONTROLS);
  return names;
}

interface Numbering {
  readonly nodes: DeployedNode[];
  readonly instances: DeployedInstance[];
}

/** Overlays the rewrite's routes on the default ones, and applies the requested partition count. */
function completeTable({ system, members, rewritten, partitions }: LayoutInput): RoutingTable {
  const unknown = Object.keys(rewritten?.routing.roles ?? {}).find(
    (name) => !members.some(({ roleClass }) => roleOf(roleClass).name === name),
  );
  if (unknown !== undefined)
    fail(
      `The rewritten system routes to ${unknown}, and ${system.name} has no such role. Build it again: riven build.`,
    );
  const roles = members.map(({ roleClass }): [string, RoleRoutes] => {
    const { name, external } = roleOf(roleClass);
    // Clients are not rewritten, and their handlers are known only from the class that extends the external role.
    return [name, (external ? undefined : rewritten?.routing.roles[name]) ?? defaultRoutes(roleClass)];
  });
  const complete = { ...rewritten?.routing, roles: Object.fromEntries(roles) };
  return partitions === undefined ? complete : withPartitions(complete, partitions);
}

function deployRole({ roleClass, ids, configurations, isOpen }: Members, context: Context): DeployedRole {
  const { table, rewritten, schema, numbering } = context;
  const { name, external } = roleOf(roleClass);
  const routes = table.roles[name] ?? fail(`There is no route to ${name}.`);
  const classes = external ? undefined : rewritten?.components[name];
  const classOf = (component: string): NodeClass => {
    if (routes.components[component]?.coordinates !== undefined) return CoordinatorOfPartitions;
    const componentClass = classes === undefined ? (roleClass as NodeClass) : classes[component];
    if (componentClass !== undefined) return componentClass;
    throw new Error(
      `The rewritten system has no class for ${name}'s component ${component}. Build it again: riven build.`,
    );
  };
  const names = Object.keys(routes.components);
  const indexOf = (component: string | undefined): number | undefined =>
    component === undefined ? undefined : names.indexOf(component);
  const components = Object.entries(routes.components).map(([component, route]): DeployedComponent => ({
    name: component,
    componentClass: classOf(component),
    route,
    loans: loansOf(routes, component),
    partitions: route.partitions,
    durable: route.durable ?? [],
    isFront: route.ahead !== undefined,
    coordinator: indexOf(route.coordinator),
    coordinates: indexOf(route.coordinates),
  }));
  // A subclass has its own constructor, which the schema does not describe, and its overrides may change any payload.
  const isAnalysed = roleClass.name === name || classes !== undefined;
  const { parameters = [], rest } = (isAnalysed ? roleSchemaOf(schema, name) : undefined) ?? {};
  const codecOf = (message: string): MessageCodec => {
    const handler = `${name}.${message}`;
    const facts = [schema?.payloads, schema?.plan?.payloads].flatMap((all) => all?.[handler] ?? []);
    const holding = facts.filter((fact) => isAnalysed || fact !== "frozen");
    return configured(new MessageCodec(holding, schema?.plan?.comparedColumns?.[handler]), context, !external);
  };
  const nodes = ids.map((id): DeployedNode => register(numbering.nodes, (number) => ({ role: name, id, number })));
  return {
    name,
    roleClass,
    external,
    isOpen,
    issuesOperations: issuesOperations(roleClass),
    components,
    handlers: deployHandlers(name, components, triggersOf(roleClass), codecOf, context),
    stages: deployStages(name, routes, context),
    timers: deployTimers(name, routes, roleClass, classes === undefined ? roleSchemaOf(schema, name)?.intervals : 0),
    nodes,
    configurations,
    isSharedAt: (argument, path) => {
      const parameter = parameters[argument] ?? rest;
      const steps = parameter === rest ? [argument - parameters.length, ...path] : path;
      return parameter !== undefined && isOfPackageAt(parameter.schema, steps, schema?.definitions ?? {});
    },
    instances: new Map(nodes.map((node) => [node.id, deployInstances(node, components, numbering)])),
  };
}

function deployHandlers(
  role: string,
  components: readonly DeployedComponent[],
  triggers: ReadonlyMap<string, Trigger>,
  codecOf: (message: string) => MessageCodec,
  context: Context,
): ReadonlyMap<string, DeployedHandler> {
  const { table, schema, validation } = context;
  const routes = table.roles[role] ?? fail(`There is no route to ${role}.`);
  const indexes = new Map(components.map(({ name }, index) => [name, index]));
  const written = Object.entries(routes.handlers).map(([name, route]): DeployedHandler => {
    const { component, key, channel, above, parks, awaits, wakes, variant, rotates = false, internal = false } = route;
    const message = variant?.message ?? name;
    const index =
      indexes.get(component) ?? fail(`${role}.${name} is routed to ${component}, which is not a component.`);
    const replicated = replicationOf(routes, route);
    const sealedBy = sealedColumns(table, role, message);
    const to = indexes.get(entryOf(routes, route)) ?? index;
    const codec = internal && route.stage === undefined ? new MessageCodec() : codecOf(route.stage ?? message);
    const input = internal ? undefined : validation?.createInputRules(schema, role, message, codec);
    const trigger = internal ? undefined : triggers.get(message);
    const derived = roleSchemaOf(schema, role)?.handlers[message];
    const asked = internal ? route.replies : message;
    const ask = asked === undefined ? undefined : deployAsk(role, asked, triggers.get(asked), context);
    return {
      name,
      message,
      ask,
      isOrdered: trigger?.kind === "message" && trigger.fifo,
      parameters: trigger?.kind === "message" ? (derived?.parameters ?? trigger.parameters) : undefined,
      variant,
      rotates,
      component: to,
      key,
      internal,
      channel,
      commutes: route.commutes,
      above,
      yields: route.yields,
      logged: route.logged,
      broadcast: route.broadcast,
      level: route.level,
      parks,
      awaits,
      wakes,
      replicated,
      sealedBy,
      input,
      codec,
    };
  });
  const handlers = [
    ...written.flatMap((handler) => withFront(routes, handler)),
    ...coordinationHandlers(routes, components),
  ];
  return new Map(handlers.map((handler) => [handler.name, handler]));
}

function deployStages(
  role: string,
  routes: RoleRoutes,
  { schema, validation, rewritten }: Context,
): DeployedRole["stages"] {
  const stages = Object.entries(roleSchemaOf(schema, role)?.stages ?? {}).map(([name, parameters]) => {
    const { pack, spread } = argumentListOf(parameters.map((parameter) => parameter.name));
    const list = spread((...values) => values);
    const [forward, route] = Object.entries(routes.handlers).find(([, { stage }]) => stage === name) ?? [];
    const stage: DeployedStage = {
      component: route && Object.keys(routes.components).indexOf(route.component),
      forward,
      pack,
      unpack: (payload) => list.call(stage, payload) as unknown[],
      findProblem: (validation ?? fail("This program links no validator.")).checkArgumentsOf(parameters, schema),
      codec: configured(new MessageCodec([]), { rewritten }),
    };
    return [name, stage] as const;
  });
  return new Map(stages);
}

function deployAsk(
  role: string,
  message: string,
  trigger: Trigger | undefined,
  { schema, errors, validation, rewritten }: Context,
): DeployedAsk | undefined {
  const { reply, deadline = reply && DEFAULT_DEADLINE } = roleSchemaOf(schema, role)?.handlers[message] ?? {};
  const milliseconds = (trigger?.kind === "message" ? trigger.deadline : undefined) ?? deadline;
  if (milliseconds === undefined) return undefined;
  const findProblem = (value: unknown): string | undefined =>
    validation === undefined ? "this program links no validator" : validation.findReplyProblem(reply, value, schema);
  const tests = classTestsOf(schema);
  const isOfApplication = roleSchemaOf(schema, role)?.external === true;
  // The compiler has not read the application's own errors, and a legacy decorator leaves no trace on them.
  const mayHide = (prototype: object): boolean => tests.hides(prototype) || ![...errors.values()].includes(prototype);
  const rules = senderRulesOf(tests)[isOfApplication ? "answer" : "server"];
  return {
    message,
    reply: replyHandler(message),
    deadline: milliseconds,
    findProblem,
    errors,
    // The analysis of hosted code relies on what errors.ts keeps of a port's error.
    packing: isOfApplication && rewritten?.packing?.isHosted === true ? undefined : rewritten?.packing,
    rules,
    threadRules: { ...rules, attaches: true },
    hides: isOfApplication && schema?.inputClasses !== undefined ? mayHide : tests.hides,
    isOfPort: roleSchemaOf(schema, role)?.isPort === true,
    codec: configured(new MessageCodec([]), { rewritten }, isOfApplication),
  };
}

/** A hosted service on threads stands for its plain class, so its copies must be more exact than a cluster's. */
function configured(
  codec: MessageCodec,
  { rewritten }: Pick<Context, "rewritten">,
  isFromApplication = false,
): MessageCodec {
  codec.keepsPrototypes = rewritten?.packing?.isHosted === true;
  codec.inspects = codec.keepsPrototypes && isFromApplication;
  return codec;
}

/** Only the constructor knows the periods of its timers. */
const INITIAL_TIMER: Trigger = { kind: "every", milliseconds: Infinity };

/** @param intervals The number of the constructor's intervals, which the default routes lack. */
function deployTimers(role: string, routes: RoleRoutes, roleClass: RoleClass, intervals = 0): DeployedRole["timers"] {
  const triggers = triggersOf(roleClass);
  const [first = ""] = Object.keys(routes.components);
  const initial = Array.from({ length: intervals }, (_, i) => [initialInterval(i + 1), { component: first }] as const);
  const all: RoleRoutes["timers"] = { ...Object.fromEntries(initial), ...routes.timers };
  return new Map(
    Object.entries(all).map(([name, route]) => {
      const { replicated, borrows } = route;
      const trigger = isInitialTimer(name)
        ? INITIAL_TIMER
        : (triggers.get(name) ?? fail(`${role}.${name} is in the routing table as a timer, and has no marker.`));
      if (replicated !== undefined && trigger.kind === "after")
        throw new Error(`${role}.${name} is replicated, and fires on the partition that has set its timer.`);
      if (borrows !== undefined && trigger.kind !== "every") fail(`${role}.${name} borrows, and is not periodic.`);
      return [name, { component: entryOf(routes, route), trigger }];
    }),
  );
}

function deployInstances(
  node: DeployedNode,
  components: readonly DeployedComponent[],
  numbering: Numbering,
): readonly (readonly DeployedInstance[])[] {
  return components.map(({ name: component, partitions }) =>
    Array.from({ length: partitions }, (_, partition) =>
      register(numbering.instances, (number) => ({ role: node.role, id: node.id, component, partition, number, node })),
    ),
  );
}

function register<T>(list: T[], create: (number: number) => T): T {
  const created = create(list.length);
  list.push(created);
  return created;
}

function fail(message: string): never {
  throw new Error(message);
}
