/** A role without a plan that keeps accounts, and the classes of its errors. */
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

/** Returns the codes of the warnings and errors for a handler's statements. */
export function codesOfAccounts(statements: string): readonly string[] {
  const source = `
import { Ask, Role } from "riven";
import { setTimeout as sleep } from "node:timers/promises";
class AppError extends Error {
  constructor(message: string, readonly code: string) { super(message); this.name = new.target.name; }
}
class Overdrawn extends AppError { constructor(readonly missing: number) { super(\`missing \${missing}\`, "E_FUNDS"); } }
class Named extends Error { override get name(): string { return "Named"; } }
class Printed extends Error { override toString(): string { return (this.message += "!"); } }
class Status { static readonly OPEN = new Status("open"); static readonly PAID = new Status("paid"); constructor(readonly name: string) {} }
class Account {
  cents = 0;
  audits = 0;
  status = Status.OPEN;
  prefs: Record<string, number> = {};
  tags = new Set<string>();
  post(cents: number): void { this.cents += cents; if (this.cents < 0) throw new Overdrawn(-this.cents); }
}
@Role() export class Node {
  private readonly accounts = new Map<string, Account>();
  @Ask() open(m: { k: string }): void { this.accounts.set(m.k, new Account()); }
  @Ask() async h(m: { k: string; n: number }): Promise<unknown> {
    const a = this.accounts.get(m.k);
    if (a === undefined) return 0;
    ${statements}
  }
}`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
  return [...new Set(diagnostics.filter(({ severity }) => severity !== "hint").map(({ code }) => code))];
}
