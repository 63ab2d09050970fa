/** Derives the one description of a protocol's types that validation, storage and generated clients share. */
import type { HandlerSchema, NamedSchema, ProtocolSchema, RoleSchema } from "../../../decorators/schema.ts";
import { ALL_INITIAL_TIMERS, isInitialTimer } from "../../../decorators/conventions.ts";
import { Node, ts } from "ts-morph";
import type { Reliance } from "../../model/component.ts";
import { type SendEffect, usesScheduler } from "../../model/effect.ts";
import { findRole, type Handler, type Protocol, type Role, sendsIn, writesTo } from "../../model/protocol.ts";
import { durableMembers, mutableDurableFields } from "../checkDurableData.ts";
import { openProject } from "../project/openProject.ts";
import type { OpenProject } from "../project/project.ts";
import { durableObjects } from "../read/durableObjects.ts";
import { injectedTimers } from "../read/injectedClasses.ts";
import { readProtocol } from "../read/readProtocol.ts";
import { readSignatures } from "../read/signatures.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { named } from "../types/describeType.ts";
import { exchangesObjects } from "../types/frozenData.ts";
import { handleOf } from "../types/handleOf.ts";
import { memberType } from "../types/ownClasses.ts";
import { describeHandle } from "../types/payloadType.ts";
import { opaqueCausesIn } from "../warnOfOpaqueRoles.ts";
import { mayHoldForeignObjects } from "./foreignObjects.ts";
import { isFollowed, payloadFacts } from "./payloadFacts.ts";
import { derivePlanRules } from "./planRules.ts";
import { permittedSenders } from "./senders.ts";
import { readsInternals, timerDeclarations } from "./timerDeclarations.ts";
import { messageOf } from "../../model/variants.ts";
import { errorClassesOf } from "../read/classesOf.ts";
import { listSendableClasses } from "../read/decoratedClasses.ts";

/** Derives the schema of the protocol in a folder without checking it; undefined when the folder cannot be opened. */
export function schemaOfFolder(folder: string): ProtocolSchema | undefined {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) return undefined;
  const { project } = opened;
  const protocol = readProtocol(project);
  // A summary may call a role opaque that the precise analysis follows.
  const isDoubtful = protocol.roles.some((role) => role.isSummary === true && !role.isSkipped && freezesData(role));
  return deriveSchema(project, isDoubtful ? readProtocol(project, { precision: "precise" }) : protocol);
}

function freezesData(role: Role): boolean {
  return durableMembers(role).length > 0 && opaqueCausesIn(role).length > 0;
}

/**
 * Describes every payload type, durable field type and constructor parameter of a protocol.
 *
 * @param reliance Absent if no role is rewritten.
 * @param isForced Freezes no data, because a refused role would not start, and the verifier could not refute it.
 */
