/** The threads of a service would miss what the application does to its own copies of the classes and constants. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { service, stop, stopped, type RunningService } from "riven/runtime";
import { Bank, LIMITS, Overdrawn } from "./bank/services.ts";

const data = mkdtempSync(join(tmpdir(), "riven-service-"));
const open = (): Promise<RunningService<Bank>> => service(Bank, { data, threads: 1, log: () => undefined });

afterEach(() => {
  jest.restoreAllMocks();
  LIMITS.overdraft = 0;
  Reflect.deleteProperty(LIMITS, "daily");
  Reflect.deleteProperty(Overdrawn.prototype, "toString");
});
afterAll(() => rmSync(data, { recursive: true }));

it("does not start after a change of a constant, and frees the directory", async () => {
  LIMITS.overdraft = 100;
  await expect(open()).rejects.toThrow("The threads of Bank differ in LIMITS.overdraft of");
  expect(existsSync(join(data, "@lock"))).toBe(false);
});

it.each([
  ["LIMITS.daily of", () => Object.assign(LIMITS, { daily: 5 })],
  ["Bank.prototype.deposit has changed", () => jest.spyOn(Bank.prototype, "deposit")],
  ["Overdrawn.prototype.toString of", () => (Overdrawn.prototype.toString = () => "")],
])("sends no further call, and does not start again: %s", async (message, change) => {
  const bank = await open();
  expect(await bank.balance("ada")).toBe(0);
  change();
  await expect(bank.deposit("ada")).rejects.toThrow(message);
  await expect(stopped(bank)).rejects.toThrow(message);
  await expect(open()).rejects.toThrow(message);
});

it("starts again once the change is undone, and allows one after it has stopped", async () => {
  const bank = await open();
  expect(await bank.balance("ada")).toBe(0);
  await stop(bank);
  LIMITS.overdraft = 100;
  await expect(stopped(bank)).resolves.toBeUndefined();
});
