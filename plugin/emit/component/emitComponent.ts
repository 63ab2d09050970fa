/**
 * Emits one component: classes assembled from the author's text, and their source map. A role with base classes keeps
 * its hierarchy, so constructors, `super` and the order of initialisation mean what they did.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { membersOf } from "../../frontend/types/typeKinds.ts";
import { indentationAt, withLineFeeds } from "../../loader/lines.ts";
import { freshName } from "../../analysis/slicing/freshNames.ts";
import type { Component } from "../../model/component.ts";
import { reservedNames, type Role } from "../../model/protocol.ts";
import { EmissionError } from "../emissionError.ts";
import type { OutputClass } from "../outputClasses.ts";
import { FileScope, localTypesOf, usesInType, type ScopeContext } from "../source/fileScope.ts";
import { typesOfOuterValues } from "../source/localValues.ts";
import { usesIn, type UsedName } from "../source/moduleSlice.ts";
import { printHeader, printSourceMap, type EmittedFile } from "../text/emittedFile.ts";
import { printImports, type ImportedName } from "../text/imports.ts";
import {
  beginsLine,
  hasBlankLine,
  indentEdits,
  needsSemicolon,
  terminate,
  withAllComments,
  withComments,
} from "../text/layout.ts";
import { camelCase } from "../text/names.ts";
import { insertAt, PieceWriter, type Replacement } from "../text/pieceWriter.ts";
import { findNodes, rangeOf, within, type Range } from "../text/ranges.ts";
import { specifierOf } from "../text/specifiers.ts";
import { afterName, editHead, interfacesOf, type ClassHead } from "./classHead.ts";
import { editMember, type EditedMember, type MemberContext } from "./editMember.ts";
import { callEdits, hoistEdits, printMethodHead, printMethodPrologue } from "./forwardCall.ts";
import { classOf, isField, selvesIn } from "./selectCode.ts";
import { incomingRanges, slicesIn, type MovedText } from "./slices.ts";
import { boundsOf, requiresRole } from "./wholeRole.ts";

export interface ComponentToEmit extends MemberContext, Omit<ScopeContext, "files"> {
  readonly classes: readonly OutputClass[];
}

/** A component to which this one sends forwards. */
interface Neighbour {
  readonly output: OutputClass;
  /** The generated field that holds the `component()` reference, and the class that declares it. */
  readonly field: string;
  readonly owner: ts.Node | undefined;
}

/** An incoming slice, which becomes a method of the class that it comes from. */
interface Method {
  readonly slice: MovedText;
  readonly code: readonly Range[];
  readonly sender: MovedText["shape"]["sender"];
  readonly typeParameters: readonly ts.TypeParameterDeclaration[];
  readonly localTypes: readonly ts.Node[];
  readonly uses: readonly UsedName[];
}

interface Emission {
  readonly input: ComponentToEmit;
  readonly writer: PieceWriter;
  readonly scope: FileScope;
  readonly members: readonly EditedMember[];
  readonly methods: readonly Method[];
  readonly neighbours: readonly Neighbour[];
  /** The local name of Riven's `component` function. */
  readonly connect: string;
  /** Writes source text with the edits that apply to all of the component's code. */
  readonly copy: (range: Range, edits: readonly Replacement[]) => void;
}

export interface EmittedComponent {
  readonly output: OutputClass;
  readonly files: readonly EmittedFile[];
  /** Returns the name of the component's copy of a top-level declaration, if it has one. */
  readonly copyOf: (symbol: ts.Symbol) => string | undefined;
}

