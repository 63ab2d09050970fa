/** Proves that a service can run as written, with one instance for each thread; see docs/internals/plain-services.md. */
import { ts } from "ts-morph";
import type { PlainMethod, PlainService } from "../../../decorators/plainService.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ModuleExport, ProofOutcome } from "../../model/plainVerdict.ts";
import { isSameSpan } from "../../model/span.ts";
import type { OpenProject } from "../project/project.ts";
import { isolatedFields } from "../read/readIsolated.ts";
import { portName } from "../read/readPorts.ts";
import { isNodeEmitter } from "../syntax/emitters.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { memberType } from "../types/ownClasses.ts";
import { findApplicationWrites, listSearched } from "./applicationWrites.ts";
import { listUnkeyedMemos } from "./caches/caches.ts";
import { describeConstructor, findChangedSettings } from "./constructorInputs.ts";
import { findCopiedState } from "./copiedState.ts";
import { reportEntity } from "./entity.ts";
import { errorClassesOf } from "./errorClasses.ts";
import { checkEvents } from "./events.ts";
import { ServiceFacts, type ServiceParameters } from "./facts.ts";
import { checkHandleCalls } from "./handleCalls.ts";
import { describeHiddenWrite } from "./hiddenState.ts";
import { MethodRoutes } from "./keys/routes.ts";
import { checkEffects, checkPromise, findContextUses, foreignUses, readsReceivedClass } from "./outsideWorld.ts";
import { findImpureCalls } from "./pureCalls.ts";
import { findReceivedWrites } from "./receivedWrites.ts";
import { Refusals } from "./refusals.ts";
import { findSentExports } from "./sentExports.ts";
import {
  readServiceClass,
  resultTypeOf,
  type FunctionCode,
  type HostedFeature,
  type ServiceClass,
} from "./serviceClass.ts";
import {
  changedFields,
  checkModules,
  checkPackageDefaults,
  checkWeakTables,
  reportChangedFields,
} from "./sharedState.ts";
import { ServiceSignatures } from "./signatures.ts";
import { exportOf, TopLevels } from "./topLevel.ts";

export type PlainVerdict = ProofOutcome<Diagnostic>;

export function provePlain(open: OpenProject, role: DecoratedClass): PlainVerdict {
  const service = readServiceClass(open, role);
  if (typeof service === "string") return { kind: "hosted", reason: service, errors: [] };
  const refusals = new Refusals(open.root);
  const signatures = new ServiceSignatures(service, refusals);
  const parameters = readParameters(service, signatures);
  const { hostedBecause } = service;
  if (hostedBecause === undefined && service.needsHost.length > 0) return refuseUnhosted(service, service.needsHost);
  const ofProject = new ServiceFacts(service, parameters);
  // The other modules of too large a project count as packages, which only `isolated` allows.
  const facts = ofProject.isComplete
    ? ofProject
    : new ServiceFacts(service, parameters, (file) => service.classes.some((owner) => owner.getSourceFile() === file));
  const subject = { facts, parameters, signatures, refusals };
  if (!facts.isComplete) {
    refusals.report(
      service,
      "RVN315",
      `the module of \`${role.name}\` is too large to check`,
      service.node.name ?? service.node,
      {
        label: "Riven cannot tell what its calls change",
        help: "move the code that the methods call into other modules, and declare `isolated`.",
      },
    );
    return { kind: "refused", diagnostics: [], errors: refusals.diagnostics };
  }
  if (facts !== ofProject && !service.options.has("isolated")) {
    checkPromise(facts, foreignUses(facts, new TopLevels(facts, signatures, refusals)), refusals);
    if (refusals.diagnostics.length > 0) return { kind: "refused", diagnostics: refusals.diagnostics, errors: [] };
  }
  return hostedBecause === undefined ? prove(subject) : checkHosted(subject, hostedBecause);
}

interface ProofSubject {
  readonly facts: ServiceFacts;
  readonly parameters: ServiceParameters;
  readonly signatures: ServiceSignatures;
  readonly refusals: Refusals;
}

/** The abstract interpreter checks the keys of a hosted service, and knows nothing of its threads. */
function checkHosted({ facts, parameters, signatures }: ProofSubject, reason: string): PlainVerdict {
  const state = findCopiedState(facts, parameters);
  const errors = findErrors(facts, parameters);
  const sent = findSentExports(facts, signatures);
  return { kind: "hosted", reason, state, sent: sent.listed, errors: [...errors, ...sent.errors] };
}

