import { Command } from "commander";
import { declare } from "../../../tools/cli/commands/bench.ts";

/** Returns the parsed value of `riven bench --cpu`. */
function cpuOf(...args: readonly string[]): unknown {
  const program = new Command();
  let cpu: unknown;
  declare(program.command("bench"), (command) => {
    cpu = command.opts()["cpu"];
    return Promise.resolve();
  });
  program.parse(["bench", ...args], { from: "user" });
  return cpu;
}

test("parses --cpu as a fraction of a core, or no limit", () => {
  expect(cpuOf()).toBe(0.1);
  expect(cpuOf("--cpu", "5%")).toBe(0.05);
  expect(cpuOf("--cpu", "none")).toBe("none");
});
