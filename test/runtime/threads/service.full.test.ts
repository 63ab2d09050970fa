import { AsyncLocalStorage } from "node:async_hooks";
import { mkdtempSync, rmSync } from "node:fs";
import { createHmac } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Role } from "riven";
import { NotSent, OutcomeUnknown, service, stop, stopped, type RunningService } from "riven/runtime";
import { Bank, Overdrawn, Tickets } from "./bank/services.ts";

const ACCOUNTS = Array.from({ length: 12 }, (_, n) => `account-${String(n)}`);
const SETTINGS = { secret: Buffer.from("secret") };

let data: string;
let lines: string[];
const running: object[] = [];
const log = (line: string): void => void lines.push(line);

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "riven-service-"));
  lines = [];
});

afterEach(async () => {
  await Promise.all(running.splice(0).map(stop));
  rmSync(data, { recursive: true });
});

async function openBank(threads = 2): Promise<RunningService<Bank>> {
  const bank = await service(Bank, { data, threads, log });
  running.push(bank);
  return bank;
}

async function openTickets(approve = (name: string) => Promise.resolve(name)): Promise<RunningService<Tickets>> {
  const tickets = await service(Tickets, { args: [SETTINGS], threads: 2, ports: { clerk: () => ({ approve }) }, log });
  running.push(tickets);
  return tickets;
}

const failureOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => undefined,
    (error: unknown) => error,
  );

describe("a service on threads", () => {
  it("answers as its plain class does, also across keys, and says by which key it is divided", async () => {
    const [bank, plain] = [await openBank(), new Bank()];
    expect(lines.at(-1)).toBe("Bank runs as 2 partitions on 2 threads, by account.");
    for (const [index, account] of ACCOUNTS.entries()) {
      expect(await bank.deposit(account, 10 * index)).toBe(plain.deposit(account, 10 * index));
      expect(await bank.deposit(account)).toBe(plain.deposit(account));
      await bank.transfer(account, "account-0");
      plain.transfer(account, "account-0");
    }
    const balances = await Promise.all(ACCOUNTS.map((account) => bank.balance(account)));
    expect(balances).toEqual(ACCOUNTS.map((account) => plain.balance(account)));
  });

  it("carries long strings to a thread and back, and stores them like short ones", async () => {
    const [from, to] = ["a".repeat(5000), "€\ud800".repeat(5000)];
    const tickets = await openTickets();
    const names = [from, "short", to];
    const replies = await Promise.all(names.map((name) => tickets.approved(name)));
    expect(replies).toEqual(names.map((name) => `${name} 0`));
    const bank = await openBank();
    await Promise.all([from, to].map((account) => bank.deposit(account, 5)));
    await Promise.all([to, ...ACCOUNTS].map((account) => bank.transfer(from, account)));
    await stop(bank);
    const restarted = await openBank();
    expect([await restarted.balance(from), await restarted.balance(to)]).toEqual([4 - ACCOUNTS.length, 6]);
  });

  it("shows neither a caller nor a method the other's changes to a long byte array", async () => {
    const tickets = await openTickets();
    const blank = new Uint8Array(5000);
    const cards: Uint8Array[] = [];
    // The later rounds use the shared memory of the earlier ones.
    for (const [index, name] of ACCOUNTS.entries()) {
      blank.fill(index);
      const calls = [tickets.punched(name, blank), tickets.punched(name, blank)];
      blank.fill(99);
      cards.push(...(await Promise.all(calls)));
      expect(new Set(blank)).toEqual(new Set([99]));
    }
    expect(cards.map((card) => [card[0], ...new Set(card.subarray(1)), card.buffer.byteLength])).toEqual(
      ACCOUNTS.flatMap((_, index) => [1, 2].map((punches) => [index + punches, index, blank.length])),
    );
    for (const card of cards) card.fill(99);
    await expect(tickets.punched("account-0", blank)).rejects.toThrow(/has changed a typed array/);
    expect([...(await tickets.punched("account-0", blank)).subarray(0, 2)]).toEqual([3, 0]);
  });

  it("routes a call with an array by its key, also once the codec has generated its code", async () => {
    const tickets = await openTickets();
    const punchAll = (): Promise<Uint8Array[]> =>
      Promise.all(ACCOUNTS.map((name) => tickets.punched(name, new Uint8Array(100))));
    for (let round = 1; round < 50; round++) await punchAll();
    expect((await punchAll()).map(([punches]) => punches)).toEqual(ACCOUNTS.map(() => 50));
  });

  it("rejects with the class, the data and the author's line of an error, and does not log it", async () => {
    const bank = await openBank();
    const error = await failureOf(bank.deposit("ada", -7));
    expect(error).toBeInstanceOf(Overdrawn);
    expect(error).toMatchObject({ missing: 7, message: "7 cents are missing" });
    expect((error as Error).stack?.split("\n")[1]).toMatch(/deposit .*bank.services\.ts:28:/);
    expect(lines.at(-1)).toMatch(/^Bank runs as/);

    expect(await failureOf(bank.refuse("ada"))).toMatchObject({ cause: { name: "RangeError", message: "by policy" } });
    await expect(bank.deposit(7 as never)).rejects.toThrow(NotSent);
    await expect(bank.audit()).rejects.toThrow("put @Ask() on that method of Bank");
  });

  it("says that stopping has cancelled a timeout", async () => {
    const bank = await openBank();
    await bank.reviewLater("ada");
    await stop(bank);
    expect(lines.at(-1)).toBe("Bank has stopped, and has cancelled its pending timers and requests.");
  });

  it("handles a burst far beyond its queues in order, without a deadline, and finishes it before it stops", async () => {
    const tickets = await openTickets();
    const calls = Array.from({ length: 50_000 }, () => tickets.next("ada"));
    await stop(tickets);
    const numbers = await Promise.all(calls);
    expect(numbers.findIndex((number, index) => number !== index + 1)).toBe(-1);
    await expect(stopped(tickets)).resolves.toBeUndefined();
    await expect(tickets.next("ada")).rejects.toThrow(NotSent);
  });

  it("copies a Buffer among the arguments as a Buffer, answers ports here, and keeps a deadline that is set", async () => {
    const tickets = await openTickets((name) =>
      name === "ada" ? Promise.resolve("yes") : new Promise(() => undefined),
    );
    expect(await tickets.signed("ada")).toBe(createHmac("sha256", "secret").update("ada 0").digest("hex"));
    expect(await tickets.approved("ada")).toBe("yes 0");
    // On a busy machine, the deadline passes before the worker has begun the call.
    await expect(tickets.approvedAtOnce("bob")).rejects.toThrow(/the deadline of 1 ms passed|its deadline had passed/);
  });
});