function prove({ facts, parameters, signatures, refusals }: ProofSubject): PlainVerdict {
  const { service } = facts;
  const { open, role } = service;
  const state = findCopiedState(facts, parameters);
  const atBoundary = findErrors(facts, parameters);
  const sent = findSentExports(facts, signatures);
  facts.leaveUnkeyed(listUnkeyedMemos(facts));
  const topLevels = new TopLevels(facts, signatures, refusals);
  const inModules = checkModules(facts, topLevels, refusals);
  // An application that also uses the plain class would repeat the writes of its methods.
  const writes = findApplicationWrites(facts, topLevels).filter(
    (write) => !refusals.diagnostics.some(({ span }) => isSameSpan(span, write.span)),
  );
  const errors = [...atBoundary, ...writes];
  const refuse = (diagnostics: readonly Diagnostic[]): PlainVerdict => ({ kind: "refused", diagnostics, errors });
  const foreign = foreignUses(facts, topLevels);
  const ports = portsOf(facts);
  const ofRoles = [
    ...foreign.flatMap(({ node, what }) => (what === "`riven`" ? { node, what: "a feature of roles" } : [])),
    ...ports.flatMap(({ node, name }) => (name === undefined ? { node, what: "a port like this" } : [])),
  ];
  if (ofRoles.length > 0) return refuseUnhosted(service, ofRoles);

  // The state in a refused parameter only seems to lack a key.
  const ofParameters = refusals.diagnostics.filter(({ code }) => code === "RVN121");
  const { isWhole } = service;
  const changed = isWhole ? new Map<string, ts.Node>() : changedFields(facts);
  const unread = [...foreign, ...inModules];
  const base =
    service.foreignBase !== undefined && !isEmitter(service.foreignBase, open.checker)
      ? service.foreignBase
      : undefined;
  const cause = base ?? [...changed.values()].find((node) => describeHiddenWrite(facts, node) === undefined);
  if (cause !== undefined && (base === undefined ? changed.size > 2 * facts.keyed.size : facts.keyed.size === 0))
    return refuse(
      ofParameters.length > 0
        ? ofParameters
        : [reportEntity(service, parameters, cause, unread.length > 0 || base !== undefined)],
    );
  if (base !== undefined)
    refusals.report(base, "RVN315", `\`${role.name}\` extends a class that Riven does not read`, base, {
      label: "all keys share the state of this class",
      help: "extend only `EventEmitter`, or a class of the project.",
    });
  reportChangedFields(facts, changed, refusals);
  const routes = isWhole ? undefined : new MethodRoutes(facts, parameters, signatures, refusals);
  if (isWhole) checkPredictors(facts, refusals);
  const methods = describeMethods(facts, parameters, routes, signatures);
  if (!isWhole) checkPackageDefaults(facts, refusals);
  checkWeakTables(facts, methods, refusals);
  const ofConstructor = describeConstructor(facts, parameters, refusals);
  checkEffects(facts, signatures, refusals);
  const promised = checkPromise(facts, unread, refusals);
  for (const name of isolatedFields(open, role).filter((field) => !service.members.has(field)))
    refusals.report(
      name,
      "RVN371",
      `\`isolated\` names \`${name}\`, which is no field`,
      service.options.get("isolated") ?? service.node,
      {
        help: "name a Map, a Set or a record of the class.",
      },
    );
  const diagnostics = [...refusals.diagnostics, ...sent.errors];
  if (diagnostics.length > 0) return refuse(diagnostics);

  const readsClasses = readsReceivedClass(facts);
  const kept = new Set([...signatures.classes, ...(readsClasses ? signatures.dataClasses : [])]);
  const proved: PlainService<ModuleExport> = {
    role: { name: service.exportedAs, path: service.node.getSourceFile().fileName },
    ...(isWhole && { isWhole }),
    ...(facts.effects("clock", "call").length > 0 && { readsClock: true }),
    ...(facts.effects("draw", "construct", "call").some(({ name }) => name === "Math.random") && { readsRandom: true }),
    keyed: isWhole ? [] : [...facts.keyed.keys()],
    ...routes?.describeKeys(),
    parameters: parameters.ofConstructor.map(({ described }) => described),
    ...ofConstructor,
    methods,
    ...(state && { state }),
    definitions: signatures.describer.definitions(),
    ports: [...new Set(ports.flatMap(({ name }) => name ?? []))],
    constants: topLevels.constants,
    sinks: topLevels.sinks,
    classes: [
      ...[...kept].flatMap((node) => exportOf(node, open.checker) ?? []),
      ...sent.listed,
      ...errorClassesOf(service),
    ],
    ...(signatures.namesArrays && { namesArrays: true }),
    ...(readsClasses && { readsClasses }),
  };
  return {
    kind: "proved",
    service: proved,
    inputs: service.imported.map(({ fileName }) => fileName).sort(),
    searched: listSearched(facts, topLevels),
    promised,
    errors,
  };
}

