import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { service } from "riven/runtime";
import { Bank, LIMITS } from "./bank/services.ts";

it("does not start a service after the application has changed one of its constants, and frees the directory", async () => {
  const data = mkdtempSync(join(tmpdir(), "riven-service-"));
  LIMITS.overdraft = 100;
  await expect(service(Bank, { data, threads: 2 })).rejects.toThrow(
    "The threads of Bank differ in LIMITS.overdraft of",
  );
  expect(existsSync(join(data, "@lock"))).toBe(false);
  rmSync(data, { recursive: true });
});
