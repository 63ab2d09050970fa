import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { requireStateless } from "../../../plugin/link/requireStateless.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-stateless-"));
const ANALYSED = ["service.ts", "library.d.ts"].map((name) => join(folder, name));
const COUNTER = "let count = 0; export const next = () => count++;";

afterAll(() => rmSync(folder, { recursive: true }));

function check(text: string, name = "rates.prod.ts"): void {
  writeFileSync(join(folder, name), text);
  requireStateless([join(folder, name)], ANALYSED);
}

it.each([
  "export const FEE: number = 30;",
  'export const URL = process.env.URL ?? "none", PORT = Number(process.env.PORT);',
  'export * from "./base.js"; export enum Plan { Free, Paid }',
  "export const RATES = Object.freeze({ a: { b: [1] } });",
  "const RATES = { a: 1 } as const; export { RATES }; export default RATES;",
  "const RATES = { a: { fee: 1 } }; export const fee = (key: 'a') => RATES[key]!.fee;",
  'const FREE = new Set(["a"]); export const isFree = (key: string) => FREE.has(key);',
  "export function sum(all: number[]) { let total = 0; for (const each of all) total += each; return total; }",
  "export class Refused extends Error { readonly codes = new Array<number>(); static of() { return new Refused(); } }",
])("accepts %s", (text) => {
  expect(() => check(text)).not.toThrow();
});

it.each([
  COUNTER,
  "const seen = new Set<string>(); export const see = (key: string) => seen.add(key).size;",
  "const all: number[] = []; export const add = () => all.push(1);",
  "const state = { count: 0 }; export const next = () => state.count++;",
  "const state = { inner: { count: 0 } }; export function next() { const { inner } = state; return inner.count++; }",
  "const state = { inner: { count: 0 } }; export function next() { const own = state.inner; return own.count++; }",
  "const state = { count: 0 }; const same = state; export const next = () => Object.assign(same, { count: 1 });",
  "export const counter = { count: 0, next() { return this.count++; } };",
  "export const next = (() => { let count = 0; return () => count++; })();",
  "export class Ids { static count = 0; static next() { return this.count++; } }",
  "export const next = () => (globalThis as any).count++;",
  "export const SECRET = Math.random();",
  "const WORD = /a/g; export const has = (text: string) => WORD.test(text);",
])("refuses %s", (text) => {
  expect(() => check(text)).toThrow(/rates\.prod\.ts:1 may keep state/);
});

it("leaves an analysed module, its compiled form and a declared library to the analysis", () => {
  for (const name of ["service.ts", "service.js", "library.js"]) expect(() => check(COUNTER, name)).not.toThrow();
  expect(() => check(COUNTER, "rates.prod.js")).toThrow("may keep state");
});
