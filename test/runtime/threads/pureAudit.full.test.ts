/** The search for settings reads no test, so only the audit can see the locale that these tests give to zod. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { OutcomeUnknown, service, stop, stopped } from "riven/runtime";
import { z } from "zod";
import { Forms } from "./forms/forms.ts";
import { Surveys } from "./forms/surveys.ts";

const DIFFERS = /the pure function complain at .*(?:forms|surveys)\.ts:\d+ gives another result/;
const lines: string[] = [];
const options = { threads: 2, log: (line: string) => void lines.push(line) };

afterEach(() => {
  z.config(z.locales.en());
  lines.length = 0;
});

async function expectRefusal(role: typeof Forms): Promise<void> {
  z.config(z.locales.de());
  const forms = await service(role, options);
  expect(await forms.measure("abc")).toBe(3);
  const replies = await Promise.allSettled(["a", "b", "c", "d"].map((id) => forms.submit(id, "")));
  expect(replies).toEqual(replies.map(() => ({ status: "rejected", reason: expect.any(OutcomeUnknown) as unknown })));
  await expect(stopped(forms)).rejects.toThrow(DIFFERS);
}

it("ends a plain service before a result differs from the application's", () => expectRefusal(Forms));

it("ends a hosted service, whose component has a copy of the function", async () => {
  mkdirSync("test/.tmp", { recursive: true });
  const folder = resolve(mkdtempSync("test/.tmp/forms-"));
  try {
    const text = readFileSync("test/runtime/threads/forms/forms.ts", "utf8");
    writeFileSync(join(folder, "forms.ts"), text.replace("@Service()", "@Service({ hosted: true })"));
    await expectRefusal(((await import(join(folder, "forms.ts"))) as { Forms: typeof Forms }).Forms);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 120_000);

it("holds back the result of an asynchronous function", async () => {
  z.config(z.locales.de());
  const surveys = await service(Surveys, options);
  await expect(surveys.submit("")).rejects.toThrow(DIFFERS);
});

it("accepts equal results, and finds a later setting by a later sample", async () => {
  const forms = await service(Forms, options);
  const expected = new Forms().submit("a", "");
  for (let round = 0; round < 10; round++) expect(await forms.submit("a", "")).toBe(expected);
  z.config(z.locales.de());
  const callForever = async (): Promise<never> => {
    for (;;) await Promise.all(Array.from({ length: 256 }, () => forms.submit("a", "")));
  };
  await expect(callForever()).rejects.toThrow(DIFFERS);
});

it("blames no package for a function whose results differ on one thread too", async () => {
  const surveys = await service(Surveys, { ...options, threads: 1 });
  const salts = [await surveys.draw(), await surveys.draw(), await surveys.draw()];
  await stop(surveys);
  expect(new Set(salts).size).toBe(3);
  expect(lines.filter((line) => line.includes("cannot audit the pure function salt"))).toHaveLength(1);
});

it("goes on after a sample for which only the application's stack is too small", async () => {
  const surveys = await service(Surveys, { ...options, threads: 1 });
  const depth = 25_000;
  expect(await surveys.measure("[".repeat(depth) + "]".repeat(depth))).toEqual([depth, depth]);
  await stop(surveys);
  expect(lines.filter((line) => line.includes("audit"))).toEqual([]);
});
