/**
 * Gives the promises of a running service a type of their own, in the compiler's reading of an application only.
 * TypeScript's inference then follows them through variables, functions, containers and imports, and the mark ends
 * where the author declares a promise.
 */
import type { ts } from "ts-morph";

const MODULE = /\/runtime\/client\/deferredMethods\.(?:d\.)?ts$/;

/** A method that returns a promise in the class is not marked, because its callers are already written for one. */
const MARKED = `
  import type { Remote } from "./clientTypes.js";
  export interface Pending<T> extends Promise<T> { readonly "riven.pending"?: true }
  type IsAsync<Result> = unknown extends Result ? false : [Result] extends [PromiseLike<unknown>] ? true : false;
  type Marked<Method> = Method extends (...values: infer P) => Promise<infer T> ? (...values: P) => Pending<T> : never;
  export type DeferredMethods<R> = {
    readonly [H in keyof Remote<R>]: R[H & keyof R] extends (...values: never) => infer Result
      ? IsAsync<Result> extends true ? Remote<R>[H] : Marked<Remote<R>[H]>
      : never;
  };`;

/** Returns the text that replaces a module of the runtime. */
export function markedText(path: string): string | undefined {
  return MODULE.test(path) ? MARKED : undefined;
}

const ENTRY = /\/runtime\/(?:entry\/(?:index|eager|deferred)|threads\/serviceOptions)\.(?:d\.)?ts$/;
const OF_SERVICE = /\/(?:entry\/\w+|client\/serviceHandle|threads\/serviceOptions)\.(?:d\.)?ts$/;

/** Tests for an import of the runtime's entry that the type of `service` does not need. Those lead to hundreds of files. */
export function isBesideService(path: string, importer: string): boolean {
  return ENTRY.test(importer) && !OF_SERVICE.test(path);
}

export function hasMarks(program: ts.Program): boolean {
  return program.getSourceFiles().some(({ fileName }) => MODULE.test(fileName));
}

export function isMarked(type: ts.Type): boolean {
  const symbol = type.getSymbol();
  return symbol?.name === "Pending" && MODULE.test(symbol.declarations?.[0]?.getSourceFile().fileName ?? "");
}
