/**
 * Selects the members of a component: those that its handlers and incoming slices use, and the backward slice of the
 * constructors and field initialisers that give these members their first values. Initialisers that may throw stay too.
 */
import { ts } from "ts-morph";
import { isInitialTimer } from "../../../decorators/conventions.ts";
import type { Identities } from "../../core/declarations.ts";
import { lineage } from "../../frontend/regions/helpers.ts";
import { thisBinder } from "../../frontend/regions/statements.ts";
import { callOf, isAssigned, isWrapper } from "../../frontend/syntax/references.ts";
import type { Component, RewrittenRole } from "../../model/component.ts";
import { findHandler, memberOfField, type Role } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import { EmissionError } from "../emissionError.ts";
import { isInert, isStatic } from "../source/exposure.ts";
import type { ProgramSources } from "../source/sources.ts";
import { findNodes, rangeOf, subtract, within, type Range } from "../text/ranges.ts";
import { workOf } from "../../analysis/slicing/work.ts";
import { findSlices, incomingRanges, remainingRanges, type MovedText } from "./slices.ts";
import { methodsOf } from "../../model/variants.ts";
import { isBoundReceiver } from "../../frontend/read/encapsulation.ts";

/** A class element, or a parameter of a constructor that declares a field. */
export type MemberNode = ts.ClassElement | ts.ParameterPropertyDeclaration;

export interface SelectedCode {
  /** The role's class and its base classes, the most basic first. */
  readonly classes: readonly ts.ClassLikeDeclaration[];
  readonly members: ReadonlySet<MemberNode>;
  /** The names of the members that activations use. The other members serve only initialisation and type checking. */
  readonly used: ReadonlySet<string>;
  /** The names of the members that some code of the component refers to. */
  readonly mentioned: ReadonlySet<string>;
  readonly outgoing: readonly MovedText[];
  readonly incoming: readonly MovedText[];
  /** The initialisation that a component with stages does without. */
  readonly omitted: readonly Range[];
}

/** A use of `this` or `super`. Without a name, the code may use any member. */
interface Mention {
  readonly name: string | undefined;
  readonly node: ts.Node;
  readonly isSuper: boolean;
}

/** Finds the code that a component does without, because a boundary of stages separates the two. */
function omissionsOf(
  { encapsulations = [] }: Role,
  component: Component,
  sources: ProgramSources,
): { readonly omitted: readonly Range[]; readonly isAbsent: (node: MemberNode | ts.Statement) => boolean } {
  const own = encapsulations.filter((known) => known.component === component.name);
  const omitted = own.flatMap((known) => known.omitted).map((span) => sources.rangeAt(span));
  // A fragment that has left a component with stages may use that component's configuration and helpers.
  const upstream = component.forwards.flatMap(({ from, callers }) => (callers === undefined ? from : []));
  const ofOthers = encapsulations
    .filter((known) => !own.includes(known) && !upstream.includes(known.component))
    .flatMap((known) => known.own);
  const isAbsent = (node: MemberNode | ts.Statement): boolean =>
    omitted.some((range) => within(range, rangeOf(node))) ||
    (!ts.isStatement(node) && ofOthers.includes(nameOf(node) ?? ""));
  return { omitted, isAbsent };
}

export function keptRanges(
  member: ts.Node,
  outgoing: readonly MovedText[],
  omitted: readonly Range[],
): readonly Range[] {
  return remainingRanges(rangeOf(member), outgoing).flatMap((range) => subtract(range, omitted));
}

