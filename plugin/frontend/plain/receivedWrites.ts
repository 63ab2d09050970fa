/**
 * A method does not write to what it has received while the sender could still read it. Refused, since the sender would
 * not see the change:
 *
 *     @Ask() enter(name: string, team: Team) { team.id = name; this.teams.set(name, team); }
 *     @Ask() async spend(id: string) { (await this.db.account(id)).credits--; }
 *
 * Accepted, because the argument has become the service's own when its call ended:
 *
 *     @Ask() goal(name: string) { this.teams.get(name)!.goals++; }
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import { distinctBy } from "../../model/lists.ts";
import { isAccess } from "../desugar/nodes.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isReference } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { areAlike, nodesIn } from "../syntax/walk.ts";
import { isListType, isScalar, valueTypesOf } from "../types/typeKinds.ts";
import { CurrentArgument } from "./currentArgument.ts";
import type { ServiceFacts, ServiceParameters } from "./facts.ts";
import { editOf } from "./handleCalls.ts";
import { encloses } from "./keys/uses.ts";
import { ARGUMENT, isReceived, REPLY, type SideEffect } from "./pointsTo/heap.ts";
import type { FunctionCode } from "./serviceClass.ts";
import type { ServiceParameter } from "./signatures.ts";

/** Only the author knows whether the sender relies on the change. */
const COPY = { title: "Change a copy, if the sender need not see the change", addsAssumption: true } as const;

export function findReceivedWrites(facts: ServiceFacts, { ofMethods }: ServiceParameters): readonly Diagnostic[] {
  const { open, methods } = facts.service;
  const writes = facts.effects("write", "call", "pure");
  const changed = new Set(writes.flatMap(({ objects }) => [...objects].filter(isReceived)));
  const found = [...changed].flatMap((object) => {
    const own = writes.filter(({ objects }) => objects.has(object));
    const report = (
      write: SideEffect | undefined,
      message: string,
      help: string,
      fixes: readonly Fix[],
    ): readonly Diagnostic[] =>
      write === undefined
        ? []
        : [
            createDiagnostic("RVN198", message, spanOf(write.node, open.root), {
              related: [{ span: spanOf(object.node, open.root), message: "it is received here" }],
              help,
              fixes,
            }),
          ];
    if (object.name === REPLY)
      return report(
        own[0],
        "this changes the reply of a handle or a port, which is a copy",
        "let a method of the handle make the change. If the application need not see it, change a copy, as in `{ ...reply }` or `structuredClone(await db.load(id))`.",
        cloneReply(facts, object.node),
      );
    return [...methods].flatMap(([method, code]) =>
      (ofMethods.get(method) ?? [])
        .filter(({ node }) => object.name === ARGUMENT && node === object.node)
        .flatMap((parameter) => {
          const [{ node }, { name }] = [parameter, parameter.described];
          const byItself = own.find((write) => classesIn(parameter).some((owner) => encloses(owner, write.node)));
          if (byItself !== undefined)
            return report(
              byItself,
              `this changes an instance that \`${method}\` has received as a copy`,
              "if the application keeps the object, pass it as a handle, whose type has only methods. Otherwise pass data, and create the instance in the service.",
              [],
            );
          const current = new CurrentArgument(facts, code, object);
          return report(
            own.find((write) => current.mayBeChangedBy(write)),
            `\`${method}\` changes its argument \`${name}\`, which is a copy`,
            "return the new data instead. If the caller need not see the change, make it in a copy, as in `{ ...team, id }`, `list.toSorted()` or `structuredClone(team)`, and read the key from the parameter itself.",
            cloneArgument(facts, code, node, own),
          );
        }),
    );
  });
  return [...distinctBy(found, ({ span }) => JSON.stringify(span)), ...findReceivedBuffers(facts)];
}

/** An object whose methods change it, such as a client, is meant to be shared, even after the call. */
function classesIn({ classes, parts = [] }: ServiceParameter): readonly ts.Node[] {
  return [...classes, ...parts.flatMap(classesIn)];
}

/** The copy of a typed array has only its own bytes, so code may use `buffer` only together with the array's bounds. */
function findReceivedBuffers(facts: ServiceFacts): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  return [...facts.pointsTo.heap.values].flatMap(([array, values]) => {
    const { parent: read } = array;
    const isRead = ts.isPropertyAccessExpression(read) && /^(?:buffer|byteOffset)$/.test(read.name.text);
    if (!isRead || ![...values].some(isReceived) || isBounded(read, facts)) return [];
    if (checker.getSymbolAtLocation(read)?.declarations?.some(isOfStandardLibrary) !== true) return [];
    const message = `the copy of a typed array has another \`${read.name.text}\``;
    return createDiagnostic("RVN121", message, spanOf(read, root), {
      label: "the original may be a part of a larger buffer",
      help: "use the array itself, or pass its bounds too, as in `new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)`.",
    });
  });
}