export function deriveSchema(
  open: OpenProject,
  protocol: Protocol,
  reliance?: Reliance,
  isForced = false,
): ProtocolSchema {
  const { checker } = open;
  const { describe, definitions, payloadOf, replyOf } = readSignatures(open);
  const declarations = new Map(analysedRoles(open).map((role) => [role.name, role]));
  const senders = permittedSenders(open, protocol);

  const describeParameter = (role: Role, parameter: ts.Symbol, isRest: boolean): readonly NamedSchema[] => {
    const declaration = parameter.valueDeclaration;
    if (declaration === undefined || !ts.isParameter(declaration)) return [];
    if (isRest !== (declaration.dotDotDotToken !== undefined)) return [];
    const [type, isOptional] = [checker.getTypeOfSymbol(parameter), checker.isOptionalParameter(declaration)];
    const handle = role.takesHandles && describeHandle(parameter.name, type, isOptional, checker, describe);
    const sink =
      role.isService === true && isOnlyWrappedInSink(declaration, open) ? handleOf(type, checker) : undefined;
    return [handle ?? { ...named(parameter.name, describe(type), isOptional), ...(sink && { sink }) }];
  };

  const describeHandler = (role: Role, handler: Handler): HandlerSchema => {
    const payload = payloadOf(role.name, messageOf(handler));
    const reply = "replies" in handler.trigger && replyOf(role.name, messageOf(handler));
    const deadline = declarations.get(role.name)?.deadline;
    const permitted = senders(handler);
    const unproven = role.external ? [] : permitted.filter((sender) => maySendAnyType(protocol, sender, handler));
    const parameters = role.isService === true ? handler.payload?.parameters : undefined;
    return {
      ...(payload && { payload }),
      ...(parameters && { parameters }),
      ...(reply && { reply }),
      ...(reply && deadline !== undefined && { deadline }),
      senders: permitted,
      ...(unproven.length > 0 && { unproven }),
    };
  };

  const describeHandlers = (role: Role): RoleSchema["handlers"] => {
    const handlers = role.handlers.filter(({ trigger }) => trigger.kind === "message");
    return Object.fromEntries(handlers.map((handler) => [messageOf(handler), describeHandler(role, handler)]));
  };

  const parametersOf = (role: Role, stage: string): readonly NamedSchema[] => {
    const payload = payloadOf(role.name, stage);
    return payload?.kind === "object" ? payload.properties : [];
  };

  const listFrozen = (role: Role): readonly string[] => {
    const mutable = mutableDurableFields(open, role);
    return durableMembers(role)
      .filter((field) => !mutable.has(field))
      .map(({ name }) => name);
  };

  const describeRole = (role: Role): RoleSchema => {
    const declaration = declarations.get(role.name);
    if (declaration === undefined) {
      const kind = role.isImplicit === true ? ({ isImplicit: true } as const) : ({ isPort: true } as const);
      return { external: true, ...kind, parameters: [], durable: {}, handlers: describeHandlers(role) };
    }
    const { node } = declaration;
    const instance = checker.getTypeAtLocation(node.compilerNode);
    const typeOf = (name: string): ts.Type => memberType(node.compilerNode, name, checker) ?? checker.getUnknownType();
    const [constructor] = checker.getTypeOfSymbol(instance.symbol).getConstructSignatures();
    const [rest] = constructor?.parameters.flatMap((parameter) => describeParameter(role, parameter, true)) ?? [];
    const durable = durableMembers(role);
    const withObjects = durableObjects(open, node);
    const durablePrimitives = durable.map(({ name }) => name).filter((name) => !withObjects.includes(name));
    const omitsCode = role.omitted === "code" || role.omitted === "instances";
    const mayKeepObjects = (parameter: ts.Symbol): boolean =>
      exchangesObjects(checker.getTypeOfSymbol(parameter), checker);
    const holdsObjects = durablePrimitives.length < durable.length;
    const mayLeakObjects = omitsCode && holdsObjects && !freezesData(role);
    const needsDefaults = mayLeakObjects && constructor?.parameters.some(mayKeepObjects);
    const intervals = role.handlers.filter(({ name }) => isInitialTimer(name) && name !== ALL_INITIAL_TIMERS).length;
    const observesAliases = role.observesRestart !== undefined && role.observesRestart.isSuspected !== true;
    const listened = listenedFields(role);
    const schedules = role.handlers.some(({ name, body }) => isInitialTimer(name) || usesScheduler(body));
    const needsLoader = !role.external && (schedules || readsInternals(open, declaration));
    const boundDeclarations = role.external ? [] : timerDeclarations(open, declaration);
    const uncopyable = role.external ? [] : [...new Set(injectedTimers(open, node).map((timer) => timer.class))];
    return {
      external: role.external,
      ...(role.emits && { emits: true }),
      parameters: constructor?.parameters.flatMap((parameter) => describeParameter(role, parameter, false)) ?? [],
      ...(rest && { rest }),
      ...(role.omitted && { omitted: role.omitted }),
      ...(role.keyProperties && { keyProperties: role.keyProperties }),
      ...(role.isolated && { isolated: role.isolated.fields }),
      ...(listened.length > 0 && { listened }),
      ...(needsLoader && { needsLoader }),
      ...(boundDeclarations.length > 0 && { boundDeclarations }),
      ...(intervals > 0 && { intervals }),
      ...(uncopyable.length > 0 && { uncopyable }),
      durable: Object.fromEntries(durable.map(({ name }) => [name, describe(typeOf(name))])),
      ...(durablePrimitives.length > 0 && { durablePrimitives }),
      ...(freezesData(role) && !isForced && { durableFrozen: listFrozen(role) }),
      ...(observesAliases && { durableAliases: true }),
      ...(mayHoldForeignObjects(open, role, declaration) && { foreign: true }),
      ...(needsDefaults === true && { needsDefaults }),
      handlers: describeHandlers(role),
      ...(role.stages && { stages: Object.fromEntries(role.stages.map((name) => [name, parametersOf(role, name)])) }),
    };
  };

  const roles = protocol.roles.map((role) => [role.name, describeRole(role)] as const);
  const errors = errorClassesOf(open);
  const original = {
    roles: Object.fromEntries(roles),
    definitions: definitions(),
    payloads: payloadFacts(protocol, undefined),
    ...(errors.length > 0 && { errors }),
    ...listSendableClasses(open),
  };
  const plan = reliance === undefined ? {} : derivePlanRules(protocol, original, reliance);
  return Object.keys(plan).length === 0 ? original : { ...original, plan };
}

/** Lists the isolated fields that a handler uses while it registers a listener. */
function listenedFields({ isolated, handlers }: Role): readonly string[] {
  const registering = handlers.filter(({ body }) => body?.entryUses?.hasListener === true);
  return (isolated?.fields ?? []).filter((field) => registering.some((handler) => writesTo(handler, field).length > 0));
}

/** Tests whether an internal role may send a payload that does not have the type that `receiver` declares. */
function maySendAnyType(protocol: Protocol, sender: string, receiver: Handler): boolean {
  const role = findRole(protocol, sender);
  if (role === undefined || role.external) return false;
  const isUnproven = (effect: SendEffect): boolean => {
    const reachesReceiver = effect.message === messageOf(receiver) && effect.roles.includes(receiver.role);
    return reachesReceiver && (effect.unproven === true || receiver.isPayloadListed === true);
  };
  return !isFollowed(role) || role.handlers.flatMap(sendsIn).some(isUnproven);
}

/** Tests for `constructor(log: Log) { this.log = sink(log); }`. */
function isOnlyWrappedInSink(parameter: ts.ParameterDeclaration, open: OpenProject): boolean {
  const { parent: code, name } = parameter;
  if (!ts.isIdentifier(name) || ts.isParameterPropertyDeclaration(parameter, code)) return false;
  const wrapped = open
    .fileAt(code.getSourceFile().fileName)
    ?.getDescendantAtStartWithWidth(name.getStart(), name.getWidth());
  const uses = Node.isIdentifier(wrapped)
    ? wrapped.getParent().getParent()?.getDescendantsOfKind(ts.SyntaxKind.Identifier)
    : [];
  const own =
    uses?.filter((use) => use !== wrapped && use.getSymbol()?.compilerSymbol.valueDeclaration === parameter) ?? [];
  return own.length > 0 && own.every((use) => rivenCall(use.getParent()) === "sink");
}