export function selectCode(
  role: Role,
  rewritten: RewrittenRole,
  component: Component,
  sources: ProgramSources,
  identities: Identities | undefined,
): SelectedCode {
  const { primitives = [], failing = [] } = identities ?? {};
  const classes = copiedClasses(role, sources);
  const { outgoing, incoming } = findSlices(role, rewritten, component, sources);
  const { omitted, isAbsent } = omissionsOf(role, component, sources);
  const all = classes.flatMap(membersOf).filter((member) => !isStatic(member) && !isAbsent(member));
  const mentionsOf = (member: MemberNode): readonly Mention[] => [
    ...mentionsIn(keptRanges(member, outgoing, omitted), classes),
    ...(isWrapped(member, role, sources) ? [{ name: undefined, node: member, isSuper: false }] : []),
  ];
  const named = ({ name }: Pick<Mention, "name">): readonly MemberNode[] =>
    all.filter((member) => name === undefined || [name, undefined].includes(nameOf(member)));
  const close = (start: Iterable<MemberNode>, next: (mention: Mention) => readonly MemberNode[]): Set<MemberNode> => {
    const found = new Set(start);
    for (const member of found) for (const mentioned of mentionsOf(member).flatMap(next)) found.add(mentioned);
    return found;
  };

  const inSlices = mentionsIn(
    incoming.flatMap((slice) => incomingRanges(slice, outgoing)),
    classes,
  );
  const nodeFields = incoming.flatMap(({ shape }) => shape.nodes.map(({ field }) => field));
  const roots = [
    ...[...methodsOf(role, component.handlers), ...nodeFields].map((name) => ({ name, isSuper: false })),
    ...inSlices,
  ];
  const work = workOf(role, rewritten, component);
  // An overridden member runs only through `super`. Where `this` escapes, the analysis usually knows which fields are
  // used.
  const running = (mention: Omit<Mention, "node">): readonly MemberNode[] =>
    mention.name === undefined
      ? all.filter(() => !work.every(({ isUnderstood }) => isUnderstood))
      : named(mention).filter(
          (member, _, found) => mention.isSuper || classOf(member) === classOf(found.at(-1) ?? member),
        );
  // A method keeps the branches of variants that run elsewhere, and these mention state that the component never uses.
  const hasDeadBranches =
    work.every(({ isUnderstood }) => isUnderstood) &&
    [...component.handlers, ...component.forwards.map(({ handler }) => handler)].some(
      (name) => findHandler(role, name)?.variant !== undefined,
    );
  const isAccessed = (name: string): boolean =>
    rewritten.components.some((other) =>
      workOf(role, rewritten, other).some(({ fields }) => [...fields].map(memberOfField).includes(name)),
    );
  const isElsewhere = (name: string): boolean => hasDeadBranches && holdsState(role, name) && isAccessed(name);
  const helpers = work.flatMap(({ fields }) =>
    [...fields].filter((name) => memberOfField(name) !== name).map(memberOfField),
  );
  const used = new Set([
    ...[...close(roots.flatMap(running), running)]
      .flatMap((member) => nameOf(member) ?? [])
      .filter((name) => !isElsewhere(name)),
    ...work.flatMap(({ fields }) => [...fields]),
    ...helpers,
  ]);

  for (const name of unstoredFields(role, work, isAccessed)) used.delete(name);

  const constructors = all.filter(ts.isConstructorDeclaration);
  const hasStatements = constructors.some(({ body }) => body?.statements.some((statement) => !isAbsent(statement)));
  // The timers of a constructor are known by their order, so a component that runs one keeps all initialisation.
  const starting = component.handlers.some(isInitialTimer)
    ? all.filter((member) => isField(member) || ts.isConstructorDeclaration(member))
    : [];
  // If initialisation throws, the original node never starts, so no component may start either.
  const failures = failing.filter(({ file }) =>
    classes.some((owner) => sources.pathOf(owner.getSourceFile()) === file),
  );
  const checks = [...all.filter(isField), ...constructors].filter((member) =>
    failures.some((span) => within(rangeOf(member), sources.rangeAt(span))),
  );
  let members = new Set<MemberNode>([
    ...[...roots, ...helpers.map((name) => ({ name }))].flatMap(named),
    ...starting,
    ...checks,
  ]);
  for (let before = -1; before < members.size;) {
    before = members.size;
    // The arguments of a constructor may be one object, or parts of each other.
    const hasConstructor = constructors.some((member) => members.has(member));
    const isShared = (member: MemberNode): boolean => {
      if (!isField(member)) return false;
      return members.has(member) || (hasConstructor && ts.isParameter(member));
    };
    // An assignment can also hide a method, or add a property that no member declares. Any later use may change its
    // value.
    const isUndeclared = (mention: Mention): boolean =>
      classes.some((owner) => assignedNames(owner).has(mention.name)) &&
      named(mention).every((member) => !isField(member));
    const mayChangeMember = (mention: Mention): boolean => {
      if (mention.name === undefined || isUndeclared(mention)) return true;
      return !isTopology(role, mention.name) && named(mention).some(isShared) && !readsPrimitive(mention, primitives);
    };
    const mayAct = (member: MemberNode): boolean => {
      if (ts.isConstructorDeclaration(member)) return true;
      return (
        ts.isPropertyDeclaration(member) && member.initializer !== undefined && !isInert(member.initializer, sources)
      );
    };
    const initialisers = all.filter(
      (member) => mayAct(member) && [...close([member], named)].flatMap(mentionsOf).some(mayChangeMember),
    );
    const needsConstructor =
      hasStatements || [...members].some((member) => ts.isParameter(member) || ts.isConstructorDeclaration(member));
    members = close([...members, ...initialisers, ...(needsConstructor ? constructors : [])], named);
  }

  assertInRanges(outgoing, [...[...members].map(rangeOf), ...incoming]);
  const mentions = [...inSlices, ...[...members].flatMap(mentionsOf)];
  const mentioned = new Set(mentions.flatMap(named).flatMap((member) => nameOf(member) ?? []));
  return { classes, members, used, mentioned, outgoing, incoming, omitted };
}

