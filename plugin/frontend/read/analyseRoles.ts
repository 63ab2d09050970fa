/** Hands a project to the core: desugars its modules, and describes the declarations that the analysis starts from. */
import { ts, type ClassDeclaration, type MethodDeclaration, type Type, Node } from "ts-morph";
import type { Omitted } from "../../../decorators/schema.ts";
import { analyse, analyseComponents } from "../../core/analyse.ts";
import type {
  Analysed,
  AnalysedKey,
  AnalysedRole,
  Declarations,
  HandlerDeclaration,
  HandlerEdit,
  Identities,
  Loading,
  Precision,
  Recording,
  RoleDeclaration,
  StageDeclaration,
  Coverage,
} from "../../core/declarations.ts";
import type { HandlerBody, Region } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { desugarProgram } from "../desugar/desugarProgram.ts";
import type { CachedReadings } from "../incremental/cachedReadings.ts";
import type { RoleContext } from "../incremental/cachedRoles.ts";
import type { OpenProject } from "../project/project.ts";
import { describeCuts } from "../regions/cuts/describeCuts.ts";
import { bodyOf, describeRegions, flatRegion } from "../regions/describeRegions.ts";
import type { RegionContext } from "../regions/observations.ts";
import { targetTypes } from "../syntax/riven/rivenTypes.ts";
import { declaredName } from "../syntax/declarationOf.ts";
import { memberType } from "../types/ownClasses.ts";
import { parameterNames } from "../types/parameterNames.ts";
import { analysedRoles, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf, startOfFile } from "../syntax/source/spanOf.ts";
import { admittedBy } from "../types/admittedBy.ts";
import { named } from "../types/describeType.ts";
import { handleOf } from "../types/handleOf.ts";
import { classifyResult, holdsCode } from "../types/typeKinds.ts";
import { describePayload } from "../types/payloadType.ts";
import { describeKeyInput } from "./keyInput.ts";
import { comparesData } from "./comparesData.ts";
import { durableObjects } from "./durableObjects.ts";
import { findForeignFields } from "./foreignState.ts";
import { emitterSubclassOf, hasEvents } from "./readEvents.ts";
import { isPartitionedService, requestedChange } from "./requestedChange.ts";
import { listedClasses } from "./listedClasses.ts";
import { entryClasses, isolatedFields } from "./readIsolated.ts";
import { durableFields, fieldDeclarations, timerNames } from "./readFields.ts";
import type { HandlerMethod } from "./readHandlers.ts";
import { analysedMethods, stageComponents, stageMethods, type StageComponent } from "./readStages.ts";
import { variantsOf } from "../types/unions.ts";
import { readTopLevel, type UsedConstant } from "./readTopLevel.ts";
import { hasUncheckedResult } from "../types/uncheckedResult.ts";
import { classesOf, errorClassesOf } from "./classesOf.ts";
import { readSignatures } from "./signatures.ts";

/** A class to analyse. */
export interface Subject {
  readonly name: string;
  readonly node: ClassDeclaration;
  readonly methods: readonly HandlerMethod[];
  /** Set for a generated component: the fields that count as state even if the class does not write them. */
  readonly state?: readonly string[];
  /**
   * The names of the variants to analyse. Other methods stay whole. @defaultValue those of every handler that switches
   */
  readonly variants?: readonly string[];
  /** @defaultValue precise */
  readonly precision?: Precision;
  /** For a generated component, the arguments that its role's analysis has assumed to be omitted. */
  readonly omitted?: Omitted | undefined;
  /** For a generated component, its role's `takesHandles`. The analysis decides it for a partitioned service. */
  readonly takesHandles?: true | "if needed" | undefined;
  /** See `Role.emits`. */
  readonly emits?: boolean | undefined;
  /** The fields whose entries are isolated. @defaultValue none */
  readonly isolated?: readonly string[] | undefined;
  /** @defaultValue none */
  readonly stageComponents?: readonly StageComponent[];
  /** The fields, and the statements of constructors, that count as absent. @defaultValue none */
  readonly absent?: readonly ts.Node[];
}

