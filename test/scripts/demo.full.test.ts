/** Runs `npm run demo` with short measurements. Its speed and its gain depend on the machine, so they are not tested. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { itNightly } from "../support/tier.ts";

let temporary: string;

beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), "riven-test-"));
});
afterEach(() => rmSync(temporary, { recursive: true }));

/** Resolves when the demo and every process that shares its output have ended. */
async function runDemo(interruptAt?: string): Promise<{ readonly code: unknown; readonly output: string }> {
  const demo = spawn(process.execPath, ["scripts/demo.mjs", "--seconds", "0.5"], {
    env: { ...process.env, TMPDIR: temporary },
  });
  let output = "";
  demo.stderr.resume();
  demo.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    if (interruptAt !== undefined && text.includes(interruptAt)) demo.kill("SIGINT");
  });
  const [code] = (await once(demo, "close")) as readonly unknown[];
  return { code, output };
}

itNightly("leaves no file behind when it is interrupted", async () => {
  const { code, output } = await runDemo("take turns");
  expect(code).toBe(130);
  expect(output).not.toContain("$ riven build wiki");
  expect([existsSync("riven-demo"), readdirSync(temporary)]).toEqual([false, []]);
});

test("plans, builds, refuses, measures and draws a protocol, and then measures a service, on two screens", async () => {
  const { code, output } = await runDemo();
  expect({ code, output }).toMatchObject({ code: 0 });
  expect(output).toMatch(/^plain +1 .* [1-9]\d*\nservice +\d+ .* [1-9]\d*$/m);
  expect(output).toMatch(
    /by parcel, into 2[^]*verified: [^]*error RVN301[^]*verified: [^]*Wiki is partitioned by title/,
  );
  expect(output).toMatch(/^original +1 .* [1-9]\d*\nrewritten +2 .* [1-9]\d*$/m);
  expect(output).toContain("riven-demo/notary.html");
  expect(readFileSync("riven-demo/notary.html", "utf8")).toContain("Notary");
  const lines = output.trimEnd().split("\n");
  expect(lines.length).toBeLessThanOrEqual(71);
  expect(lines.filter(({ length }) => length > 100)).toEqual([]);
  expect(readdirSync(temporary)).toEqual([]);
});
