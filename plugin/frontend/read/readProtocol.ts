/** Builds the model from the sources: roles, their state, and their analysed handlers. */
import {
  memberOfField,
  type Column,
  type Copying,
  type Field,
  type Handler,
  type Protocol,
  type Role,
} from "../../model/protocol.ts";
import type { MethodDeclaration, Node } from "ts-morph";
import type { AnalysedRole } from "../../core/declarations.ts";
import { contains, type Span } from "../../model/span.ts";
import { visible } from "../incremental/visibleFacts.ts";
import type { OpenProject } from "../project/project.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { rivenDecorators } from "../syntax/riven/decoratorOf.ts";
import { parameterNames } from "../types/parameterNames.ts";
import { analysedRoles, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanBetween, spanOf } from "../syntax/source/spanOf.ts";
import { typeText } from "../types/typeText.ts";
import { analyseProject, rolesOf, type ProjectAnalysis, type ProjectOptions } from "./analyseRoles.ts";
import { foreignDecorators } from "./foreignDecorators.ts";
import { foreignFields } from "./foreignState.ts";
import { inheritanceBlockers } from "./inheritance.ts";
import { readColumns } from "./readColumns.ts";
import { hasEvents } from "./readEvents.ts";
import { durableFields, fieldDeclarations, type FieldNode } from "./readFields.ts";
import { handlerMethods, parameter, type HandlerMethod } from "./readHandlers.ts";
import { closeOverMembers, readMembers } from "./readMembers.ts";
import { readModule } from "./readModules.ts";
import { readDependency } from "./readDependency.ts";
import { readServiceClient } from "./readServices.ts";
import { readComputedAhead } from "./readServicePredictors.ts";
import { readPorts } from "./readPorts.ts";
import { readCallGraph } from "../ahead/readCallGraph.ts";
import { suggestPredictors } from "../ahead/suggestPredictors.ts";
import { readPureInputs } from "../ahead/readPureInputs.ts";
import { analyseEncapsulated, withEncapsulated } from "./analyseEncapsulated.ts";
import { encapsulationsOf } from "./encapsulation.ts";
import { analysedMethods, stageMethods } from "./readStages.ts";

/** Reads every role of a project. `validateLanguage` reports violations of the language separately. */
export function readProtocol(open: OpenProject, options?: ProjectOptions): Protocol {
  open.cache?.look(open.program);
  const declarations = analysedRoles(open);
  const classes = declarations.flatMap(({ node }) => lineageOf(node).classes);
  const files = new Set([...declarations.map(({ node }) => node), ...classes].map((node) => node.getSourceFile()));
  const graph = readCallGraph(open);
  const roleClasses = declarations.map(({ node }) => node.compilerNode);
  const roles = declarations.map((declaration): Role => {
    const role = readEncapsulatedRole(declaration, open, analyseProject(open, options));
    if (graph === undefined || role.external) return role;
    const methods = handlerMethods(declaration, open.root)
      .filter(({ trigger }) => trigger.kind === "message")
      .map(({ method }) => method.compilerNode);
    const predictors = suggestPredictors(graph, open.root, methods);
    const pureInputs = readPureInputs(graph, open.root, declaration.node.compilerNode, roleClasses);
    return { ...role, ...(predictors.length > 0 && { predictors }), ...(pureInputs.length > 0 && { pureInputs }) };
  });
  const declaring = new Set([...files].map(({ compilerNode }) => compilerNode));
  const helpers = [...(graph?.files ?? [])].filter((file) => !declaring.has(file));
  return {
    roles: [...roles, ...readServiceClient(declarations, open.root), ...readPorts(open)],
    modules: [...files].map((file) => readModule(file, open.root)),
    ...(helpers.length > 0 && { helperTexts: helpers.map(({ text }) => text) }),
  };
}

/** Reads a role. If it is opaque, the components with stages that it encapsulates are analysed without the rest. */
function readEncapsulatedRole(declaration: DecoratedClass, open: OpenProject, analysis: ProjectAnalysis): Role {
  const role = readRole(declaration, open, analysis);
  const encapsulations = encapsulationsOf(open, declaration);
  if (encapsulations.length === 0) return role;
  const isOpaque = [role, ...role.handlers.flatMap(({ body }) => body ?? [])].some(({ opaque }) => opaque.length > 0);
  const alone = (isOpaque ? analyseEncapsulated(open, declaration) : []).map(({ encapsulation, analysis: own }) => ({
    encapsulation,
    role: readRole(declaration, open, own),
  }));
  return withEncapsulated({ ...role, encapsulations: encapsulations.map(({ encapsulation }) => encapsulation) }, alone);
}