export interface ProjectAnalysis extends Coverage {
  readonly hasSummaries: boolean;
  role(node: ClassDeclaration): AnalysedRole | undefined;
  /** Lists the variants for which a handler was specialised, or else the handler itself. */
  specialised(
    owner: ClassDeclaration,
    method: MethodDeclaration,
  ): readonly Pick<HandlerDeclaration, "name" | "variant">[];
  /** Finds one of the author's classes that is not a role. */
  classNamed(name: string): ClassDeclaration | undefined;
  /** @param further The constants that another analysis of the same program has found. */
  constants(compared: readonly Span[], further?: readonly UsedConstant[]): readonly UsedConstant[];
  /** Tests whether the application can influence a constant, through its data or the environment. */
  dependsOnApplication(constant: UsedConstant): boolean;
  /** Lists the code that has created the constants of which the application can get hold. */
  exportedConstants(): readonly Span[];
  readonly loading: Loading;
  /** The plan has functions, which run with the modules, or a handler has variants, among which the plan selects. */
  readonly dependsOnPlan: boolean;
  identitiesOf(node: ts.Node): Identities | undefined;
  /** Returns a place where a function changes a module variable or a static field, or an object in it. */
  modifiedAt(declaration: ts.VariableDeclaration | ts.PropertyDeclaration): Span | undefined;
  /** Completes the result for a method, or for the timer that starts at a span, with its regions. */
  body(owner: ClassDeclaration, method: MethodDeclaration | Span, result: Analysed): Omit<HandlerBody, "members">;
  /** Analyses a function that the plan gives as the routing key of one handler, or of all. */
  key(node: ts.ArrowFunction | ts.FunctionExpression, handler?: string): AnalysedKey;
}

const analyses = new WeakMap<OpenProject, ProjectAnalysis>();

export interface ProjectOptions extends Pick<AnalysisOptions, "beforeHandler"> {
  /** @defaultValue automatic */
  readonly precision?: Precision;
}

/**
 * Analyses the internal roles of a project. The result is cached until a caller asks for a precise result in place
 * of a summary.
 */
export function analyseProject(
  open: OpenProject,
  { precision = "automatic", beforeHandler }: ProjectOptions = {},
): ProjectAnalysis {
  const known = analyses.get(open);
  const isTooCoarse = precision === "precise" && known?.hasSummaries === true;
  if (known !== undefined && !isTooCoarse) return known;
  const servers = analysedRoles(open).filter(({ external }) => !external);
  const isRewritten = (role: DecoratedClass): boolean => ["stages", "rewrite"].includes(requestedChange(open, role));
  // The proofs of a rewritten role may use what any other role sends, or does to the modules.
  const needsEffects = precision !== "automatic" || servers.some(isRewritten);
  const precisionOf = (role: (typeof servers)[number]): Precision => {
    // The types alone make the role opaque, which an order book of 2,000 lines would wait a minute for.
    if (isRewritten(role)) return findForeignFields(open, role).length > 0 ? "optional" : precision;
    // Only the analysis can tell whether durable objects must be frozen.
    if (durableObjects(open, role.node).length > 0) return precision;
    const allowsOnlyFront = servers.length === 1 && findForeignFields(open, role).length > 0;
    if (needsEffects && !allowsOnlyFront) return precision;
    return comparesData(open, role) ? precision : "optional";
  };
  const subjects = servers.map((declaration): Subject => ({
    ...declaration,
    methods: analysedMethods(open, declaration),
    stageComponents: stageComponents(open, declaration),
    isolated: isolatedFields(open, declaration),
    precision: precisionOf(declaration),
    emits: hasEvents(open, declaration),
    ...(isPartitionedService(open, declaration) && { takesHandles: "if needed" }),
  }));
  const analysis = analyseClasses(open, subjects, { cache: open.cache, beforeHandler });
  analyses.set(open, precision === "precise" ? { ...analysis, hasSummaries: false } : analysis);
  return analysis;
}

/**
 * Carries an analysis over to an edited project, if a fix or the optimizer has changed nothing but the options in the
 * plan. This is only for trying that plan: an arbitrary edit could add a statement that changes the modules.
 */
