/** Describes the value that a field starts with, for rules that count it as the field's first write. */
import {
  Node,
  VariableDeclarationKind,
  type CallExpression,
  type Expression,
  type NewExpression,
  type ObjectLiteralExpression,
} from "ts-morph";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { isLanguageLibrary } from "../lower/libraries.ts";
import { declarationOf } from "../lower/names.ts";
import type { FieldDeclaration } from "./readFields.ts";
import { literalName, literalOf, withoutAssertions } from "../syntax/literalOf.ts";
import { latticeOf } from "../syntax/riven/rivenTypes.ts";

/** The maximum length of a chain of constants and functions to follow. */
const MAX_DEPTH = 4;

const UNDEFINED: Term = { kind: "literal", value: undefined };

interface Reading {
  readonly unknown: Term;
  readonly depth: number;
}

/** Returns the term for `Field.initial`. */
export function readInitialValue(field: FieldDeclaration, span: Span): Term {
  const unknown: Term = {
    kind: "opaque",
    id: 0,
    inputs: undefined,
    why: "an initial value that is not written out",
    span,
  };
  // The caller of the constructor may replace a parameter's default.
  if (Node.isParameterDeclaration(field)) return unknown;
  const initializer = field.getInitializer();
  return initializer === undefined ? UNDEFINED : read(initializer, { unknown, depth: MAX_DEPTH });
}

function read(node: Node, reading: Reading): Term {
  if (!Node.isExpression(node) || reading.depth < 0) return reading.unknown;
  const bare = withoutAssertions(node);
  if (Node.isArrayLiteralExpression(bare)) return collectionOf(bare, reading, (element) => read(element, reading));
  if (Node.isObjectLiteralExpression(bare)) return readObject(bare, reading);
  if (Node.isNewExpression(bare)) return readNew(bare, reading);
  if (Node.isCallExpression(bare)) return readCall(bare, reading);
  const written = literalOf(bare);
  if (written.kind === "literal" && (typeof written.value !== "object" || written.value === null)) {
    return { kind: "literal", value: written.value };
  }
  const declaration = Node.isIdentifier(bare) ? declarationOf(bare) : undefined;
  if (declaration === undefined) return bare.getType().isUndefined() ? UNDEFINED : reading.unknown;
  // Other code may have filled a constant object, so only a primitive constant is known.
  const value = follow(constantValue(declaration), reading);
  return value.kind === "literal" ? value : reading.unknown;
}

function readObject(literal: ObjectLiteralExpression, reading: Reading): Term {
  const properties: readonly Node[] = literal.getProperties();
  const entries = properties.flatMap((property) => {
    if (!Node.isPropertyAssignment(property) && !Node.isShorthandPropertyAssignment(property)) return [];
    const name = literalName(property.getNameNode());
    return name === undefined ? [] : [[name, follow(property.getInitializer(), reading, 0)] as const];
  });
  if (entries.length < properties.length) return reading.unknown;
  // A lookup by an arbitrary string also finds what the object inherits, such as `constructor`.
  const inherits = literal.getContextualType()?.getNonNullableType().getStringIndexType() !== undefined;
  return { kind: "record", spreads: inherits ? [reading.unknown] : [], fields: Object.fromEntries(entries) };
}

function readNew(node: NewExpression, reading: Reading): Term {
  const [source] = node.getArguments();
  const kind = latticeOf(node.getType()) ?? libraryName(node.getExpression());
  if (kind === "Map") return collectionOf(source, reading, (pair) => valueOfPair(pair, reading));
  if (kind === "Set" || kind === "GrowSet") return collectionOf(source, reading, (member) => read(member, reading));
  const startsEmpty =
    kind === "GrowMap" ||
    (source === undefined && (kind === "Counter" || kind === "Tally" || kind === "Once" || kind === "Array"));
  return startsEmpty ? collection([]) : reading.unknown;
}

/** Reads `Object.create(null)`, and calls of functions that only return a value. */
function readCall(call: CallExpression, reading: Reading): Term {
  const callee = call.getExpression();
  if (Node.isPropertyAccessExpression(callee)) {
    const isCreate = libraryName(callee.getExpression()) === "Object" && callee.getName() === "create";
    return isCreate && call.getArguments().every((argument) => Node.isNullLiteral(argument))
      ? collection([])
      : reading.unknown;
  }
  const declaration = Node.isIdentifier(callee) ? declarationOf(callee) : undefined;
  const made = Node.isFunctionDeclaration(declaration) ? declaration : constantValue(declaration);
  const body = Node.isFunctionDeclaration(made) || Node.isArrowFunction(made) ? made.getBody() : undefined;
  if (!Node.isBlock(body)) return follow(body, reading);
  const [first] = body.getStatements();
  return follow(Node.isReturnStatement(first) ? first.getExpression() : undefined, reading);
}

function follow(node: Node | undefined, reading: Reading, steps = 1): Term {
  return node === undefined ? reading.unknown : read(node, { ...reading, depth: reading.depth - steps });
}

function constantValue(declaration: Node | undefined): Expression | undefined {
  if (!Node.isVariableDeclaration(declaration)) return undefined;
  const isConstant = declaration.getVariableStatement()?.getDeclarationKind() === VariableDeclarationKind.Const;
  return isConstant ? declaration.getInitializer() : undefined;
}

function libraryName(expression: Expression): string | undefined {
  const declaration = Node.isIdentifier(expression) ? declarationOf(expression) : undefined;
  return declaration !== undefined && isLanguageLibrary(declaration) ? expression.getText() : undefined;
}

function collectionOf(source: Node | undefined, reading: Reading, valueOf: (element: Node) => Term): Term {
  const elements = source === undefined ? [] : elementsOf(source);
  return elements === undefined ? reading.unknown : collection(elements.map(valueOf));
}

function valueOfPair(pair: Node, reading: Reading): Term {
  return follow(elementsOf(pair)?.[1], reading, 0);
}

function elementsOf(node: Node): readonly Node[] | undefined {
  const bare = Node.isExpression(node) ? withoutAssertions(node) : node;
  const elements = Node.isArrayLiteralExpression(bare) ? bare.getElements() : undefined;
  return elements?.some(Node.isSpreadElement) === false ? elements : undefined;
}

function collection(values: readonly Term[]): Term {
  return { kind: "record", spreads: [], fields: Object.fromEntries(values.entries()) };
}
