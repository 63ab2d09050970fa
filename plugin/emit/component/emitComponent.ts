/** Emits one component: a class assembled from the author's text, and its source map. */
import { posix } from "node:path";
import type { Component, RewrittenRole } from "../../model/component.ts";
import type { Member, Role } from "../../model/protocol.ts";
import { readClassLayout, type ClassMember, type ClassLayout } from "./classLayout.ts";
import { printHeader, printSourceMap, type EmittedFile } from "../text/emittedFile.ts";
import { editMember, forwardCallEdits, removeWithSpace, type EditedMember, type Neighbour } from "./editMember.ts";
import { bodyEdits, needsSemicolon, printMethodHead, printMethodPrologue } from "./forwardCall.ts";
import { printForwardProperties } from "../forwardShape.ts";
import { printImports, type ImportedName } from "../text/imports.ts";
import { beginsLine, hasBlankLine, indentationAt } from "../text/layout.ts";
import { resolveNames, type NamingContext } from "../moduleNames.ts";
import { camelCase, freshName } from "../text/names.ts";
import type { OutputClass } from "../outputClasses.ts";
import type { ViaPackage } from "../packageImports.ts";
import { PieceWriter, type Edit, type Origin } from "../text/pieceWriter.ts";
import { incomingRanges, selectCode, type IncomingSlice, type SelectedCode } from "./selectCode.ts";
import { freeNames, readSourceText, subtract, within, type SourceText } from "../text/sourceText.ts";
import { specifierOf } from "../text/specifiers.ts";

export interface ComponentToEmit extends NamingContext {
  readonly role: Role;
  readonly rewritten: RewrittenRole;
  readonly component: Component;
  readonly viaPackage: ViaPackage;
  readonly classes: readonly OutputClass[];
  /** The source files that contribute text to the role. */
  readonly origins: readonly Origin[];
}

export function emitComponent(input: ComponentToEmit): readonly EmittedFile[] {
  const { role, rewritten, component, module, source } = input;
  const output = classOf(input, component.name);
  const layout = readClassLayout(role, module, source);
  const selected = selectCode(role, rewritten, component, layout, source);
  const neighbours = findNeighbours(input, selected);
  const members = selected.members.map((retained) =>
    editMember(retained, decoratorsApply(input, retained.classMember.member), selected, neighbours, source),
  );
  const names = usedNames(input, layout, members, selected.incoming);
  const { imports, copied } = resolveNames(names, input);

  const origins = input.origins.map((origin) => ({
    ...origin,
    file: posix.relative(posix.dirname(output.path), origin.file),
  }));
  const writer = new PieceWriter(module.text, origins);
  writer.generated(printComponentHeader(role, component));
  writer.generated(printImports([...imports.map(input.viaPackage), ...importsOfNeighbours(input, neighbours)]));
  if (copied.length > 0)
    writer.generated(
      `\n// Copied from the source, which does not export ${copied.length === 1 ? "this declaration" : "these declarations"}.\n`,
    );
  for (const [i, range] of copied.entries()) {
    const gap = source.text.slice(copied[i - 1]?.end ?? 0, range.start);
    writer.generated(i > 0 && /^\r?\n$/.test(gap) ? "\n" : "\n\n".slice(i === 0 ? 1 : 0));
    writer.original(range, range.edits);
  }
  writer.generated(copied.length > 0 ? "\n\n" : "\n");
  writer.original(layout.head, headEdits(role, layout, output.name, source));
  writeBody(writer, { input, layout, members, neighbours, incoming: selected.incoming });
  const file = posix.basename(output.path);
  writer.generated(`\n//# sourceMappingURL=${file}.map\n`);
  return [
    { path: output.path, text: writer.toString() },
    { path: `${output.path}.map`, text: printSourceMap(writer.map(file)) },
  ];
}

/**
 * Tests whether a member's decorators are true of the component. They are not for a handler that the component only
 * calls as a helper, or for a `@Durable()` field that no handler writes, which is configuration and is never stored.
 */