function refuseUnhosted({ open, role }: ServiceClass, features: readonly HostedFeature[]): PlainVerdict {
  const refusals = new Refusals(open.root);
  for (const { node, what } of features)
    refusals.report(what, "RVN154", `\`${role.name}\` must be hosted, because it has ${what}`, node, {});
  return { kind: "refused", diagnostics: refusals.diagnostics, errors: [] };
}

/** Finds the faults that a hosted service has too. */
function findErrors(facts: ServiceFacts, parameters: ServiceParameters): readonly Diagnostic[] {
  return [
    ...checkHandleCalls(facts),
    ...checkEvents(facts),
    ...findReceivedWrites(facts, parameters),
    ...findImpureCalls(facts),
    ...findContextUses(facts),
    ...findChangedSettings(facts, parameters),
  ];
}

function readParameters(
  { open: { checker }, node, methods }: ServiceClass,
  signatures: ServiceSignatures,
): ServiceParameters {
  const { symbol } = checker.getTypeAtLocation(node);
  const signatureOf = (name: string): ts.Signature | undefined =>
    memberType(node, name, checker)?.getCallSignatures()[0];
  return {
    ofConstructor: signatures.parametersOf(checker.getTypeOfSymbol(symbol).getConstructSignatures()[0]),
    ofMethods: new Map([...methods.keys()].map((name) => [name, signatures.parametersOf(signatureOf(name))])),
  };
}

function isEmitter(base: ts.Node, checker: ts.TypeChecker): boolean {
  const symbol = checker.getTypeAtLocation(base).getSymbol();
  return symbol?.name === "EventEmitter" && symbol.declarations?.some(isNodeEmitter) === true;
}

/** A port lacks a name here if that is not constant, or if a call makes the port. */
function portsOf(facts: ServiceFacts): readonly { readonly node: ts.Node; readonly name: string | undefined }[] {
  const reached = [...facts.state, ...facts.effects("send", "call").flatMap(({ objects }) => [...objects])];
  return [...new Set(reached)]
    .filter(({ kind, name }) => kind === "handle" && name === "port")
    .map(({ node, phase }) => {
      const call = facts.service.open
        .fileAt(node.getSourceFile().fileName)
        ?.getDescendantAtStartWithWidth(node.getStart(), node.getWidth());
      const isDeclared = phase !== "call" && call?.isKind(ts.SyntaxKind.CallExpression) === true;
      return { node, name: isDeclared ? portName(call) : undefined };
    });
}

/** A predictor runs before its turn, and perhaps not at all, so it must have no effect. */
function checkPredictors(facts: ServiceFacts, refusals: Refusals): void {
  const ahead = facts.service.options.get("ahead");
  for (const { kind, node, objects } of ahead ? facts.effectsOf(ahead) : []) {
    const changes =
      kind === "write" && [...objects].some((object) => facts.state.has(object) || ts.isParameter(object.node));
    if (changes || ["send", "sink", "defer", "assign"].includes(kind))
      refusals.report(ahead, "RVN260", "a predictor must change nothing", node, {
        label: "this has an effect",
        help: "only read the state, and call `pure` functions.",
      });
  }
}

function describeMethods(
  facts: ServiceFacts,
  parameters: ServiceParameters,
  routes: MethodRoutes | undefined,
  signatures: ServiceSignatures,
): PlainService["methods"] {
  const describe = ([name, code]: readonly [string, FunctionCode]): readonly [string, PlainMethod] => {
    signatures.checkCopy(
      resultTypeOf(facts.service, name),
      facts.results.get(name) ?? [],
      `the result of \`${name}\``,
      code.type ?? code.name ?? code,
    );
    return [
      name,
      {
        parameters: (parameters.ofMethods.get(name) ?? []).map(({ described }) => described),
        route: routes?.methods.get(name) ?? { kind: "any" },
      },
    ];
  };
  return Object.fromEntries([...facts.service.methods].map(describe));
}
