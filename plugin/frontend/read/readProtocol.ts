/** Builds the model from the sources: roles, their state, and their lowered handlers. */
import { Node, type MethodDeclaration, type ParameterDeclaration, type Type } from "ts-morph";
import type { HandlerBody } from "../../model/effect.ts";
import type {
  Field,
  FieldRole,
  Handler,
  HandlerTrigger,
  Parameter,
  Protocol,
  Role,
  Shape,
} from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { writtenKey, type Cell } from "../../model/term.ts";
import type { FieldFacts } from "../lower/fieldFacts.ts";
import type { ForgetConditions } from "../lower/forgetting.ts";
import { withComprehensions } from "../lower/comprehensions.ts";
import { lowerHandler, lowerWrites, type HandlerSource, type HandlerWrites } from "../lower/lowerHandler.ts";
import { typeText } from "../lower/typeText.ts";
import { foreignDecorators } from "./foreignDecorators.ts";
import { inheritanceBlockers } from "./inheritance.ts";
import { sharedInitialValues } from "./initialValues.ts";
import { visible } from "../incremental/visibleFacts.ts";
import type { OpenProject } from "../project/project.ts";
import { columnsOf } from "./readColumns.ts";
import {
  everyFieldDeclaration,
  fieldDeclarations,
  readFieldFacts,
  readForgetConditions,
  type FieldDeclaration,
} from "./readFields.ts";
import { readInitialValue } from "./readInitialValue.ts";
import { closeOverMembers, readMembers } from "./readMembers.ts";
import { readModule } from "./readModules.ts";
import { askAnew, askNamesAnew, type Ask, type AskNames } from "../syntax/ask.ts";
import { decoratorOf, rivenDecorators, type RivenDecorator } from "../syntax/riven/decoratorOf.ts";
import { instanceMethods, lineageOf } from "../syntax/lineage.ts";
import { roleDeclarations, type RoleDeclaration } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

/** Reads every role of a project. `validateLanguage` reports violations of the language separately. */
export function readProtocol(open: OpenProject): Protocol {
  const program = open.project.getProgram().compilerObject;
  open.cache?.look(program);
  const declarations = roleDeclarations(open.sources);
  const classes = declarations.flatMap(({ node }) => lineageOf(node).classes);
  const files = new Set([...declarations.map(({ node }) => node), ...classes].map((node) => node.getSourceFile()));
  return {
    roles: declarations.map((declaration) => withComprehensions(readRole(declaration, open))),
    modules: [...files].map((file) => readModule(file, open.root)),
  };
}

function readRole(declaration: RoleDeclaration, open: OpenProject): Role {
  const { root } = open;
  const owner = declaration.node;
  const span = (node: Node): Span => spanOf(node, root);
  const methods = handlerMethods(declaration, root);
  const members = readMembers(owner, askNamesOf(open));
  const guessed = readFieldFacts(owner, open.cache?.fields);
  const forgets = readForgetConditions(owner);
  const writesOf = (handler: HandlerMethod): HandlerWrites => {
    const source = sourceOf(declaration, handler, { facts: guessed, members, forgets }, open);
    const now = (): HandlerWrites => lowerWrites(source, span);
    return open.cache === undefined ? now() : open.cache.lowerWrites(source, now);
  };
  // Writes are known only after lowering. A field that no handler writes is configuration.
  const facts = declaration.external ? guessed : settle(guessed, methods.map(writesOf));
  const durable = new Set(
    everyFieldDeclaration(owner)
      .filter(isDurable)
      .map((field) => field.getName()),
  );
  const foreign = foreignDecorators(owner).map(span);
  return {
    name: declaration.name,
    external: declaration.external,
    exported: owner.isExported(),
    file: span(owner).file,
    span: span(owner),
    nameSpan: span(owner.getNameNode() ?? owner),
    fields: fieldDeclarations(owner).map((field): Field => {
      const known = facts.get(field.getName());
      return {
        name: field.getName(),
        is: known === undefined ? { kind: "configuration" } : fieldRole(known),
        durable: durable.has(field.getName()),
        initial: readInitialValue(field, span(field)),
        type: visible(open.cache?.typeTexts, field, () => typeText(field.getType(), field)),
        span: span(field),
        nameSpan: span(field.getNameNode()),
      };
    }),
    handlers: methods.map((handler) => readHandler(declaration, handler, { facts, members, forgets }, open)),
    members,
    decorators: rivenDecorators(owner).map(({ node }) => span(node)),
    foreignDecorators: foreign,
    opaque: [
      ...(declaration.external ? [] : foreign.map((at) => ({ why: "a decorator that is not Riven's", span: at }))),
      ...inheritanceBlockers(owner, span),
      ...(declaration.external ? [] : sharedInitialValues(owner, facts, span, askOf(open))),
    ],
  };
}