/** A component imports the `EventEmitter` that its service extends. */
function copiedClasses(role: Role, sources: ProgramSources): SelectedCode["classes"] {
  const classes = lineage(sources.classOf(role), sources.checker).toReversed();
  return role.emits === true ? classes.filter((owner) => !owner.getSourceFile().isDeclarationFile) : classes;
}

/**
 * Lists the durable fields that a component only logs, or that only its initialisers read. It does not store them,
 * because a log would make its coordinator repeat rounds on volatile state.
 *
 * @param isAccessed Tests whether any component uses a field.
 */
function unstoredFields(
  role: Role,
  work: ReturnType<typeof workOf>,
  isAccessed: (name: string) => boolean,
): readonly string[] {
  const isUnstored = ({ name, is, durable }: Role["fields"][number]): boolean => {
    if (!durable || work.some(({ fields }) => fields.has(name))) return false;
    const isIdle = is.kind === "state" && work.every(({ isUnderstood }) => isUnderstood) && isAccessed(name);
    return isIdle || work.some(({ sinks }) => sinks.includes(name));
  };
  return role.fields.filter(isUnstored).map(({ name }) => name);
}

function holdsState({ fields }: Role, member: string): boolean {
  return fields.some((field) => memberOfField(field.name) === member && field.is.kind === "state");
}

/** Tests for a field such as `acceptors = peers(() => Acceptor)`, which no code can change. */
function isTopology({ fields }: Role, name: string): boolean {
  return fields.some((field) => field.name === name && ["peers", "peer", "self"].includes(field.is.kind));
}

/** Tests for the only use of a field that certainly leaves it as it is. */
function readsPrimitive({ name, node }: Mention, primitives: readonly string[]): boolean {
  let use = node;
  while (isWrapper(use.parent)) use = use.parent;
  if (name === undefined || !primitives.includes(name)) return false;
  return !isAssigned(node) && !ts.isDeleteExpression(use.parent);
}

function membersOf({ members }: ts.ClassLikeDeclaration): readonly MemberNode[] {
  return members
    .filter((member) => !ts.isSemicolonClassElement(member) && !ts.isClassStaticBlockDeclaration(member))
    .flatMap((member): readonly MemberNode[] =>
      ts.isConstructorDeclaration(member)
        ? [member, ...member.parameters.filter((parameter) => ts.isParameterPropertyDeclaration(parameter, member))]
        : [member],
    );
}

export function classOf(node: ts.Node): ts.ClassLikeDeclaration | undefined {
  return ts.findAncestor(node.parent, ts.isClassLike);
}

export function isField(member: MemberNode): boolean {
  return ts.isPropertyDeclaration(member) || ts.isParameter(member);
}

/** Returns undefined for a computed name or an index signature, either of which may match any name. */
export function nameOf(member: MemberNode): string | undefined {
  if (ts.isConstructorDeclaration(member)) return "constructor";
  return member.name === undefined || ts.isComputedPropertyName(member.name) ? undefined : member.name.text;
}

