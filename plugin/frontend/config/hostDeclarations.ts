/**
 * Declares the Node globals and modules that protocols commonly misuse. This is enough for in-memory test projects to
 * type-check, and is 200 times smaller than @types/node.
 */
export const hostDeclarations = `
declare class TextEncoder { encode(text: string): Uint8Array }
declare class TextDecoder { decode(bytes: Uint8Array): string }
declare class URL {
  constructor(text: string, base?: string); toString(): string; toJSON(): string;
  href: string; origin: string; protocol: string; username: string; password: string; host: string; hostname: string;
  port: string; pathname: string; search: string; hash: string;
}
declare var console: Record<"log" | "info" | "warn" | "error" | "debug" | "trace", (...data: unknown[]) => void>;
declare var performance: { now(): number };
declare var process: {
  env: Record<string, string | undefined>; pid: number; argv: string[];
  exit(code?: number): never; hrtime: { bigint(): bigint }; nextTick(f: () => void): void; stdout: { write(text: string): boolean };
};
declare var crypto: { randomUUID(): string; getRandomValues<T extends Uint8Array>(array: T): T };
declare namespace NodeJS { interface Timeout { ref(): this; unref(): this; refresh(): this; close(): this } }
declare function setTimeout<A extends unknown[]>(f: (...args: A) => void, milliseconds?: number, ...args: A): NodeJS.Timeout;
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
declare module "node:timers/promises" { export function setTimeout(milliseconds: number): Promise<void> }
declare module "node:net" { export function connect(port: number): { write(text: string): boolean } }
declare module "net" { export * from "node:net" }
declare module "node:crypto" {
  export function randomUUID(): string;
  export function randomInt(max: number): number;
  export function randomBytes(size: number): Uint8Array;
  export function createHash(name: string): { update(text: string): { digest(encoding: "hex"): string } };
}
declare module "node:os" { export function hostname(): string }
`;
