/** The members that later editions than ES2023 have added. */
const NEWER_MEMBERS = `
interface Map<K, V> { getOrInsert(key: K, value: V): V; getOrInsertComputed(key: K, f: (key: K) => V): V }
interface MapConstructor { groupBy<K, T>(items: Iterable<T>, f: (item: T, index: number) => K): Map<K, T[]> }
interface ObjectConstructor { groupBy<T>(items: Iterable<T>, f: (item: T, index: number) => string | number): Record<string, T[]> }
interface SetLike<T> { readonly size: number; has(member: T): boolean; keys(): Iterator<T> }
interface Set<T> {
  union(other: SetLike<T>): Set<T>; intersection(other: SetLike<T>): Set<T>; difference(other: SetLike<T>): Set<T>;
  symmetricDifference(other: SetLike<T>): Set<T>; isSubsetOf(other: SetLike<T>): boolean;
  isSupersetOf(other: SetLike<T>): boolean; isDisjointFrom(other: SetLike<T>): boolean;
}
interface IteratorObject<T, TReturn, TNext> {
  toArray(): T[]; forEach(f: (item: T, index: number) => void): void; find(f: (item: T, index: number) => unknown): T | undefined;
  some(f: (item: T, index: number) => unknown): boolean; every(f: (item: T, index: number) => unknown): boolean;
  reduce(f: (sum: T, item: T, index: number) => T): T; reduce<U>(f: (sum: U, item: T, index: number) => U, initial: U): U;
  map<U>(f: (item: T, index: number) => U): IteratorObject<U>; filter(f: (item: T, index: number) => unknown): IteratorObject<T>;
  flatMap<U>(f: (item: T, index: number) => Iterable<U> | Iterator<U>): IteratorObject<U>;
  take(count: number): IteratorObject<T>; drop(count: number): IteratorObject<T>;
}
interface String { isWellFormed(): boolean; toWellFormed(): string }
interface RegExpConstructor { escape(text: string): string }
interface ErrorConstructor { isError(value: unknown): boolean }
interface PromiseConstructor { try<T, A extends unknown[]>(f: (...args: A) => T, ...args: A): Promise<Awaited<T>> }`;

/**
 * Declares the Node globals and modules that protocols commonly misuse. This is enough for in-memory test projects to
 * type-check, and is 200 times smaller than @types/node.
 */