export function emitComponent(input: ComponentToEmit): EmittedComponent {
  const { role, component, selected, sources } = input;
  const output = outputOf(input, component.name);
  assertUnpatched(input);
  const members = selected.classes
    .flatMap((owner) => owner.members.filter((member) => selected.members.has(member)))
    .map((member) => editMember(member, input));
  const methods = selected.incoming.map((slice) => describeMethod(slice, input));
  const neighbours = findNeighbours(input);
  const code = [...members.flatMap(({ remaining }) => remaining), ...methods.flatMap((method) => method.code)];
  const bodyUses = [
    ...members.flatMap(({ remaining }) => usesIn(remaining, sources)),
    ...methods.flatMap(({ uses }) => uses),
  ];
  // Base classes from which the component needs nothing are omitted, unless a constructor calls `super` or the
  // last one is `EventEmitter`.
  const first =
    role.emits === true || members.some(({ node }) => ts.isConstructorDeclaration(node))
      ? 0
      : selected.classes.findIndex(
          (owner, i) =>
            codeIn(owner, code).length + interfacesOf(owner, sources.checker).length > 0 ||
            needsBase(codeIn(selected.classes[i + 1], code)),
        );
  const heads = selected.classes
    .slice(first)
    .map((node, i) => editHead(node, i > 0, bodyUses, input, neighbours.length > 0));
  const escapes = escapingSelves(code, input);
  // An operand that stays here may name a type that has moved with its statement.
  const movedTypes = localTypesOf(bodyUses, sources).filter(
    (type) => !code.some((range) => within(range, rangeOf(type))),
  );
  const scope = new FileScope(
    [...bodyUses, ...heads.flatMap(({ remaining }) => usesIn(remaining, sources)), ...escapes.map(({ use }) => use)],
    [...new Set([...methods.flatMap(({ localTypes }) => localTypes), ...movedTypes])],
    [output.name, ...neighbours.map((neighbour) => neighbour.output.name)],
    { ...input, files: [...new Set(selected.classes.map((owner) => owner.getSourceFile()))] },
  );
  const casts = escapes.flatMap(({ self, use, typeArguments }) => [
    { ...rangeOf(self), text: `(this as unknown as ${scope.nameOf(use.symbol) ?? ""}${typeArguments})` },
  ]);
  const writer = new PieceWriter((file) => posix.relative(posix.dirname(output.path), sources.pathOf(file)));
  const copy = (range: Range, edits: readonly Replacement[]): void => {
    const calls = slicesIn(range, selected.outgoing).flatMap((moved) =>
      callEdits(moved, neighbours.find((neighbour) => neighbour.output.component === moved.target)?.field ?? ""),
    );
    writer.original(range, [...edits, ...calls, ...casts, ...scope.editsIn(range)]);
  };
  const emission = { input, writer, scope, members, methods, neighbours, connect: scope.fresh("component"), copy };

  writer.generated(printComponentHeader(role, component));
  writeTopLevel(emission);
  let base: string | undefined;
  for (const head of heads) {
    const name = head === heads.at(-1) ? output.name : scope.fresh(output.name + (head.node.name?.text ?? "Base"));
    if (base !== undefined) writer.generated("\n\n");
    writeClass(head, name, base, emission);
    base = name;
  }
  const file = posix.basename(output.path);
  writer.generated(`\n//# sourceMappingURL=${file}.map\n`);
  const files = [
    { path: output.path, text: writer.toString() },
    { path: `${output.path}.map`, text: printSourceMap(writer.map(file)) },
  ];
  return { output, files, copyOf: (symbol) => (scope.isCopied(symbol) ? scope.nameOf(symbol) : undefined) };
}

function codeIn(owner: ts.Node | undefined, code: readonly Range[]): readonly Range[] {
  return code.filter((range) => owner !== undefined && within(rangeOf(owner), range));
}

/** TypeScript allows `super` and `override` only in a derived class, even if the member is that of `Object`. */
function needsBase(code: readonly Range[]): boolean {
  const { OverrideKeyword, SuperKeyword } = ts.SyntaxKind;
  return findNodes(code, (node): node is ts.Node => [OverrideKeyword, SuperKeyword].includes(node.kind)).length > 0;
}

