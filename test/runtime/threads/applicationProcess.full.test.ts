import { execFileSync } from "node:child_process";
import { join } from "node:path";

it("leaves the built-ins, classes, constants and streams of an application alone, and stops after it replaces a method", () => {
  const args = ["--import", "tsx", join(__dirname, "listChanges.ts")];
  expect(JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", stdio: "pipe" }))).toEqual({
    // An idle process may end only after the timers of the service.
    withService: ["process on beforeExit"],
    afterService: [],
    withSystem: [],
    afterPatch: expect.stringContaining("Leader.prototype.propose has changed since the start") as string,
  });
});