function readRole(declaration: DecoratedClass, open: OpenProject, analysis: ProjectAnalysis): Role {
  const { root, cache } = open;
  const owner = declaration.node;
  const span = (node: Node): Span => spanOf(node, root);
  const members = readMembers(owner);
  const analysed = analysis.role(owner);
  const durable = durableFields(owner);
  const foreign = foreignDecorators(owner).map(span);
  const active = (analysed?.decorators ?? []).filter((decorator) =>
    foreign.some((own) => contains(own, decorator.span)),
  );

  /** Reads a field and, if it holds a helper object, that object's properties. */
  function readFields(field: FieldNode, name = field.getName()): readonly Field[] {
    const helper = analysis.classNamed(analysed?.helpers.get(name) ?? "");
    const parts = [...(analysed?.fields.keys() ?? [])].filter(
      (part) => part.slice(0, part.lastIndexOf(".")) === name && part.includes("."),
    );
    const declared = helper === undefined ? [] : fieldDeclarations(helper);
    return [
      readField(field, name),
      ...parts.flatMap((part) =>
        readFields(declared.find((member) => `${name}.${member.getName()}` === part) ?? field, part),
      ),
    ];
  }

  function locateClass({ name }: { readonly name: string }): Copying["classes"][number] {
    const node = analysis.classNamed(name);
    return node?.getSourceFile().getSymbol()?.getExport(name) === undefined
      ? { name }
      : { name, file: span(node).file };
  }

  function readField(field: FieldNode, name: string): Field {
    const unknown = {
      kind: "opaque",
      id: 0,
      inputs: undefined,
      why: "a field of an external role",
      span: span(field),
    } as const;
    const copying = analysed?.fields.get(name)?.copying;
    return {
      name,
      ...(analysed?.fields.get(name) ?? { is: { kind: "configuration" }, initial: unknown }),
      ...(copying && { copying: { ...copying, classes: copying.classes.map(locateClass) } }),
      durable: durable.has(memberOfField(name)),
      type: visible(cache?.typeTexts, field, () => typeText(field.getType(), field)),
      span: span(field),
      nameSpan: span(field.getNameNode()),
    };
  }

  const methods = analysedMethods(open, declaration);

  function cachedColumns(method: MethodDeclaration, variant?: Handler["variant"]): readonly Column[] {
    const read = (): readonly Column[] => readColumns(open, owner, method, variant);
    // Roles that inherit one method may give it different type arguments, so the role is part of the key.
    return visible(cache?.columns, owner, read, JSON.stringify([method.getName(), variant]));
  }

  /** Describes listed parameters like a pattern that destructures the payload. */
  function readParameters(method: MethodDeclaration, names: readonly string[]): Handler["payload"] {
    const columns = cachedColumns(method);
    const types = columns
      .filter(({ path }) => path.length === 1)
      .map(({ path, optional, type }) => `${path.join()}${optional ? "?" : ""}: ${type}`);
    return {
      name: `{ ${names.join(", ")} }`,
      type: `{ ${types.join("; ")} }`,
      span: spanBetween(
        method.getSourceFile(),
        (method.getParameters()[0] ?? method.getNameNode()).getStart(),
        (method.getParameters().at(-1) ?? method.getNameNode()).getEnd(),
        root,
      ),
      columns,
      parameters: names,
    };
  }

  function readHandler(
    { method, trigger }: HandlerMethod,
    { name, variant }: Pick<Handler, "name" | "variant">,
  ): Handler {
    const hasPayload = trigger.kind === "message" || trigger.kind === "stage";
    const names = hasPayload ? parameterNames(owner, method.getName()) : undefined;
    const [payload, from] = trigger.kind === "message" && names === undefined ? method.getParameters() : [];
    const result = analysed?.handlers.get(name);
    const used = members.filter((member) => member.name === method.getName()).flatMap(({ uses }) => uses);
    return {
      role: declaration.name,
      name,
      ...(variant && { variant }),
      trigger,
      span: span(method),
      nameSpan: span(method.getNameNode()),
      payload: names
        ? readParameters(method, names)
        : payload && { ...parameter(payload, root), columns: cachedColumns(method, variant) },
      from: from && { ...parameter(from, root), roles: rolesOf(from.getType()) },
      ...(analysed?.changedPayloads.includes(name) === true && { isPayloadChanged: true }),
      ...(analysed?.closedPayloads.includes(name) === true && { isPayloadClosed: true }),
      ...(analysed?.listedPayloads.includes(name) === true && { isPayloadListed: true }),
      ...assumptionsOf(method.getName(), methods),
      body: result && { ...analysis.body(owner, method, result), members: closeOverMembers(members, used) },
    };
  }

  function readTimer({ name, span: at, starts, milliseconds }: AnalysedRole["timers"][number]): Handler {
    const result = analysed?.handlers.get(name);
    return {
      role: declaration.name,
      name,
      trigger: { kind: "every", milliseconds },
      span: at,
      nameSpan: at,
      ...(starts && { starts }),
      payload: undefined,
      from: undefined,
      body: result && { ...analysis.body(owner, at, result), members: [] },
    };
  }

  const fields = fieldDeclarations(owner).flatMap((field) => readFields(field));
  const stages = stageMethods(owner).map((method) => method.getName());
  const inlinedStages = stageMethods(owner)
    .filter((stage) => !methods.some(({ method }) => method === stage))
    .map((stage) => ({ name: stage.getName(), nameSpan: span(stage.getNameNode()) }));
  const declared = new Set([...members, ...fields].map(({ name }) => name));
  const computedAhead = readComputedAhead(open, declaration);
  const foreignState = foreignFields(open, declaration);
  const emits = hasEvents(open, declaration);
  const undeclared = analysed?.properties.filter((name) => !declared.has(name)) ?? [];
  return {
    name: declaration.name,
    external: declaration.external,
    ...(declaration.isService && { isService: true }),
    ...(computedAhead && { computedAhead }),
    exported: owner.isExported(),
    ...exportedAs(declaration),
    file: span(owner).file,
    span: span(owner),
    nameSpan: span(owner.getNameNode() ?? owner),
    fields,
    handlers: [
      ...methods.flatMap((handler) =>
        analysis.specialised(owner, handler.method).map((variant) => readHandler(handler, variant)),
      ),
      ...(analysed?.timers.map(readTimer) ?? []),
    ],
    members,
    ...(stages.length > 0 && { stages }),
    ...(inlinedStages.length > 0 && { inlinedStages }),
    ...(undeclared.length > 0 && { undeclared }),
    decorators: rivenDecorators(owner).map(({ node }) => span(node)),
    foreignDecorators: foreign,
    ...(analysed?.isSummary && { isSummary: true }),
    ...(analysed?.isSkipped && { isSkipped: true }),
    ...(foreignState.length > 0 && { hasForeignFields: true }),
    ...(analysed?.omitted && { omitted: analysed.omitted }),
    ...(emits && { emits }),
    ...(analysed?.takesHandles && { takesHandles: true }),
    ...(analysed?.keyProperties && { keyProperties: analysed.keyProperties }),
    ...(analysed?.mayDiffer && { mayDiffer: analysed.mayDiffer }),
    ...(analysed?.observesRestart && { observesRestart: analysed.observesRestart }),
    ...(analysed?.isolated && { isolated: analysed.isolated }),
    ...(active.length > 0 && { wrappers: active.map((decorator) => decorator.span) }),
    opaque: [
      ...active.flatMap(({ why, span: at }) => (why === undefined ? [] : [{ why, span: at }])),
      ...inheritanceBlockers(owner, emits, span),
      ...foreignState,
      ...(analysed?.opaque ?? []),
    ],
  };
}

/** Lists the assumptions about a handler, which it or another handler of its class declares. */
function assumptionsOf(name: string, all: readonly HandlerMethod[]): Pick<Handler, "determines"> {
  const determines = all
    .flatMap(({ method }) =>
      rivenDecorators(method).flatMap((decorator) => readDependency(decorator, method.getName()) ?? []),
    )
    .filter(({ handlers }) => handlers.includes(name));
  return determines.length === 0 ? {} : { determines };
}

function exportedAs({ node: owner, name }: DecoratedClass): Pick<Role, "exportedAs"> {
  const names = (owner.getSourceFile().getSymbol()?.getExports() ?? [])
    .filter(
      (exported) => (exported.getAliasedSymbol() ?? exported).compilerSymbol.valueDeclaration === owner.compilerNode,
    )
    .map((exported) => exported.getName());
  return names[0] === undefined || names.includes(name) ? {} : { exportedAs: names[0] };
}
