/** Each idiom of a keyed service that the compiler partitions has a twin that it must report. */
import { openInMemory } from "../../../plugin/frontend/project/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";

afterAll(removeScratchFolder);

interface Service {
  readonly top?: string;
  readonly fields?: string;
  readonly body: string;
}

function filesOf({ top = "", fields = "", body }: Service): Record<string, string> {
  return {
    "protocol.ts": `
import { Ask, Durable, Role, sink } from "riven";
import { randomUUID } from "node:crypto";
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
declare module "@nestjs/common" {
  export class NotFoundException extends Error { constructor(response?: unknown); }
}`;

function codesOf(service: Service): readonly string[] {
  const { diagnostics } = compileProject(openInMemory({ ...filesOf(service), "packages.d.ts": PACKAGES }));
  return [...new Set(diagnostics.map(({ code }) => code))].filter((code) => code !== "RVN186");
}

const COUNT = "this.counts.set(m.k, (this.counts.get(m.k) ?? 0) + 1);";

const money = (members = ""): Service => ({
  top: `export class Money {
    static readonly ZERO = new Money(0);
    private constructor(public cents: number) {}
    plus(cents: number): Money { return new Money(this.cents + cents); }
    ${members}
  }
  export class Account { balance = Money.ZERO; }`,
  fields: "@Durable({ classes: () => [Account, Money] }) private readonly accounts = new Map<string, Account>();",
  body: `if (!this.accounts.has(m.k)) this.accounts.set(m.k, new Account());
    const account = this.accounts.get(m.k)!;
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    if (m.n > 1) account.balance = account.balance.plus(m.n);
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    return account.balance.cents;`,
});

const missing = (argument: string, result: string): Service => ({
  top: 'import { NotFoundException } from "@nestjs/common";',
  body: `try { if (!this.counts.has(m.k)) throw new NotFoundException(${argument}); }
    catch (e) { ${COUNT} return e instanceof NotFoundException && ${result}; }
    throw new NotFoundException();`,
});

const child = (logger: string): Service => ({
  top: `import { pino } from "pino"; export const log = ${logger};`,
  fields: "private readonly log = log.child({ role: 1 });",
  body: `${COUNT} this.log.info(this.counts.size); return 0;`,
});

const logged = (callback: string): Service => ({
  fields: "private readonly stats = { hits: 0 };",
  body: `${COUNT} this.stats.hits++; return await Promise.reject(new Error("lost")).catch(${callback});`,
});

const injected = (key: string): Service => ({
  top: `export class Store {
    private readonly data = new Map<string, number>();
    add(key: string, n: number): number { return this.data.set(key, (this.data.get(key) ?? 0) + n).get(key)!; }
  }`,
  fields: "@Durable() private readonly store: Store; constructor(store = new Store()) { this.store = store; }",
  body: `return this.store.add(${key}, m.n);`,
});

const keyed = (key: string): Service => ({
  body: `this.counts.set(${key}, m.n); return this.counts.has(JSON.stringify([m.k, "a"]));`,
});

it.each<[idiom: string, accepted: Service, twin: Service, code: string]>([
  ["a static instance", money(), money("clear(): void { this.cents = 0; }"), "RVN106"],
  ["a durable store that may be injected", injected("m.k"), injected('"all"'), "RVN301"],
  ["an exception of NestJS", missing("m.k", "e.message"), missing("{ message: m.k }", "e.message"), "RVN315"],
  ["the name of such an exception", missing("m.k", "e.name"), missing("m.k", "e.stack"), "RVN315"],
  ["its text", missing("m.k", "String(e)"), missing("m.k", '"status" in e'), "RVN315"],
  ["its class", missing("m.k", "true"), missing("m.k", "({ ...e })"), "RVN315"],
  ["a field with the result of a sink", child("sink(pino())"), child("pino()"), "RVN122"],
  [
    "a callback that only logs",
    logged('(e) => console.error("failed", e, this.stats)'),
    logged("(e) => (console.error(e), String(this.stats.hits))"),
    "RVN301",
  ],
  [
    "a random id in a compound key",
    keyed("JSON.stringify([m.k, randomUUID()])"),
    keyed("JSON.stringify([randomUUID(), m.k])"),
    "RVN3",
  ],
  [
    "a throw before a write",
    { body: `if (m.n < 0) throw new Error("no"); ${COUNT} return 0;` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a throw after a wait",
    { body: `${COUNT} await 0; throw new Error("no");` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return await 0;` },
    "RVN173",
  ],
  [
    "a throw that is caught",
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch { return 1; } return 0;` },
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch (e) { ${COUNT} throw e; } return 0;` },
    "RVN173",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOf(accepted), codesOf(twin)]).toEqual([[], expect.arrayContaining([expect.stringContaining(code)])]);
});

it.each([
  ["shared-constant", money()],
  ["injected-durable-store", injected("m.k")],
])("verifies the rewrite of %s", async (name, service) => {
  const fixture = { name, files: filesOf(service) };
  const report = await verifyGenerated(fixture, checkFixture(fixture), 2500);
  expect(report.counterexample).toBeUndefined();
});