export function reuseAnalysis(original: OpenProject, edited: OpenProject): void {
  const known = analyses.get(original);
  if (known === undefined || known.dependsOnPlan || hasFunctions(edited.plan)) return;
  if (boundariesIn(original) !== boundariesIn(edited)) return;
  if (edited.sources.every(({ compilerNode }, i) => compilerNode === original.sources[i]?.compilerNode))
    analyses.set(edited, known);
}

/** Describes the options of a plan on which the analysis depends. */
function boundariesIn(open: OpenProject): string {
  const namesIn = ({ name, methods }: StageComponent): readonly string[] => [
    name,
    ...methods.map(({ method }) => method.getName()),
  ];
  return JSON.stringify(
    analysedRoles(open).map((role) => [isolatedFields(open, role), stageComponents(open, role).map(namesIn)]),
  );
}

function hasFunctions(plan: OpenProject["plan"]): boolean {
  return plan?.getDescendants().some(({ compilerNode }) => ts.isFunctionLike(compilerNode)) === true;
}

interface AnalysisOptions {
  readonly cache?: CachedReadings | undefined;
  readonly beforeHandler?: RoleDeclaration["beforeHandler"];
  /** The subjects are the generated components of roles that have been analysed. @defaultValue false */
  readonly areComponents?: boolean;
}