/** Refuses a change to a prototype of the role, because a component has prototypes of its own. */
function assertUnpatched({ role, selected, graph, sources }: ComponentToEmit): void {
  const [patch] = selected.classes.flatMap((owner) => graph.patches.get(owner) ?? []);
  if (patch === undefined) return;
  throw new EmissionError(`the prototype of \`${role.name}\` changes while the modules load`, sources.spanOf(patch), {
    label: "the classes of the components would not have this change",
    help: "declare the member in the class.",
  });
}

function printComponentHeader(role: Role, { name, proofs }: Component): string {
  const stated = new Set(proofs.map(({ statement }) => statement));
  const sections = proofs.map(({ rule, statement, facts }) => {
    const fresh = [...new Set(facts)].filter((fact) => !stated.has(fact));
    for (const fact of fresh) stated.add(fact);
    return [`${rule.charAt(0).toUpperCase()}${rule.slice(1)}: ${statement}`, ...fresh.map((fact) => `- ${fact}`)];
  });
  return printHeader(role.file, [[`Component \`${name}\` of role \`${role.name}\`.`], ...sections]);
}

function outputOf({ classes, role }: ComponentToEmit, component: string): OutputClass {
  const found = classes.find((output) => output.role === role.name && output.component === component);
  if (found === undefined) throw new Error(`${role.name} has no component ${component}.`);
  return found;
}

function findNeighbours(input: ComponentToEmit): readonly Neighbour[] {
  const { role, selected } = input;
  const taken = new Set(["constructor", ...reservedNames(role)]);
  for (const { shape } of selected.incoming) taken.add(shape.forward.name);
  return [...new Set(selected.outgoing.map(({ target }) => target))].sort().map((component) => {
    const field = freshName([camelCase(component), `${camelCase(component)}Component`], taken);
    taken.add(field);
    const senders = selected.outgoing.filter(({ target }) => target === component).map(({ first }) => classOf(first));
    return {
      output: outputOf(input, component),
      field,
      owner: selected.classes.find((owner) => senders.includes(owner)),
    };
  });
}

function describeMethod(slice: MovedText, { selected, sources }: ComponentToEmit): Method {
  const { shape, first } = slice;
  const code = incomingRanges(slice, selected.outgoing);
  const inCode = usesIn(code, sources);
  const isOutside = (node: ts.Node): boolean => !within(slice, rangeOf(node));
  const usesSender = inCode.some(
    ({ symbol }) => symbol.name === shape.sender?.name && symbol.declarations?.some(isOutside) === true,
  );
  const sender = usesSender ? shape.sender : undefined;
  const types = [`{ ${slice.properties.join("; ")} }`, ...(sender === undefined ? [] : [sender.type])];
  if (slice.signature?.result !== undefined) types.push(slice.signature.result);
  const uses = new Set([...inCode, ...types.flatMap((type) => usesInType(type, first, sources))]);
  const typeParameters = new Set<ts.TypeParameterDeclaration>();
  for (const { symbol } of uses) {
    for (const declaration of symbol.declarations?.filter(ts.isTypeParameterDeclaration) ?? []) {
      if (!ts.isFunctionLike(declaration.parent) || !isOutside(declaration) || typeParameters.has(declaration))
        continue;
      typeParameters.add(declaration);
      for (const use of usesIn([rangeOf(declaration)], sources)) uses.add(use);
    }
  }
  const localTypes = localTypesOf([...uses], sources).filter(isOutside);
  for (const node of [slice, ...localTypes.map(rangeOf)].flatMap((range) => typesOfOuterValues(range, sources)))
    for (const use of usesInType(node.getText(), node, sources)) uses.add(use);
  return {
    slice,
    code,
    sender,
    uses: [...uses],
    localTypes: localTypesOf([...uses], sources).filter(isOutside),
    typeParameters: [...typeParameters].sort((a, b) => a.pos - b.pos),
  };
}

/**
 * Finds the places where `this` is passed as a value of the role's type. The component then has all members of the
 * role, but TypeScript distinguishes the two classes by their private members.
 */
