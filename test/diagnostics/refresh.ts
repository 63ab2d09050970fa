/**
 * Regenerates the generated blocks of docs/diagnostics, and reports violations of the house style.
 *
 *     npx tsx test/diagnostics/refresh.ts               all pages
 *     npx tsx test/diagnostics/refresh.ts RVN218 RVN3   the pages whose code starts with one of the arguments
 *
 * `--right` also compiles the right examples. `--run` also simulates both examples of each page that has a workload.
 */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { Code } from "../../plugin/diagnostics/catalog.ts";
import { pageOf } from "../../plugin/diagnostics/pageOf.ts";
import { readPage } from "../../plugin/diagnostics/readPage.ts";
import { checkExample, codesOf, expectedCodes } from "./checkExample.ts";
import { CODES, INDEX, refreshedIndex, refreshedPage } from "./generatedBlocks.ts";
import { styleViolations } from "./style.ts";

const { values, positionals } = parseArgs({
  options: { right: { type: "boolean" }, run: { type: "boolean" } },
  allowPositionals: true,
});

/** Rewrites the page of `code`, and returns its problems. */
async function refresh(code: Code): Promise<readonly string[]> {
  const page = readPage(code);
  const diagnostics = checkExample(page.wrong);
  if (codesOf(diagnostics).join() !== expectedCodes(code).join())
    return [`the wrong example produces [${codesOf(diagnostics).join(", ")}]`];
  // Compiling takes time, so the page may have been edited since it was read.
  writeFileSync(pageOf(code).file, refreshedPage(code, readPage(code)));
  return [
    ...diagnostics.filter((one) => one.code === code).flatMap(styleViolations),
    ...(values.right === true
      ? codesOf(checkExample(page.right)).map((one) => `the right example produces ${one}`)
      : []),
    ...(values.run === true ? await (await import("./runExample.ts")).checkScenario(code, page) : []),
  ];
}

for (const code of CODES) {
  if (positionals.length > 0 && !positionals.some((prefix) => code.startsWith(prefix))) continue;
  for (const problem of new Set(await refresh(code))) {
    process.stderr.write(`${code}: ${problem}\n`);
    process.exitCode = 1;
  }
}
writeFileSync(INDEX, refreshedIndex());