/** Analyses classes in the program of a project, whether or not they are roles. */
export function analyseClasses(
  open: OpenProject,
  subjects: readonly Subject[],
  { cache, beforeHandler, areComponents = false }: AnalysisOptions = {},
): ProjectAnalysis {
  const { root, program, checker } = open;
  const files = [
    ...subjects.map(({ node }) => node.getSourceFile()),
    ...open.sources,
    ...(open.plan === undefined ? [] : [open.plan]),
  ];
  const desugared = desugarProgram(
    program,
    [...new Set(files.map((file) => file.compilerNode))],
    root,
    subjects.map(({ node }) => node.compilerNode),
    subjects.flatMap(({ node, emits }) => (emits === true ? (emitterSubclassOf(node)?.compilerNode ?? []) : [])),
    subjects.flatMap(({ absent = [] }) => absent),
  );
  const own = classesOf(open);
  const signatures = readSignatures(open);
  const { describe, definitions, ports } = signatures;
  const roles = analysedRoles(open);
  const externals = new Set(roles.filter(({ external }) => external).map(({ name }) => name));
  const sole = roles.length === externals.size + 1 ? roles.find(({ external }) => !external) : undefined;
  function declareHandler(owner: ClassDeclaration, { method, trigger }: HandlerMethod): HandlerDeclaration {
    const name = method.getName();
    const hasPayload = trigger.kind === "message" || trigger.kind === "stage";
    const parameters = hasPayload ? parameterNames(owner, name) : undefined;
    const from = trigger.kind === "message" && parameters === undefined ? method.getParameters()[1] : undefined;
    const senders = from === undefined ? [] : rolesOf(from.getType());
    const payload = hasPayload ? describePayload(owner, name, checker, describe) : undefined;
    const input = trigger.kind === "after" ? trigger.timer : payload;
    const open = senders.length === 0 || !senders.every((sender) => externals.has(sender));
    const server = senders.length === 0 && trigger.kind !== "stage" ? sole : undefined;
    return {
      name,
      span: spanOf(method.getNameNode(), root),
      input,
      ...(parameters && { parameters }),
      senders,
      open,
      // A forward is no member of the role.
      ...(server && memberType(server.node.compilerNode, name, checker) && { onlyServer: server.name }),
      ...("replies" in trigger && { replies: true }),
    };
  }

  let hasVariants = false;

  function withVariants(whole: HandlerDeclaration, only: Subject["variants"]): readonly HandlerDeclaration[] {
    const found =
      typeof whole.input === "object" && whole.parameters === undefined
        ? variantsOf(whole.name, whole.input, definitions())
        : [];
    const variants = found
      .filter(({ name }) => only?.includes(name) ?? true)
      .map((variant) => ({ ...whole, ...variant }));
    if (variants.length === 0) return [whole];
    if (only !== undefined) return variants;
    hasVariants = true;
    // A statement that several variants run can be sliced only from the whole handler.
    const isPlanned = (prefix: string): boolean => planned.some((text) => text.startsWith(prefix));
    if (isPlanned(`${whole.name}:`)) return [{ ...whole, variants }];
    return [isPlanned(`${whole.name}->`) ? whole : { ...whole, variants, moved: planned }];
  }

  function declareRole(subject: Subject): RoleDeclaration {
    const {
      name,
      node,
      methods,
      state,
      variants,
      precision = "precise",
      omitted,
      takesHandles,
      isolated = [],
      absent = [],
    } = subject;
    const componentOf = (method: MethodDeclaration): string | undefined =>
      subject.stageComponents?.find((moved) => moved.methods.some((own) => own.method === method))?.name;
    const stages = stageMethods(node).map((method): readonly [string, StageDeclaration] => [
      method.getName(),
      {
        role: name,
        span: spanOf(method, root),
        parameters: parameterNames(node, method.getName()) ?? [],
        input: describePayload(node, method.getName(), checker, describe) ?? { kind: "unknown" },
        component: componentOf(method),
      },
    ]);
    const instance = checker.getTypeAtLocation(node.compilerNode);
    const [signature] = checker.getTypeOfSymbol(instance.symbol).getConstructSignatures();
    // The runtime validates the arguments against one signature, which says nothing about the other overloads.
    const isOverload = signature?.declaration !== undefined && bodyOf(signature.declaration) === undefined;
    const parameters = (isOverload ? [] : (signature?.parameters ?? [])).flatMap((symbol) => {
      const declaration = symbol.valueDeclaration;
      return declaration !== undefined && ts.isParameter(declaration) ? [{ symbol, declaration }] : [];
    });
    const durable = durableFields(node);
    const listed = parameters.filter(({ declaration }) => declaration.dotDotDotToken === undefined);
    const classes = isolated
      .flatMap((field) => memberType(node.compilerNode, field, checker) ?? [])
      .flatMap((type) => entryClasses(type, checker))
      .filter((declaration) => !declaration.getSourceFile().isDeclarationFile)
      .map((declaration) => desugared.classSlot(declaration));
    return {
      name,
      precision,
      omitted,
      ...(isolated.length > 0 && { isolated: { fields: isolated, classes } }),
      slot: desugared.classSlot(node.compilerNode),
      span: spanOf(node.getNameNode() ?? node, root),
      parameters: listed.map(({ symbol, declaration }) => {
        const type = checker.getTypeOfSymbol(symbol);
        const handle = takesHandles && handleOf(type, checker);
        return {
          ...named(symbol.name, describe(type), checker.isOptionalParameter(declaration)),
          ...(handle && { handle }),
        };
      }),
      ...(takesHandles === true && { takesHandles }),
      ...(state && { state, runs: variants ?? [] }),
      hasRest: isOverload || listed.length < parameters.length,
      fields: fieldDeclarations(node)
        .filter((field) => !absent.includes(field.compilerNode))
        .map((field) => {
          const type = memberType(node.compilerNode, field.getName(), checker);
          return {
            name: field.getName(),
            schema: () => (type === undefined ? { kind: "opaque", type: "unknown" } : describe(type)),
            timers: () => timerNames(field),
            isData: () => type !== undefined && !holdsCode(checker, type, true),
            isDurable: durable.has(field.getName()),
            classes: listedClasses(field, checker),
          };
        }),
      ...(stages.length > 0 && { stages: new Map(stages) }),
      handlers: methods.flatMap((method) => {
        const component = componentOf(method.method);
        return withVariants(
          { ...declareHandler(node, method), ...(component !== undefined && { component }) },
          variants,
        );
      }),
    };
  }

  const topLevel = readTopLevel(
    open,
    desugared,
    [...roles, ...subjects].map(({ node }) => node),
  );
  const plan = open.plan && { file: relativePath(root, open.plan.getFilePath()), text: open.plan.getFullText() };
  const planned = (open.plan?.getDescendants() ?? []).flatMap(({ compilerNode: node }) =>
    ts.isStringLiteralLike(node) ? node.text.replace(/\s/g, "") : [],
  );
  const contextOf = ({ node, precision = "precise" }: Subject): RoleContext => ({
    node: node.compilerNode,
    checker,
    precision,
    root,
    plan,
  });
  const recordings = new Map<Subject, { readonly method: string; readonly recording: Recording }>();
  const editOf = (subject: Subject): HandlerEdit | undefined => {
    const edited = cache?.editOf(contextOf(subject));
    const name = subject.methods.find(({ method }) => method.compilerNode === edited?.method)?.method.getName();
    if (edited === undefined || name === undefined) return undefined;
    return {
      name,
      isEdited: ({ span }) => desugared.nodeOf(span) === edited.method,
      earlier: edited.earlier,
      keep: (recording) => recordings.set(subject, { method: name, recording }),
    };
  };
  const declared = subjects.map((subject) => {
    const cached = cache?.role(contextOf(subject));
    const known = subject.precision === "precise" && cached?.role.isSummary === true ? undefined : cached;
    return { ...declareRole(subject), beforeHandler, ...(known ? { known } : { edit: editOf(subject) }) };
  });
  const declarations: Declarations = {
    roles: declared,
    errors: errorClassesOf(open),
    ...signatures,
    hasMember: (role, member) => {
      // In generated code, the name may also be that of a component.
      if (!areComponents && ports.get(role)?.methods.has(member) === false) return false;
      const owner = roles.find(({ name }) => name === role)?.node.compilerNode;
      return owner === undefined || memberType(owner, member, checker) !== undefined;
    },
    classNamed: (name) => {
      const node = own.get(name);
      return node && desugared.classSlot(node);
    },
    topLevel,
    declaredResult: (expression) => {
      const node = desugared.nodeOf(expression);
      return node === undefined ? "object" : classifyResult(checker, node);
    },
    trustedResult: (call) => {
      const signature = signatureAt(call);
      return signature === undefined ? { kind: "unknown" } : describe(signature.getReturnType());
    },
    hasUncheckedResult: (call) => {
      const node = desugared.nodeOf(call);
      const [wrapped] = node !== undefined && ts.isCallExpression(node) ? node.arguments : [];
      return wrapped !== undefined && hasUncheckedResult(wrapped, checker);
    },
    trustedParameter: (call, position) => {
      const declared = signatureAt(call)?.getTypeParameterAtPosition(position);
      return declared === undefined ? [] : admittedBy(declared, checker, describe);
    },
  };
  const analysis = (areComponents ? analyseComponents : analyse)(desugared, declarations, startOfFile(""));

  function signatureAt(expression: Span): ts.Signature | undefined {
    const node = desugared.nodeOf(expression);
    return node && checker.getTypeAtLocation(node).getCallSignatures()[0];
  }

  // An analysis that `reuseAnalysis` has carried over meets other wrappers of the same syntax trees.
  const indexOf = (owner: ClassDeclaration): number =>
    subjects.findIndex(({ node }) => node.compilerNode === owner.compilerNode);

  const body: ProjectAnalysis["body"] = (owner, entry, { trace, ...rest }: Analysed & { readonly root?: Region }) => {
    // A cached handler has its regions instead of a trace.
    if (rest.root !== undefined) return { ...rest, root: rest.root };
    const isSummary = analysis.roles[indexOf(owner)]?.isSummary === true;
    const payload = "compilerNode" in entry ? payloadParameter(owner, entry) : undefined;
    const context = { ...desugared, checker, owner: owner.compilerNode, root, payload };
    return { ...rest, root: rootRegion(entry, { ...rest, trace }, isSummary, context) };
  };

  const specialised: ProjectAnalysis["specialised"] = (owner, method) => {
    const [i, name] = [indexOf(owner), method.getName()];
    const variants = declared[i]?.handlers.find((handler) => handler.name === name)?.variants;
    return variants === undefined || analysis.roles[i]?.handlers.has(name) === true ? [{ name }] : variants;
  };

  const results = subjects.map((subject, i) => {
    const [role, alone] = [analysis.roles[i], analysis.alone?.[i]];
    if (cache === undefined || role === undefined || alone === undefined) return role;
    const entries = [
      ...subject.methods.flatMap(({ method }) =>
        specialised(subject.node, method).map(({ name }) => ({ name, entry: method })),
      ),
      ...role.timers.map(({ name, span }) => ({ name, entry: span })),
    ];
    const handlers = entries.flatMap(({ name, entry }) => {
      const result = role.handlers.get(name);
      return result ? [[name, { ...body(subject.node, entry, result), trace: undefined }] as const] : [];
    });
    const complete = { ...role, handlers: new Map(handlers) };
    cache.keepRole(contextOf(subject), { role: complete, alone });
    const recorded = recordings.get(subject);
    if (recorded !== undefined) {
      const others = handlers.filter(([name]) => name !== recorded.method && !name.startsWith(`${recorded.method}:`));
      cache.keepRecording(contextOf(subject), { ...recorded, others: new Map(others) });
    }
    return complete;
  });
  return {
    hasSummaries: analysis.roles.some(({ isSummary }) => isSummary),
    role: (node) => results[indexOf(node)],
    specialised,
    classNamed: (name) => {
      const file = own.get(name)?.getSourceFile();
      return file && open.fileAt(file.fileName)?.getClass(name);
    },
    droppedCallbacks: analysis.droppedCallbacks,
    printedFunctions: analysis.printedFunctions,
    unanalysedCalls: analysis.unanalysedCalls,
    executed: analysis.executed,
    constants: (compared, further = []) => topLevel.locate([...analysis.constants, ...further], compared),
    dependsOnApplication: ({ slot }) => analysis.dependsOnApplication(slot),
    exportedConstants: () => analysis.exportedConstants(),
    loading: analysis.loading,
    dependsOnPlan: hasFunctions(open.plan) || hasVariants,
    identitiesOf: (node) =>
      analysis.roles[subjects.findIndex((subject) => subject.node.compilerNode === node)]?.identities,
    modifiedAt: ({ name, parent }) => {
      if (ts.isClassDeclaration(parent)) return analysis.modifiedAt(desugared.classSlot(parent), name.getText());
      const symbol = checker.getSymbolAtLocation(name);
      return symbol && analysis.modifiedAt(desugared.slotOf(symbol));
    },
    body,
    key: (node, handler) => {
      const [message] = node.parameters;
      const handlers = declared.flatMap((role) => role.handlers);
      const input =
        message && describeKeyInput(checker.getTypeAtLocation(message), handler, handlers, checker, signatures);
      return analysis.key(desugared.expression(node), { input, senders: [], open: false });
    },
  };
}

