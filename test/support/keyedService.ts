/** A keyed service with one request, and a plan that partitions it. */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { cached } from "../../plugin/model/lookUp.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { toChecked } from "./fixtures.ts";
import { SHORT_BUDGET, verifyGenerated } from "./generatedClients.ts";
import { openInMemory } from "./openInMemory.ts";

export interface Service {
  readonly top?: string;
  readonly fields?: string;
  readonly body: string;
}

export function filesOf({ top = "", fields = "", body }: Service): Record<string, string> {
  return {
    "protocol.ts": `
import { Ask, Durable, Role, sink } from "riven";
import { randomInt, randomUUID } from "node:crypto";
${top}
@Role({ external: true }) export abstract class Web {}
@Role() export class Service {
  private readonly counts = new Map<string, number>();
  ${fields}
  @Ask() async h(m: { k: string; n: number }): Promise<unknown> { ${body} }
}`,
    "riven.plan.ts": `
import { plan } from "riven";
import { Service } from "./protocol.ts";
export default plan(Service, { main: { by: "k", into: 2 } });`,
  };
}

const PACKAGES = `declare module "pino" {
  export interface Logger { child(fields: object): Logger; info(value: unknown): void }
  export function pino(): Logger;
}
declare module "node:async_hooks" { export class AsyncLocalStorage<T> { getStore(): T | undefined } }
declare module "uuid" { export function v4(): string; }
`;

/** The compiler recognises the logger of NestJS by the path of its declaration. */
const NEST = `declare module "@nestjs/common" {
  export class Logger { constructor(context: string); log(value: unknown): void }
  export class NotFoundException extends Error { constructor(response?: unknown); }
  export enum HttpStatus { OK = 200, UNKNOWN }
  export let statuses: typeof HttpStatus;
}`;

export function codesOf(service: Service): readonly string[] {
  return [...new Set(diagnosticsOf(service).map(({ code }) => code))].filter((code) => code !== "RVN186");
}

export const COUNT = "this.counts.set(m.k, (this.counts.get(m.k) ?? 0) + 1);";

export function diagnosticsOf(service: Service, hasPlan = true): readonly Diagnostic[] {
  const files = Object.entries(filesOf(service)).filter(([name]) => hasPlan || name === "protocol.ts");
  return compileService(Object.fromEntries(files)).diagnostics;
}

/** Tests use one service as the twin of several others, and then verify it. */
const results = new Map<string, CompileResult>();

function compileService(files: Record<string, string>): CompileResult {
  const text = Object.values(files).join("\n");
  // Ambient declarations need a type checker of their own.
  const usesPackages = /"(pino|uuid|node:async_hooks|@nestjs\/common)"/.test(text);
  const packages = usesPackages ? { "packages.d.ts": PACKAGES, "@nestjs/common/index.d.ts": NEST } : {};
  return cached(results, text, () => compileProject(openInMemory({ ...files, ...packages })));
}

export const clocked = (parameters: string, reading: string): Service => ({
  fields: `constructor(${parameters}) {}`,
  body: `this.counts.set(m.k, ${reading}); return this.counts.get(m.k);`,
});
export const NOW = clocked("private readonly now: () => number = Date.now", "this.now()");

export const returning = (value: string): Service => ({ body: `${COUNT} return ${value};` });

/** An idiom that the compiler partitions, a similar one that it must report, and a part of the reported code. */
export type Twins = [idiom: string, accepted: Service, twin: Service, code: string];

export function expectTwins(...[, accepted, twin, code]: Twins): void {
  expect([codesOf(accepted), codesOf(twin)]).toEqual([[], expect.arrayContaining([expect.stringContaining(code)])]);
}

export async function expectServiceVerified(name: string, service: Service): Promise<void> {
  const fixture = { name, files: filesOf(service) };
  const report = await verifyGenerated(fixture, toChecked(compileService(fixture.files)), SHORT_BUDGET);
  expect(report.counterexample).toBeUndefined();
  expect(report.runs).toBeGreaterThan(0);
}