function isBounded({ parent, expression: array }: ts.PropertyAccessExpression, facts: ServiceFacts): boolean {
  const call = ts.findAncestor(parent, ts.isCallOrNewExpression);
  if (call === undefined) return false;
  const reads = (part: ts.Node | undefined, name: string): boolean =>
    (part === undefined ? [] : nodesIn(part))
      .filter(ts.isPropertyAccessExpression)
      .some((read) => read.name.text === name && areAlike(read.expression, array, facts.service.open.checker));
  const parts = [call.expression, ...(call.arguments ?? [])];
  const at = parts.findIndex((part) => reads(part, "buffer"));
  // A `DataView` throws beyond the end of the copy.
  const hasEnd = parts.length > at + 2 || facts.libraryNameOf(call.expression) === "DataView";
  return at >= 0 && hasEnd && reads(parts[at + 1], "byteOffset");
}

/** `structuredClone` drops the class of an instance, and that of a Buffer. */
function survivesClone(root: ts.Type, checker: ts.TypeChecker): boolean {
  const types = new Set([root]);
  for (const type of types) {
    const { name = "", flags = 0 } = type.getSymbol() ?? {};
    if (name === "Buffer" || flags & ts.SymbolFlags.Class || types.size > 1000) return false;
    const isCollection = isListType(type, checker) || /^(?:Readonly)?(?:Map|Set)$/.test(name);
    let parts: readonly ts.Type[] = [];
    if (type.isUnion()) parts = type.types;
    else if (isCollection) parts = checker.getTypeArguments(type as ts.TypeReference);
    else if (!isScalar(type) && type.getCallSignatures().length === 0) parts = valueTypesOf(type, checker);
    for (const part of parts) types.add(part);
  }
  return true;
}

function cloneReply(facts: ServiceFacts, { parent: reply }: ts.Node): readonly Fix[] {
  const { checker } = facts.service.open;
  if (!ts.isAwaitExpression(reply) || !survivesClone(checker.getTypeAtLocation(reply), checker)) return [];
  const insert = (at: number, text: string): Fix["edits"][number] => editOf(facts, reply, at, at, text);
  return [{ ...COPY, edits: [insert(reply.getStart(), "structuredClone("), insert(reply.end, ")")] }];
}

/** The properties that no code changes are still read from the parameter, because one of them may be the key. */
function cloneArgument(
  facts: ServiceFacts,
  { body }: FunctionCode,
  parameter: ts.ParameterDeclaration,
  writes: readonly SideEffect[],
): readonly Fix[] {
  const { checker } = facts.service.open;
  const first = ts.isBlock(body) ? body.statements[0] : undefined;
  const isClonable = survivesClone(checker.getTypeAtLocation(parameter), checker);
  if (first === undefined || !ts.isIdentifier(parameter.name) || !isClonable) return [];
  const [name, file] = [parameter.name.text, body.getSourceFile()];
  let copy = `${name}Copy`;
  while (file.text.includes(copy)) copy += "_";
  const isConstantPart = ({ parent }: ts.Node): boolean => {
    if (!ts.isPropertyAccessExpression(parent) || /^(?:length|size)$/.test(parent.name.text)) return false;
    if (writes.some((write) => (write.name ?? parent.name.text) === parent.name.text)) return false;
    return isScalar(checker.getTypeAtLocation(parent)) || (isAccess(parent.parent) && isConstantPart(parent));
  };
  const renamed = nodesIn(body)
    .filter(ts.isIdentifier)
    .filter((use) => isReference(use) && facts.pointsTo.variables.meaningOf(use) === parameter && !isConstantPart(use))
    .map((use) =>
      editOf(
        facts,
        use,
        use.getStart(),
        use.end,
        ts.isShorthandPropertyAssignment(use.parent) ? `${name}: ${copy}` : copy,
      ),
    );
  const gap = /\s*$/.exec(file.text.slice(first.pos, first.getStart()))?.[0] ?? "";
  const declaration = editOf(facts, body, first.pos, first.pos, `${gap}const ${copy} = structuredClone(${name});`);
  return [{ ...COPY, edits: [declaration, ...renamed] }];
}