function decoratorsApply({ role, component }: ComponentToEmit, { kind, name }: Member): boolean {
  if (kind === "handler") return component.handlers.includes(name);
  return role.fields.some((field) => field.name === name && field.is.kind === "state");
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

function findNeighbours(input: ComponentToEmit, { members, incoming }: SelectedCode): readonly Neighbour[] {
  const { role } = input;
  const taken = new Set([...role.members, ...role.fields].map(({ name }) => name));
  const targets = [...members, ...incoming].flatMap(({ outgoing }) => outgoing.map(({ target }) => target));
  return [...new Set(targets)].sort().map((component) => ({
    component,
    field: freshName(camelCase(component), taken),
    output: classOf(input, component),
  }));
}

function classOf({ classes, role }: ComponentToEmit, component: string): OutputClass {
  const found = classes.find((output) => output.role === role.name && output.component === component);
  if (found === undefined) throw new Error(`${role.name} has no component ${component}.`);
  return found;
}

function importsOfNeighbours(
  { folder, ending, module }: ComponentToEmit,
  neighbours: readonly Neighbour[],
): readonly ImportedName[] {
  if (neighbours.length === 0) return [];
  return [
    { specifier: "riven", name: "component", local: componentName(module.declarations), typeOnly: false },
    ...neighbours.map(({ output: { name, path } }) => ({
      specifier: specifierOf(path, folder, ending),
      name,
      local: name,
      typeOnly: true,
    })),
  ];
}

/** Returns the local name for Riven's `component` function, which may collide with one of the author's names. */
function componentName(declarations: readonly { readonly name: string }[]): string {
  return freshName("component", new Set(declarations.map(({ name }) => name)));
}

/** Finds the top-level names that the component uses, and whether it uses each as a value. */
function usedNames(
  { module, role, source }: ComponentToEmit,
  layout: ClassLayout,
  members: readonly EditedMember[],
  incoming: readonly IncomingSlice[],
): ReadonlyMap<string, { readonly asValue: boolean }> {
  const used = new Map<string, { readonly asValue: boolean }>();
  const note = (names: ReadonlyMap<string, { readonly asValue: boolean }>, known: readonly string[]): void => {
    for (const name of known) {
      const found = names.get(name);
      if (found !== undefined) used.set(name, { asValue: found.asValue || used.get(name)?.asValue === true });
    }
  };
  const topLevel = module.declarations.map(({ name }) => name);
  for (const { classMember, remaining } of members) note(freeNames(source, remaining), classMember.member.names);
  for (const slice of incoming) {
    const owner = layout.members.find((classMember) => within(classMember, slice));
    note(freeNames(source, incomingRanges(slice)), owner?.member.names ?? []);
    const types = `{ ${printForwardProperties(slice.shape).join("; ")} }; ${slice.sender?.type ?? ""}`;
    const inTypes = freeNames(readSourceText(types), [{ start: 0, end: types.length }]);
    note(new Map([...inTypes.keys()].map((name) => [name, { asValue: false }])), topLevel);
  }
  note(freeNames(source, subtract({ start: role.nameSpan.end, end: layout.head.end }, layout.heritage)), topLevel);
  return used;
}

function headEdits(
  role: Role,
  { head, decorators, heritage }: ClassLayout,
  name: string,
  { text }: SourceText,
): readonly Edit[] {
  const start = decorators.at(-1)?.end ?? head.start;
  const words = /(?<=\bexport\s+)default\s+/.exec(text.slice(head.start, role.nameSpan.start));
  return [
    ...decorators.map((decorator) => removeWithSpace(decorator, text)),
    ...(words === null || start > role.nameSpan.start
      ? []
      : [{ start: head.start + words.index, end: head.start + words.index + words[0].length, text: "" }]),
    { start: role.nameSpan.start, end: role.nameSpan.end, text: name },
    ...heritage.map((range) => ({ ...range, text: "" })),
  ];
}

interface Body {
  readonly input: ComponentToEmit;
  readonly layout: ClassLayout;
  readonly members: readonly EditedMember[];
  readonly neighbours: readonly Neighbour[];
  readonly incoming: readonly IncomingSlice[];
}

/** Writes the class from after its opening brace through its closing brace. */
function writeBody(writer: PieceWriter, body: Body): void {
  const { input, layout, members, neighbours, incoming } = body;
  const { source, module } = input;
  const indentation = memberIndentation(layout, source);
  const fields = members.findLastIndex(({ classMember }) => classMember.member.kind === "field");
  const senders = neighbours.map(({ field, output, component }) => {
    const call = `${componentName(module.declarations)}<${output.name}>(${JSON.stringify(component)})`;
    return `\n${indentation}private readonly ${field} = ${call};`;
  });

  if (fields < 0) writer.generated(senders.join(""));
  for (const [i, { classMember, edits }] of members.entries()) {
    const previous = members[i - 1]?.classMember;
    const isSeparate = previous === undefined ? false : hasBlankLineBetween(layout, previous, classMember, source);
    const followsSenders = senders.length > 0 && i === fields + 1;
    writer.generated(isSeparate || followsSenders ? "\n\n" : "\n");
    writer.generated(
      beginsLine(source.text, classMember.start) ? indentationAt(source.text, classMember.start) : indentation,
    );
    writer.original(classMember, edits);
    if (i === fields) writer.generated(senders.join(""));
  }
  for (const [i, slice] of incoming.entries()) {
    writer.generated(members.length + senders.length + i > 0 ? "\n\n" : "\n");
    writeForwardMethod(writer, slice, body, indentation);
  }
  writer.generated("\n");
  writer.original(layout.close);
}

function memberIndentation({ members }: ClassLayout, { text }: SourceText): string {
  const onItsOwn = members.find(({ start }) => beginsLine(text, start));
  const found = onItsOwn === undefined ? "" : indentationAt(text, onItsOwn.start);
  return found === "" ? "  " : found;
}

/** Tests whether the source has a blank line anywhere between two members. */
function hasBlankLineBetween(
  { members }: ClassLayout,
  from: ClassMember,
  to: ClassMember,
  { text }: SourceText,
): boolean {
  const between = members.slice(members.indexOf(from), members.indexOf(to) + 1);
  return between.some((classMember, i) =>
    hasBlankLine(text.slice(between[i - 1]?.end ?? classMember.start, classMember.start)),
  );
}

function writeForwardMethod(
  writer: PieceWriter,
  slice: IncomingSlice,
  { input, neighbours }: Body,
  indentation: string,
): void {
  const { source } = input;
  const inside = indentation + indentation;
  writer.generated(printMethodHead(slice, classOf(input, slice.shape.forward.from).name, indentation));
  writer.generated(`\n${inside}${printMethodPrologue(slice.shape, inside)}`);
  writer.original(slice, [
    ...bodyEdits(slice, source, inside),
    ...forwardCallEdits(slice.outgoing, neighbours, source),
  ]);
  writer.generated(`${needsSemicolon(slice, source) ? ";" : ""}\n${indentation}}`);
}
