/** Decides whether a method that only reads has the same result on copies of the entries of a field. */
import { ts } from "ts-morph";
import { isAccess } from "../../desugar/nodes.ts";
import { isOfStandardLibrary } from "../../syntax/isOfStandardLibrary.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isCallableType } from "../../types/typeKinds.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName } from "../pointsTo/evaluate.ts";
import { ELEMENTS, reachableFrom, type Values } from "../pointsTo/heap.ts";
import type { ServiceSignatures } from "../signatures.ts";
import { encloses } from "./uses.ts";

export function hasCopyableEntries(
  facts: ServiceFacts,
  signatures: ServiceSignatures,
  field: string,
  method: ts.Node,
): boolean {
  const [type, entries] = [typeOfField(facts, field), entriesOf(facts, field)];
  const { blocker, classes } = signatures.copying(type, true);
  // An interface may hide an instance of a class, whose copy would lack its methods.
  if (blocker === undefined && facts.holdsOnlyData(entries, classes)) {
    for (const owner of classes) signatures.classes.add(owner);
    return true;
  }
  // The copy of any other instance is a record of its fields.
  const flattened = [...reachableFrom(entries)].flatMap((object) => facts.classesOf(object));
  return (
    facts.holdsOnlyData(entries, flattened) &&
    hasDataFields(type, signatures, facts.service.open.checker, new Set()) &&
    !needsClasses(facts, method, flattened)
  );
}

/** For a subclass, it returns the type of the Map or the Set which that extends. */
function typeOfField({ service, holders }: ServiceFacts, field: string): ts.Type {
  const { checker } = service.open;
  const propertyOf = (owner: ts.Type, name: string): ts.Type => {
    const symbol = owner.getProperties().find((property) => ts.symbolName(property) === name);
    return symbol === undefined ? checker.getUnknownType() : checker.getTypeOfSymbol(symbol);
  };
  const type = field.split(".").reduce(propertyOf, checker.getTypeAtLocation(service.node));
  const [visit] = holders.has(field) ? propertyOf(type, "forEach").getCallSignatures() : [];
  const [callback] = visit?.parameters.flatMap((symbol) => checker.getTypeOfSymbol(symbol).getCallSignatures()) ?? [];
  const whole = callback?.parameters[2];
  return whole === undefined ? type : checker.getTypeOfSymbol(whole);
}

function entriesOf(facts: ServiceFacts, field: string): Values {
  const values = facts.fieldValues(field);
  return facts.holders.has(field) ? values.flatMap(({ cells }) => [...(cells.get(ELEMENTS)?.values ?? [])]) : values;
}

/** Tests whether a value is data, but for the methods and the `#` fields of the project's classes. */
function hasDataFields(
  type: ts.Type,
  signatures: ServiceSignatures,
  checker: ts.TypeChecker,
  seen: Set<ts.Type>,
): boolean {
  const next = (part: ts.Type): boolean => hasDataFields(part, signatures, checker, seen);
  if (seen.has(type) || signatures.copying(type, true).blocker === undefined) return true;
  // A generic type may unfold without end.
  if (seen.add(type).size > 100 || isCallableType(type)) return false;
  if (type.isUnion()) return type.types.every(next);
  const symbol = type.getSymbol();
  const declarations = symbol?.declarations ?? [];
  if (
    checker.isTupleType(type) ||
    (/^(?:Readonly)?(?:Array|Map|Set)$/.test(symbol?.name ?? "") && declarations.some(isOfStandardLibrary))
  )
    return checker.getTypeArguments(type as ts.TypeReference).every(next);
  const isDeclaredOutside = (node: ts.Node): boolean => node.getSourceFile().isDeclarationFile;
  const properties = type.getProperties();
  if (properties.some((property) => property.declarations?.some(isDeclaredOutside))) return false;
  const fields = properties.filter(
    (property) => property.flags & ts.SymbolFlags.Property && !ts.symbolName(property).startsWith("#"),
  );
  const indexed = checker.getIndexInfosOfType(type).map((index) => index.type);
  return [...indexed, ...fields.map((property) => checker.getTypeOfSymbol(property))].every(next);
}

/** Tests whether some code may run a member of the classes, or look at the class of an object. */
function needsClasses(facts: ServiceFacts, method: ts.Node, classes: readonly ts.Node[]): boolean {
  const looksAtClass = (node: ts.Node): boolean => {
    if (ts.isBinaryExpression(node)) return /^in(?:stanceof)?$/.test(node.operatorToken.getText());
    if (isAccess(node) && /^(?:constructor|getPrototypeOf)$/.test(accessedName(node) ?? "")) return true;
    // The code of a `pure` function is not followed, and a method may be taken without a call.
    return facts
      .valuesOf(node)
      .some(({ kind, name, node: code }) => name === "pure" || (kind === "function" && isMember(code)));
  };
  const isMember = (code: ts.Node): boolean => classes.some((owner) => encloses(owner, code));
  return facts.codeRunBy(method).some((code) => isMember(code) || nodesIn(code).some(looksAtClass));
}
