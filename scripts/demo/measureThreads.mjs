/**
 * Calls the wiki as a plain class and as a service, and prints their results as JSON. They take short turns, because
 * the speed of a shared machine can change by half within seconds.
 * Arguments: the compiled module of the class, and the seconds to measure each version.
 */
import { mkdtempSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { service, stop } from "../../dist/runtime/entry/index.js";

const [LINES, TURNS, WARM_UP_ROUNDS] = [200, 8, 500];
/** One call is in flight for each page. With this many, the hash gives each thread about as many as the others. */
const PAGES_PER_THREAD = 32;

const { Wiki } = await import(pathToFileURL(process.argv[2]).href);
const seconds = Number(process.argv[3]);
const threads = availableParallelism();
const titles = Array.from({ length: PAGES_PER_THREAD * threads }, (_, page) => `page-${page}`);

async function savePages(wiki) {
  const lines = Array.from({ length: LINES }, (_, line) => `This is line ${line} of the page.`);
  const edited = lines.with(LINES / 2, "This line is new.");
  for (const [base, text] of [lines, edited, ["short"]].entries())
    await Promise.all(titles.map((title) => wiki.save(title, text.join("\n"), base)));
}

/** V8 optimises Riven's code in each thread only after thousands of calls, for which long pages would take too long. */
async function compareShortPages(wiki) {
  for (let round = 0; round < WARM_UP_ROUNDS; round++)
    await Promise.all(titles.map((title) => wiki.compare(title, 3, 3)));
}

/** Adds the calls, the time and the CPU time of one turn to a result. */
async function takeTurn(wiki, duration, result = { commands: 0, seconds: 0, cpuSeconds: 0 }) {
  const [start, cpuAtStart] = [performance.now(), process.cpuUsage()];
  const callRepeatedly = async (title) => {
    while (performance.now() < start + 1000 * duration) {
      await wiki.compare(title, 1, 2);
      result.commands++;
    }
  };
  await Promise.all(titles.map(callRepeatedly));
  const { user, system } = process.cpuUsage(cpuAtStart);
  result.seconds += (performance.now() - start) / 1000;
  result.cpuSeconds += (user + system) / 1e6;
}

// The session removes its temporary directory.
const data = mkdtempSync(join(tmpdir(), "wiki-"));
const log = (line, level) => level === "info" || console.error(line);
const running = await service(Wiki, { data, threads, log });
const versions = [new Wiki(), running];
const results = [1, threads].map((partitions) => ({ partitions, commands: 0, seconds: 0, cpuSeconds: 0 }));
for (const wiki of versions) {
  await savePages(wiki);
  await compareShortPages(wiki);
  await takeTurn(wiki, seconds / 4);
}
for (let turn = 0; turn < TURNS; turn++)
  for (const [index, wiki] of versions.entries()) await takeTurn(wiki, seconds / TURNS, results[index]);
await stop(running);
console.log(JSON.stringify(results));