function escapingSelves(
  code: readonly Range[],
  { selected, sources }: ComponentToEmit,
): readonly { readonly self: ts.Node; readonly use: UsedName; readonly typeArguments: string }[] {
  const { checker } = sources;
  return selvesIn(code, selected.classes).flatMap((self) => {
    const owner = classOf(self);
    const symbol = owner?.name && checker.getSymbolAtLocation(owner.name);
    if (symbol === undefined || !ts.isExpression(self) || self.kind !== ts.SyntaxKind.ThisKeyword) return [];
    if (ts.isVariableDeclaration(self.parent) && self.parent.type === undefined) return [];
    if (isDestructured(self)) return [];
    const cast = { self, use: { symbol, asValue: false }, typeArguments: typeArgumentsOf(owner) };
    if (boundsOf(self, selected, checker).some((bound) => requiresRole(bound, selected))) return [cast];
    // Only a class with private or protected members is nominal. `bind` and `call` take `this` as it is.
    const expected = checker.getContextualType(self);
    if (expected === undefined || (expected.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0) return [];
    // The type `this` denotes the component's own class.
    if (membersOf(expected).some((part) => part.isTypeParameter() && part.getSymbol() === symbol)) return [];
    if (ts.isCallExpression(self.parent) && sources.libraryName(self.parent.expression) !== undefined) return [];
    return [cast];
  });
}

/** Tests for the right side of an assignment to an object pattern, which accepts any class. */
function isDestructured({ parent }: ts.Node): boolean {
  return (
    ts.isBinaryExpression(parent) &&
    parent.operatorToken.kind === ts.SyntaxKind.EqualsToken &&
    ts.isObjectLiteralExpression(parent.left)
  );
}

function typeArgumentsOf(owner: ts.ClassLikeDeclaration | undefined): string {
  return owner?.typeParameters === undefined ? "" : `<${owner.typeParameters.map(({ name }) => name.text).join(", ")}>`;
}

function writeTopLevel({ input, writer, scope, neighbours, connect }: Emission): void {
  const { folder, ending } = input;
  const generated: readonly ImportedName[] = neighbours.flatMap(({ output: { name, path } }) => [
    { specifier: "riven", name: "component", local: connect, typeOnly: false },
    { specifier: specifierOf(path, folder, ending), name, local: name, typeOnly: true },
  ]);
  for (const source of scope.effectImports()) writer.generated(`import ${source};\n`);
  writer.generated(printImports([...scope.namedImports(), ...generated]));
  const copied = scope.copiedStatements();
  if (copied.length > 0) {
    const what = copied.length === 1 ? "this declaration" : "these declarations";
    writer.generated(`\n// Copied from the source, which does not export ${what}.\n`);
  }
  for (const [i, range] of copied.entries()) {
    const previous = copied[i - 1];
    const gap = previous?.file === range.file ? range.file.text.slice(previous.end, range.start) : "";
    writer.generated(previous === undefined || withLineFeeds(gap) === "\n" ? "\n" : "\n\n");
    writer.original(range, [...range.edits, ...scope.editsIn(range), ...indentEdits(range, "")]);
  }
  writer.generated(copied.length > 0 ? "\n\n" : "\n");
}

function writeClass(head: ClassHead, name: string, base: string | undefined, emission: Emission): void {
  const { input, writer, connect, copy } = emission;
  const { node } = head;
  const range = rangeOf(node);
  const { text } = range.file;
  const isRole = node === input.selected.classes.at(-1);
  const members = emission.members.filter((member) => member.node.parent === node);
  const methods = emission.methods.filter(({ slice }) => classOf(slice.first) === node);
  const indentation = memberIndentation(node);
  const senders = emission.neighbours
    .filter(({ owner }) => owner === node)
    .map(({ field, output }) => {
      const type = output.name + typeArgumentsFor(node, input);
      const call = `${connect}<${type}>(${JSON.stringify(output.component)})`;
      return `\n${indentation}${isRole ? "private" : "protected"} readonly ${field} = ${call};`;
    });
  const names = [
    node.name === undefined ? insertAt(range, head.nameAt, ` ${name}`) : { ...rangeOf(node.name), text: name },
    ...(head.base === undefined || base === undefined ? [] : [{ ...rangeOf(head.base), text: base }]),
  ];
  copy(withComments({ ...range, end: node.members.pos }, node, false), [...head.edits, ...names]);

  const fields = members.findLastIndex((member) => isField(member.node));
  if (fields < 0) writer.generated(senders.join(""));
  for (const [i, member] of members.entries()) {
    const previous = members[i - 1]?.node;
    const isSeparate = previous !== undefined && hasBlankLineBetween(node, previous, member.node);
    const whole = withAllComments(member.node);
    writer.generated(isSeparate || (senders.length > 0 && i === fields + 1) ? "\n\n" : "\n");
    writer.generated(beginsLine(text, whole.start) ? indentationAt(text, whole.start) : indentation);
    copy(whole, [...member.edits, ...terminate(member.node)]);
    if (i === fields) writer.generated(senders.join(""));
  }
  for (const [i, method] of methods.entries()) {
    writer.generated(members.length + senders.length + i > 0 ? "\n\n" : "\n");
    writeMethod(method, emission, indentation);
  }
  writer.generated("\n");
  writer.original({ ...range, start: range.end - 1 });
  for (const merged of head.merged) {
    writer.generated(`\n\n${isRole ? "export " : ""}interface ${name}`);
    copy(afterName(merged), []);
  }
}

/** Instantiates a neighbour of a generic role. A base class does not know the role's type parameters. */
function typeArgumentsFor(owner: ts.ClassLikeDeclaration, { selected }: ComponentToEmit): string {
  const role = selected.classes.at(-1);
  if (owner === role || role?.typeParameters === undefined) return typeArgumentsOf(role);
  return `<${role.typeParameters.map(() => "never").join(", ")}>`;
}

function memberIndentation(owner: ts.ClassLikeDeclaration): string {
  const { text } = owner.getSourceFile();
  const start = owner.members.map((member) => withAllComments(member).start).find((offset) => beginsLine(text, offset));
  return (start === undefined ? "" : indentationAt(text, start)) || "  ";
}

/** Tests whether the source has a blank line anywhere between two members, outside the members between them. */
function hasBlankLineBetween(owner: ts.ClassLikeDeclaration, from: ts.ClassElement, to: ts.ClassElement): boolean {
  const between = owner.members.slice(owner.members.indexOf(from), owner.members.indexOf(to) + 1).map(withAllComments);
  return between.some(({ file, start }, i) => hasBlankLine(file.text.slice(between[i - 1]?.end ?? start, start)));
}

function writeMethod(method: Method, { input, writer, scope, copy }: Emission, indentation: string): void {
  const { slice, sender } = method;
  const inside = indentation + indentation;
  const typeText = (text: string): string => scope.typeText(text, slice.first);
  const typeParameters = method.typeParameters.map(({ name, constraint }) =>
    constraint === undefined ? name.text : `${name.text} extends ${typeText(constraint.getText())}`,
  );
  const forwarder = outputOf(input, slice.shape.forward.from).name;
  writer.generated(printMethodHead({ slice, sender, forwarder, typeParameters, typeText }, indentation));
  writer.generated(`\n${inside}${printMethodPrologue(slice.shape, inside)}`);
  const write = (range: Range): void =>
    copy(range, [...hoistEdits(slice), ...scope.detach(range), ...indentEdits(range, inside)]);
  const { yields } = slice.shape.forward;
  if (yields?.kind === "argument") writer.generated("return ");
  write(slice);
  if (needsSemicolon(slice.last)) writer.generated(";");
  if (slice.answer !== undefined) {
    writer.generated(`\n${inside}return `);
    write(slice.answer);
    writer.generated(";");
  }
  writer.generated(`\n${indentation}}`);
}