export const hostDeclarations = `${NEWER_MEMBERS}
declare class TextEncoder { encode(text: string): Uint8Array }
declare class TextDecoder { decode(bytes: Uint8Array): string }
declare class URL {
  static canParse(text: string, base?: string): boolean; static parse(text: string): URL | null;
  constructor(text: string, base?: string); toString(): string; toJSON(): string;
  href: string; origin: string; protocol: string; username: string; password: string; host: string; hostname: string;
  port: string; pathname: string; search: string; hash: string; readonly searchParams: URLSearchParams;
}
declare class URLSearchParams {
  constructor(query?: string | Record<string, string>); toString(): string;
  get(name: string): string | null; getAll(name: string): string[]; has(name: string): boolean;
  set(name: string, value: string): void; append(name: string, value: string): void; delete(name: string): void;
  readonly size: number; sort(): void; forEach(f: (value: string, name: string) => void): void;
  keys(): ArrayIterator<string>; values(): ArrayIterator<string>; entries(): ArrayIterator<[string, string]>;
  [Symbol.iterator](): ArrayIterator<[string, string]>;
}
interface Buffer extends Uint8Array {
  toString(encoding?: string): string; equals(other: Uint8Array): boolean; compare(other: Uint8Array): number;
  subarray(start?: number, end?: number): Buffer; copy(target: Uint8Array, at?: number): number;
  readUInt32BE(at?: number): number; writeUInt32BE(value: number, at?: number): number;
}
declare var Buffer: {
  from(data: string | Uint8Array | readonly number[], encoding?: string): Buffer; alloc(size: number): Buffer;
  concat(parts: readonly Uint8Array[]): Buffer; isBuffer(value: unknown): value is Buffer;
  byteLength(text: string): number; compare(a: Uint8Array, b: Uint8Array): number;
};
declare function atob(text: string): string;
declare function btoa(text: string): string;
declare var console: Record<"log" | "info" | "warn" | "error" | "debug" | "trace" | "count", (...data: unknown[]) => void>;
interface ErrorConstructor { captureStackTrace(error: object, above?: unknown): void }
declare var performance: { now(): number };
declare var process: {
  env: Record<string, string | undefined>; pid: number; argv: string[];
  exit(code?: number): never; hrtime: { bigint(): bigint }; nextTick(f: () => void): void; stdout: { write(text: string): boolean };
};
declare var crypto: { randomUUID(): string; getRandomValues<T extends Uint8Array>(array: T): T };
declare namespace NodeJS { interface Timeout { ref(): this; unref(): this; refresh(): this; close(): this } }
declare function setTimeout<A extends unknown[]>(f: (...args: A) => void, milliseconds?: number, ...args: A): NodeJS.Timeout;
declare function setTimeout(f: (_: void) => void, milliseconds?: number): NodeJS.Timeout;
declare function setInterval(f: () => void, milliseconds?: number): NodeJS.Timeout;
declare function setImmediate(f: () => void): NodeJS.Timeout;
declare function clearTimeout(timer: unknown): void;
declare function clearImmediate(timer: unknown): void;
declare function clearInterval(timer: unknown): void;
declare function queueMicrotask(f: () => void): void;
declare function structuredClone<T>(value: T): T;
declare function fetch(url: string): Promise<{ text(): Promise<string> }>;
declare module "node:fs" {
  export function readFileSync(path: string, encoding: string): string;
  export function writeFileSync(path: string, text: string): void;
}
declare module "node:timers/promises" { export function setTimeout(milliseconds: number): Promise<void>; export function setImmediate(): Promise<void> }
declare module "node:net" { export function isIP(text: string): number; export function connect(port: number): { write(text: string): boolean } }
declare module "net" { export * from "node:net" }
declare module "node:crypto" {
  export function randomUUID(): string;
  export function randomInt(max: number): number;
  export function randomFillSync(bytes: Uint8Array): Uint8Array;
  export function randomBytes(size: number): Buffer;
  export function randomInt(min: number, max: number): number;
  interface Hash { update(data: string | Uint8Array): Hash; copy(): Hash; digest(): Buffer; digest(encoding: string): string }
  export function hash(name: string, data: string | Uint8Array, encoding?: string): string;
  export function createHash(name: string): Hash;
  export function createHmac(name: string, key: string | Uint8Array): Hash;
  interface Decipher { setAuthTag(tag: Uint8Array): void; update(data: string | Uint8Array, from: string | undefined, to: string): string; final(to: string): string }
  interface Cipher { update(data: string, from: string): Buffer; final(): Buffer; getAuthTag(): Buffer }
  export function createCipheriv(name: string, key: Uint8Array, nonce: Uint8Array): Cipher;
  export function createDecipheriv(name: string, key: Uint8Array, nonce: Uint8Array): Decipher;
  export class KeyObject { type: string; export(options: object): Buffer }
  export function createPrivateKey(key: string | object): KeyObject;
  export function createPublicKey(key: string | object): KeyObject;
  export function sign(algorithm: string | null, data: Uint8Array, key: string | KeyObject): Buffer;
  export function verify(algorithm: string | null, data: Uint8Array, key: string | KeyObject, signature: Uint8Array): boolean;
  export function timingSafeEqual(a: Uint8Array, b: Uint8Array): boolean;
  export function pbkdf2Sync(password: string, salt: string, iterations: number, length: number, digest: string): Buffer;
}
declare module "node:assert" {
  function assert(value: unknown, message?: string | Error): asserts value;
  export default assert;
}
declare module "node:events" {
  export class EventEmitter {
    on(name: string, listener: (...args: any[]) => unknown): this;
    once(name: string, listener: (...args: any[]) => unknown): this;
    emit(name: string, ...args: unknown[]): boolean;
    setMaxListeners(count: number): this;
  }
}
declare module "node:os" { export function hostname(): string; export function freemem(): number }
`;
