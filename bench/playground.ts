/**
 * Measures a first visit to the playground: the time until its first diagnostic, and the size of its files. Each round
 * starts a new browser and loads from loopback, so a real visit adds the download.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { buildPlayground } from "../scripts/docs/playground.ts";
import { launchChromium, serve } from "../scripts/lib/browser.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);

/** Milliseconds since the navigation began, or for the counterexample since the click. */
interface Times {
  readonly editor: number;
  readonly firstDiagnostic: number;
  readonly diagram: number;
  readonly counterexample: number;
}

async function visit(url: string): Promise<Times> {
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    const timeOf = async (selector: string): Promise<number> => {
      const time = await page.waitForFunction<number>(`document.querySelector("${selector}") && performance.now()`);
      return Math.round(await time.jsonValue());
    };
    await page.goto(url, { waitUntil: "commit" });
    const editor = await timeOf(".cm-line");
    const firstDiagnostic = await timeOf(".diagnostics .error");
    const diagram = await timeOf("svg.diagram");
    const idle = await timeOf(".results[aria-busy=false]");
    await page.getByRole("button", { name: "Show me the failure" }).click();
    return { editor, firstDiagnostic, diagram, counterexample: (await timeOf(".timeline")) - idle };
  } finally {
    await browser.close();
  }
}

const folder = mkdtempSync(join(tmpdir(), "riven-playground-"));
const site = await serve(folder);
try {
  await buildPlayground(folder);
  const rounds: Times[] = [];
  while (rounds.length < ROUNDS) rounds.push(await visit(site.url));
  const sizes = readdirSync(folder).map((file) => [file, gzipSync(readFileSync(join(folder, file))).length] as const);
  const gzipBytes = { ...Object.fromEntries(sizes), total: sizes.reduce((sum, [, size]) => sum + size, 0) };
  const medianFirstDiagnostic = rounds.map((one) => one.firstDiagnostic).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)];
  console.table(rounds);
  console.table(gzipBytes);
  console.log(`The median time until the first diagnostic is ${String(medianFirstDiagnostic)} ms.`);
  const result = {
    benchmark: "A first visit to the playground over loopback, in milliseconds",
    ...describeMachine("npm run bench -- playground"),
    medianFirstDiagnostic,
    rounds,
    gzipBytes,
  };
  writeFileSync(new URL("./results/playground.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
} finally {
  site.close();
  rmSync(folder, { recursive: true });
}