function isSelf(node: ts.Node): node is ts.Node {
  const { ThisKeyword, ThisType, SuperKeyword } = ts.SyntaxKind;
  // In `typeof this.field`, TypeScript parses `this` as an identifier.
  const isInQuery = ts.isIdentifier(node) && node.text === "this" && !ts.isParameter(node.parent);
  return isInQuery || [ThisKeyword, ThisType, SuperKeyword].includes(node.kind);
}

/**
 * Lists the uses of the node. A call passes the node as its receiver, so a callee that is not the class's own code may
 * use any member.
 */
export function mentionsIn(ranges: readonly Range[], classes: readonly ts.ClassLikeDeclaration[]): readonly Mention[] {
  return writtenMentions(ranges, classes).flatMap((mention) =>
    callOf(mention.node) === undefined || isOwnFunction(mention.name, classes)
      ? mention
      : [mention, { ...mention, name: undefined }],
  );
}

/** Tests whether a name always denotes a method or an arrow function, whose text shows its uses of the node. */
function isOwnFunction(name: string | undefined, classes: readonly ts.ClassLikeDeclaration[]): boolean {
  const declared = classes
    .flatMap(membersOf)
    .filter((member) => !isStatic(member) && [name, undefined].includes(nameOf(member)));
  const isArrowField = (member: MemberNode): boolean =>
    ts.isPropertyDeclaration(member) && member.initializer !== undefined && ts.isArrowFunction(member.initializer);
  const isFunction = (member: MemberNode): boolean => ts.isMethodDeclaration(member) || isArrowField(member);
  return (
    declared.some((member) => nameOf(member) === name) &&
    declared.every(isFunction) &&
    !classes.some((owner) => assignedNames(owner).has(name))
  );
}

const assignedNames = memoise(
  (owner: ts.ClassLikeDeclaration): ReadonlySet<string | undefined> =>
    new Set(writtenMentions([rangeOf(owner)], [owner]).flatMap(({ name, node }) => (isAssigned(node) ? [name] : []))),
);

function writtenMentions(ranges: readonly Range[], classes: readonly ts.Node[]): readonly Mention[] {
  return selvesIn(ranges, classes).flatMap((self): readonly Mention[] => {
    const isSuper = self.kind === ts.SyntaxKind.SuperKeyword;
    const { parent } = self;
    if (isSuper && ts.isCallExpression(parent)) return [];
    if (isBoundReceiver(self)) return [];
    if (ts.isPropertyAccessExpression(parent)) return [{ name: parent.name.text, node: parent, isSuper }];
    if (ts.isQualifiedName(parent)) return [{ name: parent.right.text, node: parent, isSuper }];
    if (ts.isElementAccessExpression(parent) && ts.isStringLiteralLike(parent.argumentExpression))
      return [{ name: parent.argumentExpression.text, node: parent, isSuper }];
    if (!ts.isVariableDeclaration(parent) || !ts.isObjectBindingPattern(parent.name))
      return [{ name: undefined, node: self, isSuper }];
    return parent.name.elements.map(({ propertyName, name, dotDotDotToken }) => {
      const key = propertyName ?? name;
      return { name: ts.isIdentifier(key) && dotDotDotToken === undefined ? key.text : undefined, node: self, isSuper };
    });
  });
}

/** Lists the occurrences of `this` and `super` that refer to the node, as opposed to those of nested functions. */
export function selvesIn(ranges: readonly Range[], classes: readonly ts.Node[]): readonly ts.Node[] {
  return findNodes(ranges, isSelf).filter((self) => classes.some((owner) => owner === thisBinder(self)?.parent));
}

/** Checks that every moved statement comes from code that runs in this component. */
function assertInRanges(outgoing: readonly MovedText[], ranges: readonly Range[]): void {
  const lost = outgoing.find((moved) => !ranges.some((range) => within(range, moved)));
  if (lost === undefined) return;
  const { name, from, region } = lost.shape.forward;
  throw new EmissionError(`forward \`${name}\` comes from \`${from}\`, which does not run that code`, region);
}

/** Tests for a member with a foreign decorator that wraps it, and may use any other member. */
function isWrapped(member: MemberNode, { wrappers = [] }: Role, sources: ProgramSources): boolean {
  return wrappers.some((span) => within(rangeOf(member), sources.rangeAt(span)));
}
