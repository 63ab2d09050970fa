/**
 * Lays a system out for a run: its nodes, their instances, the class of each instance, and the routes of messages.
 * Every process of a run computes the same deployment, so messages can carry numbers instead of names.
 *
 *     system({ name: "voting", roles: [instances(Leader, 1), instances(Participant, 3)] });
 *     plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } });
 *
 * The leader's node gets four instances, `main` and three partitions of `collector`, and each participant gets one. The
 * layout is refused if the build does not fit the system, as when `run.ts` lists a subclass of `Leader` that the
 * compiler has not seen.
 */
import { initialInterval, isInitialTimer, type ProtocolSchema, type RoleSchema } from "../../decorators/schema.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { DEFAULT_DEADLINE, describeDurable, describeRole, type Trigger } from "../../decorators/markers.ts";
import type { FrozenRole } from "../state/constants/freezeRoles.ts";
import type { ModuleConstant } from "../state/constants/moduleConstant.ts";
import { findInstanceOf, isOfPackageAt } from "./isCopyable.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import {
  coordinationHandlers,
  CoordinatorOfPartitions,
  entryOf,
  findCoordinationProblem,
  loansOf,
  replicationOf,
  sealedColumns,
  withFront,
  type DeployedReplication,
  type SealedColumns,
} from "./coordinationLayout.ts";
import { printInstance, type DeployedInstance, type DeployedNode, type LogicalAddress } from "../wire/address.ts";
import { errorClassesOf, type ErrorClasses } from "./errors.ts";
import { senderRulesOf, type SenderRules } from "./senderRules.ts";
import { classTestsOf, type PayloadRules } from "../wire/codec/payloadRules.ts";
import { defaultRouting } from "./defaultRouting.ts";
import { issuesOperations, roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type {
  ComponentRoute,
  HandlerRoute,
  KeyFunction,
  LoanRoute,
  RoleRoutes,
  RoutingTable,
} from "../wire/routing/routingTable.ts";
import { digest, tableVersion } from "../wire/routing/tableVersion.ts";
import { withPartitions } from "../wire/routing/withPartitions.ts";
import { createInputRules, findArgumentProblem, roleSchemaOf, type InputRules } from "../wire/schema/inputRules.ts";
import {
  configurationOf,
  externalClientsOf,
  externalIds,
  type NodeClass,
  passiveClients,
  type RewrittenSystem,
  type SystemDefinition,
  withPortNodes,
} from "./system.ts";
import { findMismatch } from "../wire/schema/findMismatch.ts";
import { printMismatch } from "../wire/schema/printMismatch.ts";
import { CHANNEL_CONTROLS, FENCE, FENCE_PASSED, replyHandler } from "../wire/reservedHandlers.ts";

export interface DeploymentOptions {
  /** Without it, the system runs as written. */
  readonly rewritten?: RewrittenSystem | undefined;
  /** The schema that input is validated with. @defaultValue that of the system, or else that of its rewrite */
  readonly schema?: ProtocolSchema | undefined;
  /** The number of nodes of each external role whose entry has no `nodes`. @defaultValue 1 */
  readonly clients?: number | undefined;
  /** Overrides the routing table's partition count for every partitioned component. */
  readonly partitions?: number | undefined;
  /** The external roles that admit nodes with any id, in addition to those that the system lists. */
  readonly open?: readonly string[] | undefined;
  /** Selects the nodes whose arguments are validated. A process need not have the secrets of others. @defaultValue all */
  readonly validates?: ((node: LogicalAddress) => boolean) | undefined;
}

/** A handler that replies. */
export interface DeployedAsk {
  /** The name of the method, and that of its replies. */
  readonly message: string;
  readonly reply: string;
  /** In milliseconds. */
  readonly deadline: number;
  /** Returns the reason why a value does not have the declared type of the reply. */
  readonly findProblem: (value: unknown) => string | undefined;
  readonly errors: ErrorClasses;
  /** The rules for a reply, and the test for a class whose errors keep their data to themselves. */
  readonly rules: PayloadRules;
  /** The same rules, with attachments. */
  readonly threadRules: PayloadRules;
  readonly hides: (prototype: object) => boolean;
  readonly isOfPort: boolean;
  /** Encodes and decodes the replies. */
  readonly codec: MessageCodec;
}

/** A message handler, as senders see it. */
export interface DeployedHandler {
  /** The name of the route, which messages carry. */
  readonly name: string;
  /** The name of the method. It differs from `name` only for a variant. */
  readonly message: string;
  readonly variant?: HandlerRoute["variant"];
  readonly rotates?: boolean;
  /**
   * The destination, as an index into {@link DeployedRole.components}. For a replicated handler it is the coordinator.
   */
  readonly component: number;
  readonly key?: KeyFunction | undefined;
  readonly internal: boolean;
  /** This and the next three properties are those of the {@link HandlerRoute}. */
  readonly channel: HandlerRoute["channel"];
  readonly above?: HandlerRoute["above"];
  readonly parks?: HandlerRoute["parks"];
  readonly wakes?: HandlerRoute["wakes"];
  readonly yields?: HandlerRoute["yields"];
  readonly broadcast?: HandlerRoute["broadcast"];
  readonly level?: HandlerRoute["level"];
  /** Defined when every partition of a component runs the handler. */
  readonly replicated: DeployedReplication | undefined;
  /** If the messages go to a front, the route on which it forwards them. */
  readonly onward?: DeployedHandler | undefined;
  /** On such a route, the name of the handler whose messages it carries. */
  readonly carries?: string | undefined;
  /** Defined when the handler's messages may arrive as fragments. */
  readonly sealedBy?: SealedColumns | undefined;
  /** The rules for accepting a message. Undefined for an internal handler, and without a schema. */
  readonly input?: InputRules | undefined;
  /** Defined for an `@Ask` handler, and for a forward that carries its right to reply. */
  readonly ask?: DeployedAsk | undefined;
  /** True for `@Fifo`. Such a message never expires, because its successors rely on it. */
  readonly isOrdered?: boolean;
  /** The properties of the payload that senders pass, and the method takes, as separate arguments. */
  readonly parameters?: readonly string[] | undefined;
  /** Encodes and decodes the payloads. */
  readonly codec: MessageCodec;
}

export interface DeployedComponent {
  readonly name: string;
  readonly componentClass: NodeClass;
  readonly route: ComponentRoute;
  /** The state that each handler of the component may borrow. */
  readonly loans: ReadonlyMap<string, LoanRoute>;
  readonly partitions: number;
  /** The fields whose values survive a crash. */
  readonly durable: readonly string[];
  /** True for the stateless component that computes ahead. */
  readonly isFront: boolean;
  /** The component that coordinates the partitions of this one, an index into {@link DeployedRole.components}. */
  readonly coordinator: number | undefined;
  /** For a coordinator, the index of the coordinated component. */
  readonly coordinates: number | undefined;
}

export interface DeployedRole {
  readonly name: string;
  /** The unrewritten class, or the driver of an external role. */
  readonly roleClass: RoleClass;
  readonly external: boolean;
  /** True when the role is external and its driver issues operations. */
  readonly issuesOperations: boolean;
  /** True for an external role that admits nodes with any id. Protocols can neither count nor iterate over them. */
  readonly isOpen: boolean;
  readonly components: readonly DeployedComponent[];
  readonly handlers: ReadonlyMap<string, DeployedHandler>;
  /**
   * The trigger and the component of each timer, start and recovery handler. Replicated ones fire at the coordinator.
   */
  readonly timers: ReadonlyMap<string, { readonly component: string; readonly trigger: Trigger }>;
  /** The configured membership, in the same order everywhere. */
  readonly nodes: readonly DeployedNode[];
  /** The constructor arguments of each node, by id. All its components take the same. Drivers have none. */
  readonly configurations: ReadonlyMap<string, readonly unknown[]>;
  /**
   * Tests whether the nodes share an instance at a path of an argument with the application, because its type is not
   * analysed.
   */
  readonly isSharedAt: (argument: number, path: readonly PropertyKey[]) => boolean;
  /** The instances of each node, by node id, then component index, then partition. */
  readonly instances: ReadonlyMap<string, readonly (readonly DeployedInstance[])[]>;
}

export interface Deployment {
  readonly system: SystemDefinition;
  readonly rewritten: boolean;
  /** See {@link RewrittenSystem.constants}. */
  readonly constants: readonly ModuleConstant[];
  /** The roles on whose methods the rewrite relies. */
  readonly frozenRoles: readonly FrozenRole[];
  /** See {@link RewrittenSystem.uses}. Undefined unless the compiler has analysed the class of every role. */
  readonly uses: RewrittenSystem["uses"];
  /** The types at the protocol's boundaries; undefined when the system was described without the compiler. */
  readonly schema: ProtocolSchema | undefined;
  readonly rules: SenderRules;
  /** See {@link DeploymentOptions.clients}. */
  readonly clients: number;
  readonly table: RoutingTable;
  /** A digest of the routing table and the membership, on which both ends of a connection must agree. */
  readonly version: string;
  readonly roles: ReadonlyMap<string, DeployedRole>;
  /** Indexed by node number. */
  readonly nodes: readonly DeployedNode[];
  /** Indexed by instance number. */
  readonly instances: readonly DeployedInstance[];
  /** The handler names of all roles, indexed by their number on the wire. */
  readonly handlers: readonly string[];
  /**
   * True in a worker thread. Its clients are the same program, so they get the stack of a handler's error, and the
   * error is not logged as well. Its replies may have attachments.
   */
  readonly isOnThread?: true;
}

/**
 * Computes the deployment of a system.
 *
 * @throws Error when the rewrite does not fit the system: a role, component class or timer is missing or unknown, or
 *   the types have changed since the build.
 */
export function deploy(declared: SystemDefinition, options: DeploymentOptions = {}): Deployment {
  const { clients = 1 } = options;
  const schema = schemaOf(declared, options);
  const system = declared.clients === undefined ? { ...declared, clients: passiveClients(schema) } : declared;
  for (const { role } of system.roles) requireAnalysed(role, options.rewritten);
  const complete = withPortNodes(system, schema);
  const table = completeTable(complete, options);
  const numbering: Numbering = { nodes: [], instances: [] };
  const roles = new Map<string, DeployedRole>();
  checkBuiltSchema(schema, options.rewritten?.schema);
  const errors = errorClassesOf(
    system.roles.map(({ role }) => role),
    schema?.errors ?? [],
    options.rewritten?.errors,
  );
  for (const members of membership(complete, clients)) {
    const { name } = roleOf(members.roleClass);
    const validated = [...members.configurations].filter(([id]) => options.validates?.({ role: name, id }) !== false);
    checkMembers({ ...members, configurations: new Map(validated) }, schema, options.rewritten);
    const role = deployRole(members, table, options.rewritten, schema, errors, numbering);
    roles.set(role.name, { ...role, isOpen: options.open?.includes(role.name) === true });
  }
  const isAnalysed = system.roles.every(({ role }) => options.rewritten?.roles?.includes(role) === true);
  return {
    system,
    uses: isAnalysed ? (options.rewritten?.uses ?? []) : undefined,
    rewritten: options.rewritten !== undefined,
    constants: options.rewritten?.constants ?? [],
    frozenRoles: rolesToFreeze(options.rewritten),
    schema,
    rules: senderRulesOf(classTestsOf(schema)),
    clients,
    table,
    version: digest([tableVersion(table), numbering.instances.map(printInstance)]),
    roles,
    ...numbering,
    handlers: [...new Set([...roles.values()].flatMap(namesOnTheWire))].sort(),
  };
}

/** Lists the roles on whose methods a rewrite relies. */
export function rolesToFreeze(rewritten: RewrittenSystem | undefined): readonly FrozenRole[] {
  const { roles = [], unfrozenRoles = [], foreignBases = [] } = rewritten ?? {};
  return roles
    .filter((role) => !unfrozenRoles.includes(role))
    .map((role) => foreignBases.find((base) => base.role === role) ?? { role });
}

function schemaOf(system: SystemDefinition, options: DeploymentOptions): ProtocolSchema | undefined {
  const built = options.rewritten?.schema;
  const schema = options.schema ?? system.schema ?? built ?? system.rewritten?.schema;
  if (schema === undefined) return undefined;
  // The original keeps a NaN that the plan excludes, even if its schema comes from the build.
  if (options.rewritten === undefined) return schema.plan === undefined ? schema : { ...schema, plan: undefined };
  // A schema that was derived without this rewrite's plan does not know what its proofs rely on.
  return built === undefined || built === schema ? schema : { ...schema, plan: built.plan };
}

/** Tests whether other nodes can send a message of this name to a role. */
export function receives({ handlers }: DeployedRole, message: string): boolean {
  const direct = handlers.get(message);
  if (direct !== undefined) return !direct.internal && direct.message === message;
  return [...handlers.values()].some((handler) => handler.message === message);
}

function namesOnTheWire({ handlers, components }: DeployedRole): readonly string[] {
  const names = [...handlers.values()].flatMap(({ name, ask }) => [name, ask?.reply ?? name]);
  if (components.some(({ coordinator }) => coordinator !== undefined)) names.push(FENCE, FENCE_PASSED);
  if ([...handlers.values()].some(({ channel }) => channel !== undefined)) names.push(...CHANNEL_CONTROLS);
  return names;
}

/** Lists the external instances that issue operations. */
export function issuingInstances({ instances, roles }: Deployment): readonly DeployedInstance[] {
  return instances.filter(({ role }) => roles.get(role)?.issuesOperations === true);
}

/**
 * A rewrite is proven for the classes that the compiler saw, and its components would ignore the overrides of a
 * subclass.
 */
function requireAnalysed(role: RoleClass, rewritten: RewrittenSystem | undefined): void {
  if (rewritten?.roles?.includes(role) !== false || Object.keys(rewritten.components).length === 0) return;
  const { name } = roleOf(role);
  const isNameKnown = rewritten.roles.some((analysed) => roleOf(analysed).name === name);
  const given = role.name === name ? "another class of that name" : `its subclass ${role.name}`;
  const problem = isNameKnown ? `is proven for ${name}, and not for ${given}` : `was built without the role ${name}`;
  fail(`The rewrite ${problem}. Run a class that has @Role() in the protocol's folder, and build again.`);
}

/**
 * Refuses components that were built for other types. They would misread input and durable state that have the current
 * ones.
 */
function checkBuiltSchema(current: ProtocolSchema | undefined, built: ProtocolSchema | undefined): void {
  if (current === undefined || built === undefined || current === built) return;
  for (const section of ["roles", "definitions"] as const) {
    for (const [name, type] of Object.entries<unknown>(current[section])) {
      if (!Object.hasOwn(built[section], name) || JSON.stringify(type) === JSON.stringify(built[section][name]))
        continue;
      fail(`The types of ${name} have changed since the rewritten system was built. Build it again: riven build.`);
    }
  }
}

interface Numbering {
  readonly nodes: DeployedNode[];
  readonly instances: DeployedInstance[];
}

/** Overlays the rewrite's routes on the default ones, and applies the requested partition count. */
function completeTable(system: SystemDefinition, options: DeploymentOptions): RoutingTable {
  const unrewritten = defaultRouting(system);
  for (const name of Object.keys(options.rewritten?.routing.roles ?? {})) {
    if (unrewritten.roles[name] === undefined) {
      throw new Error(
        `The rewritten system routes to ${name}, and ${system.name} has no such role. Build it again: riven build.`,
      );
    }
  }
  // Clients are not rewritten, and their handlers are known only from the class that extends the external role.
  const externals = new Set(externalClientsOf(system).map(({ driver }) => roleOf(driver).name));
  const clientRoutes = Object.entries(unrewritten.roles).filter(([name]) => externals.has(name));
  const { messages } = options.rewritten?.routing ?? {};
  const complete = {
    ...(messages !== undefined && { messages }),
    roles: { ...unrewritten.roles, ...options.rewritten?.routing.roles, ...Object.fromEntries(clientRoutes) },
  };
  return options.partitions === undefined ? complete : withPartitions(complete, options.partitions);
}

interface Members {
  readonly roleClass: RoleClass;
  readonly ids: readonly string[];
  readonly configurations: DeployedRole["configurations"];
}

function membership(system: SystemDefinition, clients: number): readonly Members[] {
  return [
    ...system.roles.map((declared) => ({
      roleClass: declared.role,
      ids: declared.ids,
      configurations: new Map(declared.ids.map((id) => [id, configurationOf(declared, id) ?? []])),
    })),
    ...externalClientsOf(system).map((external) => ({
      roleClass: external.driver,
      ids: externalIds(external, clients),
      configurations: new Map(),
    })),
  ];
}

/** @throws Error when a constructor argument has the wrong type, or a driver lacks a method of its role. */
function checkMembers(
  { roleClass, configurations }: Members,
  schema: ProtocolSchema | undefined,
  rewritten: RewrittenSystem | undefined,
): void {
  const { name, external } = roleOf(roleClass);
  if (external) return checkDriver(roleClass, name, schema);
  const isRewritten = rewritten?.components[name] !== undefined;
  // A subclass has its own constructor, which the schema does not describe. Components have that of the role.
  if (roleClass.name !== name && !isRewritten) return;
  const { uncopyable = [], omitted, needsDefaults = false } = roleSchemaOf(schema, name) ?? {};
  const timed = findInstanceOf(uncopyable, [...configurations.values()]);
  if (timed !== undefined)
    fail(
      `${name} cannot be constructed: each node would get a copy of the argument's ${timed}, without the timer that its constructor has started. ` +
        `Create the ${timed} in the role, and pass only its settings.`,
    );
  checkArgumentTypes(name, configurations, schema);
  // The rewrite of one role relies on the messages that the others send.
  const isAnyRoleRewritten = Object.keys(rewritten?.components ?? {}).length > 0;
  const reliesOnDefaults = needsDefaults || (omitted !== undefined && isAnyRoleRewritten);
  if (isRewritten || reliesOnDefaults) checkAnalysedArguments(name, configurations, schema);
}

function checkDriver(driver: RoleClass, role: string, schema: ProtocolSchema | undefined): void {
  const methods = triggersOf(driver);
  const missing = Object.keys(roleSchemaOf(schema, role)?.handlers ?? {}).find((handler) => !methods.has(handler));
  if (missing === undefined) return;
  fail(
    `The driver ${driver.name} has no method ${missing}, which ${role} declares. Implement it in a class that extends ${role}.`,
  );
}

/** Blames a single node, unless all nodes have the same problem. */
function checkArgumentTypes(
  role: string,
  configurations: Members["configurations"],
  schema: ProtocolSchema | undefined,
): void {
  const problems = [...configurations].map(([id, own]) => [id, findArgumentProblem(schema, role, own)] as const);
  const [id, problem] = problems.find(([, found]) => found !== undefined) ?? [];
  if (id === undefined || problem === undefined) return;
  if (problems.some(([, other]) => other !== problem))
    fail(`${role} ${id} cannot be constructed: ${problem}. Correct the arguments of that node.`);
  const help =
    configurations.get(id)?.length === 0
      ? `Pass the arguments after the nodes: instances(${role}, nodes, …).`
      : `Correct the arguments of instances(${role}, nodes, …), or omit one that cannot be copied, and make it the parameter's default.`;
  fail(`${role} cannot be constructed: ${problem}. ${help}`);
}

/**
 * @throws Error when an argument holds something that the compiler has not seen, and that could invalidate the rewrite.
 */
function checkAnalysedArguments(
  role: string,
  configurations: Members["configurations"],
  schema: ProtocolSchema | undefined,
): void {
  for (const [id, own] of configurations) {
    const problem = findArgumentProblem(schema, role, own, "analysed");
    if (problem === undefined) continue;
    fail(`${role} ${id} cannot be constructed: ${problem}. ${explainAssumption(roleSchemaOf(schema, role))}`);
  }
}

function explainAssumption({ omitted, needsDefaults }: Partial<RoleSchema> = {}): string {
  if (omitted === undefined)
    return "The rewrite relies on the parameter's type, so declare this part in the type, or omit it.";
  if (omitted === "wrappers")
    return "The rewrite relies on the parameter's type, with at most one wrapper around a store. Create further wrappers in the role.";
  const reason =
    needsDefaults === true
      ? "Injected code could keep a durable object and change it unseen"
      : "The rewrite relies on the parameter's type and on the defaults of injected code";
  return `${reason}, so omit this part, or make it the default. For a logger, store \`sink(logger)\` in the constructor without testing it first; \`sink\` accepts \`undefined\`.`;
}

function deployRole(
  { roleClass, ids, configurations }: Members,
  table: RoutingTable,
  rewritten: RewrittenSystem | undefined,
  schema: ProtocolSchema | undefined,
  errors: ErrorClasses,
  numbering: Numbering,
): Omit<DeployedRole, "isOpen"> {
  const { name, external } = roleOf(roleClass);
  const routes = table.roles[name] ?? fail(`There is no route to ${name}.`);
  const classes = external ? undefined : rewritten?.components[name];
  const built = classes && rewritten?.schema?.roles[name]?.durable;
  const unstored = built && describeDurable(roleClass).find((field) => !Object.hasOwn(built, field));
  if (unstored !== undefined)
    fail(`${name}.${unstored} was not @Durable() when the rewritten system was built. Build it again: riven build.`);
  const problem = findCoordinationProblem(routes);
  if (problem !== undefined) throw new Error(`The routing table of ${name} ${problem}. Build it again: riven build.`);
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
  for (const component of components) checkDurableFields(name, component);
  // A subclass has its own constructor, which the schema does not describe, and its overrides may change any payload.
  const isAnalysed = roleClass.name === name || classes !== undefined;
  const { parameters = [], rest } = (isAnalysed ? roleSchemaOf(schema, name) : undefined) ?? {};
  const codecOf = (message: string): MessageCodec => {
    const handler = `${name}.${message}`;
    const facts = [schema?.payloads, schema?.plan?.payloads].flatMap((all) => all?.[handler] ?? []);
    const holding = facts.filter((fact) => isAnalysed || fact !== "frozen");
    return new MessageCodec(holding, schema?.plan?.comparedColumns?.[handler]);
  };
  const nodes = ids.map((id): DeployedNode => register(numbering.nodes, (number) => ({ role: name, id, number })));
  return {
    name,
    roleClass,
    external,
    issuesOperations: issuesOperations(roleClass),
    components,
    handlers: deployHandlers(name, table, components, schema, triggersOf(roleClass), codecOf, errors),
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

/**
 * Checks a generated class against the routing table, which decides what is stored. A role's own class is exempt,
 * because several components may share it.
 *
 * @throws Error when the table omits a `@Durable()` field, whose data would otherwise be lost silently.
 */
function checkDurableFields(role: string, { name, componentClass, durable }: DeployedComponent): void {
  if (describeRole(componentClass) !== undefined) return;
  const missing = describeDurable(componentClass).find((field) => !durable.includes(field));
  if (missing === undefined) return;
  fail(`The routing table does not store the @Durable() field ${missing} of ${role}.${name}. Run riven build again.`);
}

function deployHandlers(
  role: string,
  table: RoutingTable,
  components: readonly DeployedComponent[],
  schema: ProtocolSchema | undefined,
  triggers: ReadonlyMap<string, Trigger>,
  codecOf: (message: string) => MessageCodec,
  errors: ErrorClasses,
): ReadonlyMap<string, DeployedHandler> {
  const routes = table.roles[role] ?? fail(`There is no route to ${role}.`);
  const indexes = new Map(components.map(({ name }, index) => [name, index]));
  const written = Object.entries(routes.handlers).map(([name, route]): DeployedHandler => {
    const { component, key, channel, above, parks, wakes, variant, rotates = false, internal = false } = route;
    const message = variant?.message ?? name;
    const index =
      indexes.get(component) ?? fail(`${role}.${name} is routed to ${component}, which is not a component.`);
    const replicated = replicationOf(routes, route);
    const sealedBy = sealedColumns(table, role, message);
    const problem = findChannelProblem(route, sealedBy);
    if (problem !== undefined) throw new Error(`${role}.${name} ${problem}. Build it again: riven build.`);
    const to = indexes.get(entryOf(routes, route)) ?? index;
    const codec = internal ? new MessageCodec() : codecOf(message);
    const input = internal ? undefined : createInputRules(schema, role, message, codec);
    const trigger = internal ? undefined : triggers.get(message);
    const derived = roleSchemaOf(schema, role)?.handlers[message];
    const asked = internal ? route.replies : message;
    const ask = asked === undefined ? undefined : deployAsk(role, asked, triggers.get(asked), schema, errors);
    return {
      name,
      message,
      ask,
      isOrdered: trigger?.kind === "message" && trigger.fifo,
      parameters: trigger?.kind === "message" ? (trigger.parameters ?? derived?.parameters) : undefined,
      variant,
      rotates,
      component: to,
      key,
      internal,
      channel,
      above,
      yields: route.yields,
      broadcast: route.broadcast,
      level: route.level,
      parks,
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

function deployAsk(
  role: string,
  message: string,
  trigger: Trigger | undefined,
  schema: ProtocolSchema | undefined,
  errors: ErrorClasses,
): DeployedAsk | undefined {
  const { reply, deadline = reply && DEFAULT_DEADLINE } = roleSchemaOf(schema, role)?.handlers[message] ?? {};
  const milliseconds = (trigger?.kind === "message" ? trigger.deadline : undefined) ?? deadline;
  if (milliseconds === undefined) return undefined;
  const findProblem = (value: unknown): string | undefined => {
    const mismatch = reply && findMismatch(reply, value, schema?.definitions);
    const isAbsent = value === undefined || value === null;
    const fix = isAbsent
      ? `. If that is intended, add \`| ${value === null ? "null" : "undefined"}\` to the type of the result`
      : "";
    return mismatch && printMismatch("reply", mismatch) + fix;
  };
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
    rules,
    threadRules: { ...rules, attaches: true },
    hides: isOfApplication && schema?.inputClasses !== undefined ? mayHide : tests.hides,
    isOfPort: roleSchemaOf(schema, role)?.isPort === true,
    codec: new MessageCodec([]),
  };
}

/** Finds a route that no channel can implement. For example, a parked forward would block those behind it. */
function findChannelProblem(
  { internal, channel, above, parks, wakes, replies }: HandlerRoute,
  sealedBy: SealedColumns | undefined,
): string | undefined {
  if (internal !== true && channel !== undefined) return "has a channel, and is not internal";
  if (internal !== true && wakes !== undefined) return "wakes messages, and is not internal";
  if (channel !== "acknowledged" && above !== undefined) return "has a bound, and its channel is not acknowledged";
  if (replies !== undefined && above !== undefined) return "replies, and may be suppressed";
  if (channel !== undefined && parks !== undefined) return "waits for an entry, and has a channel";
  if (channel !== undefined && sealedBy !== undefined) return "arrives as fragments, and has a channel";
  return undefined;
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
  return components.map(({ name, partitions, coordinator, coordinates }) =>
    Array.from({ length: partitions }, (_, partition) =>
      register(numbering.instances, (number) => ({
        role: node.role,
        id: node.id,
        component: name,
        partition,
        number,
        node,
        ...((coordinator ?? coordinates) !== undefined && { isFenced: true }),
      })),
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