it("runs a port in the context of each caller, also of those that wait for room", async () => {
  const tenant = new AsyncLocalStorage<string>();
  const tickets = await tenant.run("first", () => openTickets(() => Promise.resolve(String(tenant.getStore()))));
  const flood = Array.from({ length: 40_000 }, () => tickets.next("flood"));
  const calls = ACCOUNTS.map((name) => tenant.run(name, () => tickets.approved(name)));
  expect(await Promise.all(calls)).toEqual(ACCOUNTS.map((name) => `${name} 0`));
  await Promise.all(flood);
  tenant.disable();
});

describe("after a thread has died", () => {
  it.each([
    ["exit", "exited with the code 3"],
    ["throw", "failed: out of luck"],
  ] as const)("by %s, calls name the cause, and a new start has every acknowledged write", async (how, reason) => {
    const bank = await openBank();
    await Promise.all(ACCOUNTS.map((account) => bank.deposit(account, 5)));
    const open = failureOf(bank.crash("ada", how));
    await expect(stopped(bank)).rejects.toThrow(`Bank has stopped, because a thread ${reason}`);
    if (how === "exit") expect(await open).toBeInstanceOf(OutcomeUnknown);
    const later = await failureOf(bank.balance("ada"));
    expect(later).toBeInstanceOf(NotSent);
    expect((later as Error).message).toContain(reason);
    expect(lines.at(-1)).toContain(reason);

    // The data keeps its two partitions.
    const again = await openBank(3);
    expect(lines.at(-1)).toContain("2 partitions on 2 threads");
    expect(await Promise.all(ACCOUNTS.map((account) => again.balance(account)))).toEqual(ACCOUNTS.map(() => 5));
  });
});

describe("a service does not start", () => {
  it("with durable state but no directory", async () => {
    await expect(service(Bank)).rejects.toThrow('needs a directory for it: service(Bank, { data: "data" })');
  });

  it("with an argument that would lose its class", async () => {
    const settings = new (class Settings {
      readonly secret = SETTINGS.secret;
    })();
    const ports = { clerk: () => ({}) };
    await expect(service(Tickets, { args: [settings], ports, log })).rejects.toThrow(
      /argument settings of Tickets cannot be copied/,
    );
  });

  it("for a subclass without a decorator of its own", async () => {
    class Branch extends Bank {}
    await expect(service(Branch, { data, log })).rejects.toThrow("Branch extends the service Bank, but is none itself");
  });

  it("for a role of a protocol, or for an invalid number of threads", async () => {
    @Role()
    class Leader {}
    await expect(service(Leader)).rejects.toThrow("Leader is not a service. Run a @Role() with start().");
    await expect(service(Bank, { data, threads: 0 })).rejects.toThrow("threads must be a whole number from 1 to 256");
  });
});
