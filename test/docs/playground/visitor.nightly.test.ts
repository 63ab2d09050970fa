/** Pastes code into the playground, and follows what the page then offers. */
import type { Locator } from "playwright-core";
import { WORKLOADS } from "../../../scripts/docs/workloads.ts";
import {
  button,
  editor,
  examples,
  heading,
  menu,
  open,
  openChanged,
  page,
  region,
  shows,
  usePlayground,
} from "./openPage.ts";

usePlayground();

const IMPORT = 'import { Ask, Service } from "riven";\n';

const ACCOUNTS = `@Service()
export class Accounts {
  private readonly users = new Map<string, { id: string; password: string }>();
  private nextId = 1;

  @Ask() register(name: string, password: string): string | undefined {
    if (this.users.has(name)) return undefined;
    const id = "user-" + String(this.nextId++);
    this.users.set(name, { id, password });
    return id;
  }

  @Ask() login(name: string, password: string): boolean {
    return this.users.get(name)?.password === password;
  }
}`;

const BANK = `@Service()
export class Bank {
  private readonly balances = new Map<string, number>();

  @Ask() deposit(account: string, amount: number): void {
    this.balances.set(account, (this.balances.get(account) ?? 0) + amount);
  }

  @Ask() balance(account: string): number {
    return this.balances.get(account) ?? 0;
  }

  @Ask() transfer(from: string, to: string, amount: number): boolean {
    const available = this.balances.get(from) ?? 0;
    if (amount <= 0 || available < amount) return false;
    this.balances.set(from, available - amount);
    this.balances.set(to, (this.balances.get(to) ?? 0) + amount);
    return true;
  }
}`;

const EMITTER = `import { EventEmitter } from "node:events";
@Service()
export class Visits extends EventEmitter<{ counted: [page: string] }> {
  private readonly counts = new Map<string, number>();

  @Ask() count(page: string): void {
    this.counts.set(page, (this.counts.get(page) ?? 0) + 1);
    this.emit("counted", page);
  }
}`;

const protocolOf = (id: string): string => examples.get(id)?.["protocol.ts"] ?? "";
const firstFix = (): Locator => button(/^Fix:/);

async function paste(text: string): Promise<void> {
  await editor().press("ControlOrMeta+a");
  await page.keyboard.insertText(text);
}

/** That example has a plan, a run.ts and invariants, which all name its own roles. */
async function pasteOverOpeningExample(text: string): Promise<void> {
  await open("#example=voting-counter");
  await heading("Plan refused");
  await paste(text);
}

describe("a service", () => {
  it("is an example, whose key is named, and which is drawn and verified", async () => {
    await menu().selectOption("service");
    await shows(region("Verdict"), /Service accepted.*Accounts is partitioned by name/s);
    await page.locator("svg.diagram.after").waitFor();
    await button("Verify").click();
    await heading("Every run matches the original");
  });

  it("can replace a protocol, whose plan returns with it", async () => {
    await pasteOverOpeningExample(protocolOf("service"));
    await shows(region("Verdict"), "Accounts is partitioned by name");
    expect([await region("Plan").count(), await button("run.ts").count()]).toEqual([0, 0]);
    await button("Verify").click();
    await heading("Every run matches the original");
    await paste(protocolOf("voting"));
    await heading("Plan accepted");
    await shows(editor("riven.plan.ts"), "collector");
  });

  it("is accepted if it runs on threads only, without a diagram or a simulation", async () => {
    await pasteOverOpeningExample(IMPORT + EMITTER);
    await shows(region("Verdict"), /Service accepted.*partitioned by page.*threads only/s);
    await region("Diagram").waitFor({ state: "detached" });
    expect(await button("Verify").count()).toBe(0);
  });

  it("is told its missing import, and shows the failure of a shared counter without a key", async () => {
    await pasteOverOpeningExample(ACCOUNTS);
    await shows(region("Results"), 'import Service and Ask from "riven"');
    await firstFix().click();
    await heading("Service refused");
    await button("Show me the failure").click();
    await heading('returned "user-1"; the original returns "user-2"');
  });

  it.each(["RVN370", "RVN371"])("refuses a durable service with %s", async (code) => {
    await open(`#example=${code}`);
    await heading("Service refused");
    await shows(page.locator(".diagnostics summary b"), code);
  });

  it("shows a lost transfer in three calls", async () => {
    await pasteOverOpeningExample(IMPORT + BANK);
    await heading("Service refused");
    await button("Show me the failure").click();
    const calls = (await region("Counterexample").textContent())?.matchAll(/sends (\w+)\(/g) ?? [];
    expect(new Set([...calls].map(([, method]) => method))).toEqual(new Set(["deposit", "transfer", "balance"]));
    expect(await page.locator("output").innerText()).toMatch(/\b9 of 9\b/);
  });
});

describe("code in place", () => {
  it("is an example, whose handlers, pure functions and workers' code are shown", async () => {
    await menu().selectOption("in-place");
    await shows(region("Verdict"), "Tally.onVote has workers compute isSigned. Tally.count keeps its place");
    expect(await button("Verify").count()).toBe(0);
    await button("Generated code").click();
    await shows(editor("workers/protocol.ts"), "isSigned");
    expect(await editor("workers/protocol.ts").innerText()).not.toContain("Tally");
  });

  it.each([
    ["vote.block + Date.now()", /RVN274.*reads the clock/s],
    ["vote.blok", /RVN100.*blok/s],
  ])("can replace a protocol, and is refused for %s", async (signed, problem) => {
    await pasteOverOpeningExample(protocolOf("in-place").replace("vote.block", signed));
    await shows(region("Results"), problem);
    await heading("The code has errors");
    expect(await button("Show me the failure").count()).toBe(0);
  });
});

describe("a protocol", () => {
  it("has fixes that say what else they need, and lead to an accepted plan", async () => {
    await open("#example=voting-counter");
    await shows(firstFix(), "the order of messages then needs a second fix");
    await firstFix().click();
    await shows(region("Results"), "RVN380");
    await shows(firstFix(), "need no order");
    expect(await firstFix().innerText()).not.toContain("second fix");
    await firstFix().click();
    await heading("Plan accepted");
  });

  it("has a syntax error of its run.ts reported at its line", async () => {
    await openChanged("voting", "run.ts", /\n/, "\nconst = 1;\n");
    await heading("The code has errors");
    await button(/^run\.ts:2:/).click();
    await shows(editor("run.ts").locator(".cm-lintRange-error"), "=");
  });

  it("is told that the exceptions of a passing run do not matter", async () => {
    await open("#example=paxos");
    await button("Verify").click();
    await heading("Every run matches the original");
    await shows(region("Results"), /Proposer\.lead threw.*no fault of the rewrite/s);
  });

  it.each(Object.keys(WORKLOADS).filter((code) => examples.has(code)))("shows the failure of %s", async (code) => {
    await open(`#example=${code}`);
    await shows(page.locator(".diagnostics summary b"), code);
    await button("Show me the failure").click();
    const outcome = page.locator(".outcome h3").filter({ hasNotText: "Looking for" });
    expect(await outcome.innerText()).toMatch(/^The forced plan fails/);
  });
});