/** Lists the roles in `Ref<A | B>`. */
export function rolesOf(type: Type): readonly string[] {
  return targetTypes(type)
    .flatMap((target) => target.getSymbol()?.compilerSymbol ?? [])
    .map(declaredName);
}

/** Returns the parameter that receives the whole payload, unless it is a pattern. */
function payloadParameter(owner: ClassDeclaration, method: MethodDeclaration): ts.Symbol | undefined {
  const name = method.getParameters()[0]?.getNameNode();
  const isWhole = Node.isIdentifier(name) && parameterNames(owner, method.getName()) === undefined;
  return isWhole ? name.getSymbol()?.compilerSymbol : undefined;
}

/** Describes the body of a method, or the timer that starts at a span. */
function rootRegion(
  entry: MethodDeclaration | Span,
  result: Analysed,
  isSummary: boolean,
  context: RegionContext,
): Region {
  const { trace, reads, effects, throws, inexact, sequence } = result;
  const isMethod = "compilerNode" in entry;
  const span = isMethod ? spanOf(entry.getBody() ?? entry, context.root) : entry;
  if (trace !== undefined && isSummary) return flatRegion(span, trace.events);
  if (!isMethod) {
    if (trace !== undefined && (sequence ?? result).inexact.length === 0) return describeRegions(trace, context);
    return { ...flatRegion(span), reads, throws, effects: effects.map(({ id }) => id) };
  }
  // The trace of a wrapped handler begins in the wrapper.
  const isOwn = trace !== undefined && (context.nodeOf(trace.span) === entry.compilerNode || inexact.length > 0);
  if (!isOwn) return flatRegion(span);
  const cuts = result.continues === undefined || result.opaque.length > 0 ? [] : describeCuts(trace, effects, context);
  return { ...describeRegions(trace, context, sequence?.reply !== undefined), ...(cuts.length > 0 && { cuts }) };
}
