/** The positions between statements at which a blocker can be planted, and what is in scope there. */
import { ts } from "ts-morph";
import { roleDeclarations } from "../../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { spanOf } from "../../../plugin/frontend/syntax/source/spanOf.ts";
import { isRewritten, type Component } from "../../../plugin/model/component.ts";
import { writesIn, type Role } from "../../../plugin/model/protocol.ts";
import { contains, type Span } from "../../../plugin/model/span.ts";
import type { Subject } from "./subjects.ts";

/** An expression that is valid at a place. */
export interface Value {
  readonly text: string;
  readonly type: ts.Type;
}

export interface Place {
  /** The following statement, or the closing brace of the block. */
  readonly next: ts.Node;
  /** The class of a rewritten role. Undefined in a function of a module and in a helper class. */
  readonly owner: Owner | undefined;
}

export interface Owner {
  readonly node: ts.ClassDeclaration;
  readonly role: Role;
  readonly components: readonly Component[];
}

export function placesIn({ open, compiled }: Subject): readonly Place[] {
  const ownerOf = (node: ts.Node): Owner | undefined => {
    if (!ts.isClassDeclaration(node)) return undefined;
    const role = compiled.protocol.roles.find(({ name }) => name === node.name?.text);
    const rewritten = compiled.rewrite.roles.find((other) => other.role === role?.name);
    return role && rewritten && isRewritten(rewritten) ? { node, role, components: rewritten.components } : undefined;
  };
  const roles = new Set(roleDeclarations(open.sources).map(({ name }) => name));
  return open.sources
    .flatMap(({ compilerNode }) => [...compilerNode.statements])
    .flatMap((statement) => {
      const owner = ownerOf(statement);
      const isRole = ts.isClassDeclaration(statement) && roles.has(statement.name?.text ?? "");
      if (isRole && owner === undefined) return [];
      return blocksIn(statement)
        .flatMap((block) => [...block.statements, ...endOf(block)])
        .map((next) => ({ next, owner }));
    });
}

function blocksIn(node: ts.Node): readonly ts.Block[] {
  if (ts.isConstructorDeclaration(node) || ts.isDecorator(node)) return [];
  const inner = node.getChildren().flatMap(blocksIn);
  return ts.isBlock(node) ? [node, ...inner] : inner;
}

function endOf(block: ts.Block): readonly ts.Node[] {
  const last = block.statements.at(-1);
  const exits = last !== undefined && (ts.isReturnStatement(last) || ts.isThrowStatement(last));
  return exits ? [] : block.getChildren().slice(-1);
}

/** Lists the parameters and the locals that are declared before a place, within its functions. */
export function variablesAt(checker: ts.TypeChecker, { next }: Place): readonly (Value & { node: ts.Node })[] {
  return checker.getSymbolsInScope(next, ts.SymbolFlags.Variable).flatMap((symbol) => {
    const node = symbol.valueDeclaration;
    const isLocal = node !== undefined && ts.findAncestor(node, ts.isFunctionLike) !== undefined;
    if (!isLocal || node.getSourceFile() !== next.getSourceFile() || node.end > next.getStart()) return [];
    return [{ text: symbol.name, type: checker.getTypeOfSymbol(symbol), node }];
  });
}

/** Lists the strings and numbers among the variables and their properties. */
export function keysAt(checker: ts.TypeChecker, place: Place): readonly Value[] {
  const propertiesOf = ({ text, type }: Value): readonly Value[] =>
    type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)
      ? type
          .getProperties()
          .map((symbol) => ({ text: `${text}.${symbol.name}`, type: checker.getTypeOfSymbol(symbol) }))
      : [];
  return variablesAt(checker, place)
    .flatMap((variable) => [variable, ...propertiesOf(variable)])
    .filter(({ type }) => type.flags & (ts.TypeFlags.String | ts.TypeFlags.Number));
}

/** Lists the fields that handlers write. */
export function stateOf(checker: ts.TypeChecker, { node, role }: Owner): readonly (Value & { field: string })[] {
  const instance = checker.getTypeAtLocation(node);
  return role.fields.flatMap(({ name, is }) => {
    const symbol = is.kind === "state" ? instance.getProperty(name) : undefined;
    return symbol === undefined ? [] : [{ field: name, text: `this.${name}`, type: checker.getTypeOfSymbol(symbol) }];
  });
}

/** Tests whether only components that do not run a place write a field. */
export function isForeign(field: string, { next }: Place, { role, components }: Owner, root: string): boolean {
  const here = spanOf(next, root);
  const member = role.members.find(({ name }) => name === memberAround(next));
  const runnersOf = (handler: string, span: Span): readonly Component[] => {
    const moved = components.filter(({ forwards }) => forwards.some(({ region }) => contains(region, span)));
    return moved.length > 0 ? moved : components.filter(({ handlers }) => handlers.includes(handler));
  };
  const readers = role.handlers
    .filter(({ span, body }) => contains(span, here) || (member !== undefined && body?.members.includes(member.name)))
    .flatMap(({ name }) => runnersOf(name, here));
  const writers = role.handlers.flatMap((handler) =>
    writesIn(handler).flatMap(({ cell, span }) => (cell.field === field ? runnersOf(handler.name, span) : [])),
  );
  return readers.length > 0 && writers.length > 0 && !writers.some((writer) => readers.includes(writer));
}

function memberAround(node: ts.Node): string | undefined {
  return ts.findAncestor(node, ts.isClassElement)?.name?.getText();
}
