/**
 * Keeps the type of a service in the variables, fields and parameters that receive it under another type: `any`, as in
 * JavaScript, or an interface whose methods return ordinary promises.
 */
import { ts } from "ts-morph";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isWrapper, referencedSymbol } from "../syntax/references.ts";
import type { PendingTypes } from "./pendingTypes.ts";

export class ReceivedValues {
  /** By declaration, the type of the first such value. */
  readonly received = new Map<ts.Node, ts.Type>();
  readonly #checker: ts.TypeChecker;
  readonly #types: PendingTypes;

  constructor(checker: ts.TypeChecker, types: PendingTypes) {
    this.#checker = checker;
    this.#types = types;
  }

  note(declaration: ts.Node | undefined, type: ts.Type): void {
    if (declaration === undefined || declaration.getSourceFile().isDeclarationFile) return;
    const declared = this.#checker.getTypeAtLocation(declaration).getNonNullableType();
    const isInterface = declared.getProperties().length > 0 && !this.#types.holds(type);
    const hasLostMark = isAny(declared) || (isInterface && !this.#types.leadsTo(declared));
    if (hasLostMark && !this.received.has(declaration)) this.received.set(declaration, type);
  }

  typeOf(node: ts.Node): ts.Type {
    const recovered = this.#recover(node);
    return recovered !== undefined && this.#types.leadsTo(recovered)
      ? recovered
      : this.#checker.getTypeAtLocation(node);
  }

  declarationOf(node: ts.Node): ts.Declaration | undefined {
    const checker = this.#checker;
    const symbol = ts.isIdentifier(node) ? referencedSymbol(node, checker) : checker.getSymbolAtLocation(node);
    return resolveAlias(symbol, checker)?.valueDeclaration;
  }

  #recover(node: ts.Node): ts.Type | undefined {
    const checker = this.#checker;
    if (ts.isAssertionExpression(node)) return this.typeOf(node.expression);
    if (isWrapper(node)) return this.#recover(node.expression);
    if (ts.isCallExpression(node)) return this.#recover(node.expression)?.getCallSignatures()[0]?.getReturnType();
    if (ts.isAwaitExpression(node)) {
      const promise = this.#recover(node.expression);
      return promise && checker.getAwaitedType(promise);
    }
    const received = this.received.size === 0 ? undefined : this.received.get(this.declarationOf(node) ?? node);
    if (received !== undefined || !ts.isPropertyAccessExpression(node)) return received;
    const property = this.#recover(node.expression)?.getNonNullableType().getProperty(node.name.text);
    return property && checker.getTypeOfSymbol(property);
  }
}

/** Holds also for a type that the program has not read. */
export function isAny({ flags }: ts.Type): boolean {
  return (flags & ts.TypeFlags.Any) !== 0;
}