function isDurable(field: FieldDeclaration): boolean {
  return Node.isPropertyDeclaration(field) && decoratorOf(field, "Durable") !== undefined;
}

function fieldRole(facts: FieldFacts): FieldRole {
  switch (facts.kind) {
    case "state":
      return { kind: "state", shape: facts.shape };
    case "peers":
    case "peer":
      return { kind: facts.kind, role: facts.role };
    case "configuration":
    case "self":
    case "journal":
      return { kind: facts.kind };
    case "timers":
      return facts;
  }
}

function settle(
  guessed: ReadonlyMap<string, FieldFacts>,
  handlers: readonly HandlerWrites[],
): ReadonlyMap<string, FieldFacts> {
  if (handlers.some(({ isUnderstood }) => !isUnderstood)) {
    return new Map([...guessed].map(([name, facts]) => [name, anyDepth(facts)]));
  }
  const written = handlers.flatMap(({ writes }) => writes);
  const settled = (name: string, facts: FieldFacts): FieldFacts => {
    const writes = written.filter(({ field }) => field === name);
    if (facts.kind !== "state" || "lattice" in facts.shape) return facts; // a lattice is always state
    return writes.length === 0
      ? { kind: "configuration" }
      : {
          ...facts,
          fixed: fixedContainers(facts.shape, writes),
          depths: new Set(writes.map(({ keys }) => keys.length)),
        };
  };
  return new Map([...guessed].map(([name, facts]) => [name, settled(name, facts)]));
}

/** Opaque code may write any field. */
function anyDepth(facts: FieldFacts): FieldFacts {
  return facts.kind === "state" ? { ...facts, depths: new Set([Infinity]) } : facts;
}

/** Finds the containers inside a record that none of these writes replaces. */
function fixedContainers(shape: Shape, writes: readonly Cell[]): ReadonlySet<string> {
  const mayReplace = ({ keys }: Cell, path: readonly string[]): boolean =>
    keys.length <= path.length && keys.every((key, i) => [undefined, path[i]].includes(writtenKey(key)));
  const paths = containerPaths(shape, []).filter((path) => !writes.some((write) => mayReplace(write, path)));
  return new Set(paths.map((path) => path.join(".")));
}

function containerPaths(shape: Shape, path: readonly string[]): readonly (readonly string[])[] {
  if (shape.kind !== "record") return [];
  return Object.entries(shape.fields).flatMap(([name, field]) =>
    field.kind === "scalar" || field.kind === "opaque"
      ? []
      : [[...path, name], ...containerPaths(field, [...path, name])],
  );
}

interface HandlerMethod {
  readonly method: MethodDeclaration;
  readonly trigger: HandlerTrigger;
}

function handlerMethods(declaration: RoleDeclaration, root: string): readonly HandlerMethod[] {
  const { classes } = lineageOf(declaration.node);
  return [...instanceMethods(declaration.node)].flatMap(([name, method]) => {
    if (declaration.external) {
      const trigger = externalTrigger(method);
      return trigger === undefined ? [] : [{ method, trigger }];
    }
    // An override of a handler is a handler, even without a decorator.
    const declared = classes.flatMap((node) => node.getInstanceMethod(name) ?? []);
    const trigger = declared.map((one) => triggerOf(one, method, root)).find((found) => found !== undefined);
    return trigger === undefined ? [] : [{ method, trigger }];
  });
}

function externalTrigger(method: MethodDeclaration): HandlerTrigger | undefined {
  return method.isAbstract() ? { kind: "message", fifo: false } : undefined;
}

