import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { service } from "riven/runtime";
import { Bank } from "./bank/services.ts";

it("does not start a service after the application has replaced a method, which its threads would not see", async () => {
  const data = mkdtempSync(join(tmpdir(), "riven-service-"));
  jest.spyOn(Bank.prototype, "deposit");
  await expect(service(Bank, { data, threads: 2 })).rejects.toThrow("Bank.prototype.deposit has changed");
  rmSync(data, { recursive: true });
});
