/** Finds the parts of a value that stay in the state. The application's write to its copy of those would be lost. */
import { ts } from "ts-morph";
import type { PartsByName, StateParts } from "../../../decorators/plainService.ts";
import { unwrapped } from "../syntax/references.ts";
import { returnedBy } from "../syntax/walk.ts";
import { isScalar, membersOf } from "../types/typeKinds.ts";
import type { ServiceFacts } from "./facts.ts";
import { nameOf } from "./pointsTo/evaluate.ts";
import { ELEMENTS, HIDDEN, KEYS, reachableFrom, type AbstractObject, type Values } from "./pointsTo/heap.ts";
import { isCode, type FunctionCode } from "./serviceClass.ts";

/** Below this depth, as in a recursive type, whatever may hold state counts as state. */
const DEEPEST = 6;
const CHOOSING = new Set([ts.SyntaxKind.QuestionQuestionToken, ts.SyntaxKind.BarBarToken]);

/** The analysis takes a string from the library, such as a drawn id, for an object. */
export function withoutPrimitives(
  parts: StateParts,
  types: readonly ts.Type[],
  checker: ts.TypeChecker,
): StateParts | undefined {
  const objects = types.flatMap(membersOf).filter((type) => !isScalar(type));
  if (objects.length === 0) return undefined;
  if (parts === true) return true;
  const typeAt = (type: ts.Type, name: string | null): ts.Type => {
    const property = name === null ? undefined : type.getProperty(name);
    const element = checker.isArrayLikeType(type) ? type.getNumberIndexType() : undefined;
    return (property && checker.getTypeOfSymbol(property)) ?? element ?? checker.getUnknownType();
  };
  return withParts(
    parts.map(([name, inner]) => [
      name,
      withoutPrimitives(
        inner,
        objects.map((type) => typeAt(type, name)),
        checker,
      ),
    ]),
  );
}

type Alternatives = readonly (readonly [name: string | null, parts: StateParts | undefined])[];

export function merge(alternatives: readonly (StateParts | undefined)[]): StateParts | undefined {
  return alternatives.includes(true) || mergeByName(alternatives.filter((parts) => typeof parts === "object").flat());
}

export function mergeByName(all: Alternatives): PartsByName | undefined {
  const groups = [...Map.groupBy(all, ([name]) => name)];
  return withParts(groups.map(([name, group]) => [name, merge(group.map(([, parts]) => parts))]));
}

export function withParts(all: Alternatives): PartsByName | undefined {
  const found = all.flatMap(([name, parts]) => (parts === undefined ? [] : [[name, parts] as const]));
  return found.length === 0 ? undefined : found;
}

export class PartSearch {
  readonly #entered = new Set<ts.Node>();

  constructor(
    private readonly facts: ServiceFacts,
    private readonly retained: ReadonlySet<AbstractObject>,
  ) {}

  /** One site may create both entries and copies of them, so the syntax decides wherever it shows a new object. */
  inExpression(written: ts.Expression): StateParts | undefined {
    const { facts } = this;
    const node = unwrapped(written);
    const values = facts.valuesOf(node);
    if (values.length === 0 || isScalar(facts.service.open.checker.getTypeAtLocation(node))) return undefined;
    const inAll = (nodes: readonly ts.Expression[]): StateParts | undefined =>
      merge(nodes.map((inner) => this.inExpression(inner)));
    if (ts.isAwaitExpression(node)) return this.inExpression(node.expression);
    if (ts.isConditionalExpression(node)) return inAll([node.whenTrue, node.whenFalse]);
    if (ts.isBinaryExpression(node) && CHOOSING.has(node.operatorToken.kind)) return inAll([node.left, node.right]);
    if (ts.isObjectLiteralExpression(node)) return this.#inLiteral(node, values);
    // The constructor of a class may store its instance.
    const isNew = (object: AbstractObject): boolean => object.node === node && facts.classesOf(object).length === 0;
    if (values.every(isNew)) return withParts(this.#inCells(values, 0));
    const parts = this.inObjects(values);
    const helper = parts === true ? this.#helperOf(node) : undefined;
    if (helper === undefined) return parts;
    this.#entered.add(helper);
    const returned = inAll(returnedBy(helper));
    this.#entered.delete(helper);
    return returned;
  }

  #inLiteral({ properties }: ts.ObjectLiteralExpression, values: Values): StateParts | undefined {
    const last = properties.slice(properties.findLastIndex(ts.isSpreadAssignment) + 1).filter(ts.isPropertyAssignment);
    return withParts(
      this.#inCells(values, 0).map(([name, parts]) => {
        const property = last.find((candidate) => nameOf(candidate.name) === name);
        return [name, property && parts ? this.inExpression(property.initializer) : parts];
      }),
    );
  }

  /** Returns the function whose result is that of a call. */
  #helperOf(node: ts.Node): FunctionCode | undefined {
    if (!ts.isCallExpression(node) || this.#entered.size > DEEPEST) return undefined;
    const [only, other] = this.facts.pointsTo.heap.callees.get(node) ?? [];
    const isDirect =
      other === undefined && only === this.facts.service.open.checker.getResolvedSignature(node)?.declaration;
    return isCode(only) && isDirect && !only.asteriskToken ? only : undefined;
  }

  inObjects(values: Values, depth = 0): StateParts | undefined {
    // A promise stands beside its value, and is no part of a result.
    const objects = values.filter(({ name }) => name !== "Promise");
    const isRetained = (object: AbstractObject): boolean => this.retained.has(object);
    if (![...reachableFrom(objects)].some(isRetained)) return undefined;
    return depth > DEEPEST || objects.some(isRetained) || withParts(this.#inCells(objects, depth));
  }

  #inCells(objects: Values, depth: number): Alternatives {
    const cells = objects
      .flatMap(({ cells }) => [...cells])
      .filter(([name]) => name === KEYS || !name.startsWith(HIDDEN));
    const byName = Map.groupBy(cells, ([name]) => (name === ELEMENTS || name === KEYS ? null : name));
    const inCells = (held: typeof cells): StateParts | undefined =>
      this.inObjects([...new Set(held.flatMap(([, { values }]) => [...values]))], depth + 1);
    return [...byName].map(([name, held]) => [name, inCells(held)]);
  }
}