/** @param body The method that runs: this one, or the one that overrides it. */
function triggerOf(method: MethodDeclaration, body: MethodDeclaration, root: string): HandlerTrigger | undefined {
  const decorators = rivenDecorators(method);
  const marker = (name: string): RivenDecorator | undefined => decorators.find((one) => one.name === name);
  if (marker("OnStart") !== undefined) return { kind: "start" };
  if (marker("OnRecover") !== undefined) return { kind: "recover" };
  const after = marker("After");
  if (after !== undefined) {
    const [timer] = after.arguments;
    const [key] = body.getParameters();
    return {
      kind: "after",
      timer: typeof timer === "string" ? timer : "",
      key: key === undefined ? undefined : parameter(key, root),
    };
  }
  const every = marker("Every");
  if (every !== undefined) {
    const [milliseconds] = every.arguments;
    return { kind: "every", milliseconds: typeof milliseconds === "number" ? milliseconds : 0 };
  }
  return marker("On") === undefined ? undefined : { kind: "message", fifo: marker("Fifo") !== undefined };
}

interface KnownOfRole {
  readonly facts: ReadonlyMap<string, FieldFacts>;
  readonly members: Role["members"];
  readonly forgets: ForgetConditions;
}

function sourceOf(
  { node: owner }: RoleDeclaration,
  { method, trigger }: HandlerMethod,
  { facts, members, forgets }: KnownOfRole,
  open: OpenProject,
): HandlerSource {
  const isMessage = trigger.kind === "message";
  const from = isMessage ? method.getParameters()[1] : undefined;
  const own = members.filter((member) => member.name === method.getName());
  return {
    owner,
    method,
    fields: facts,
    forgets,
    senderRoles: from === undefined ? [] : rolesOf(from.getType()),
    first: isMessage ? "payload" : "timerKey",
    members: closeOverMembers(
      members,
      own.flatMap(({ uses }) => uses),
    ),
    sources: open.sources,
    ask: askOf(open),
    root: open.root,
  };
}

function askOf({ cache }: OpenProject): Ask {
  return cache?.ask ?? askAnew;
}

function askNamesOf({ cache }: OpenProject): AskNames {
  return cache?.askNames ?? askNamesAnew;
}

function readHandler(
  declaration: RoleDeclaration,
  handler: HandlerMethod,
  known: KnownOfRole,
  open: OpenProject,
): Handler {
  const { root, cache } = open;
  const { method, trigger } = handler;
  const span = (node: Node): Span => spanOf(node, root);
  const [payload, from] = trigger.kind === "message" ? method.getParameters() : [];
  const source = sourceOf(declaration, handler, known, open);
  const lower = (): HandlerBody => lowerHandler(source, span);
  return {
    role: declaration.name,
    name: method.getName(),
    trigger,
    span: span(method),
    nameSpan: span(method.getNameNode()),
    payload:
      payload === undefined
        ? undefined
        : {
            ...parameter(payload, root),
            columns: visible(cache?.columns, payload, () => columnsOf(payload.getType(), payload)),
          },
    from: from === undefined ? undefined : { ...parameter(from, root), roles: source.senderRoles },
    ...promisesOf(method),
    body: declaration.external ? undefined : cache === undefined ? lower() : cache.lower(source, root, lower),
  };
}

/** Reads the literal arguments of `@Determines`. Validation rejects any others. */
function promisesOf(method: MethodDeclaration): Pick<Handler, "determines"> {
  const determines = rivenDecorators(method).flatMap(({ name, arguments: [from, to] }) =>
    name === "Determines" && typeof from === "string" && typeof to === "string" ? [{ from, to }] : [],
  );
  return determines.length === 0 ? {} : { determines };
}

function parameter(node: ParameterDeclaration, root: string): Parameter {
  return {
    name: node.getName(),
    type: node.getTypeNode()?.getText() ?? typeText(node.getType(), node),
    span: spanOf(node, root),
  };
}

/** Lists the roles in `Ref<A | B>`. */
function rolesOf(type: Type): readonly string[] {
  const argument = type.getAliasTypeArguments()[0];
  const refs =
    argument === undefined && type.isUnion()
      ? type.getUnionTypes().flatMap((one) => one.getAliasTypeArguments())
      : [argument];
  return refs
    .flatMap((one) => (one === undefined ? [] : one.isUnion() ? one.getUnionTypes() : [one]))
    .flatMap((one) => one.getSymbol()?.getName() ?? []);
}
