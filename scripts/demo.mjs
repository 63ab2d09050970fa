/** `npm run demo`: plans a protocol and measures it as a cluster, and then measures a service on threads. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, constants } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { NOTARY, renderComparison, WIKI } from "./demo/comparison.mjs";
import { announce, Session, StepFailed } from "./demo/session.mjs";
import { root } from "./lib/commands.mjs";
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

/** Git ignores this folder. It lies inside the repository, so that its files can import the built package by name. */
const FOLDER = "riven-demo";
const project = join(root, FOLDER);

const USAGE = `Usage: npm run demo -- [--seconds <s>]

Builds and measures copies of two samples in ${FOLDER}: the notary as a cluster, and the wiki on threads.

  --seconds <s>  time to measure each version (default: 3)`;

/** The repository's own configuration would map "riven" to its sources. */
const TSCONFIG = {
  compilerOptions: {
    target: "es2022",
    module: "nodenext",
    types: ["node"],
    strict: true,
    rewriteRelativeImportExtensions: true,
    rootDir: ".",
    outDir: "dist",
    skipLibCheck: true,
  },
};

/** Copies the samples without their plans and their output. */
function createProject() {
  const sample = join(root, "samples/notary");
  rmSync(project, { recursive: true, force: true });
  mkdirSync(project);
  writeFileSync(join(project, "tsconfig.json"), `${JSON.stringify(TSCONFIG, undefined, 2)}\n`);
  cpSync(join(root, "samples/wiki/wiki.ts"), join(project, "wiki/wiki.ts"));
  for (const file of ["protocol.ts", "signatures.ts", "run.ts"]) {
    cpSync(join(sample, file), join(project, "notary", file));
  }
  cpSync(join(sample, "refused/global-numbers"), join(project, "global-numbers"), { recursive: true });
}

async function demonstrate(session, seconds) {
  console.log("1. A protocol as a cluster. A notary verifies a deed's signatures, and numbers it in its parcel.\n");
  await session.show("plan notary --machines 2 --clients 4 --quick --write");
  console.log();
  // The wiki is shown later, but a core is idle now.
  const [refusal, wiki] = await Promise.all([buildNotary(session), buildWiki(session)]);
  await session.compile();
  await demonstrateCluster(session, seconds, refusal);
  await demonstrateThreads(session, seconds, wiki);
}

/** Returns the refusal of its wrong variant. */
async function buildNotary(session) {
  announce("build notary");
  printVerdicts(await session.runSilently("build notary"));
  return session.runSilently("check global-numbers", { exitCode: 1 });
}

/** Returns the output of the build. */
async function buildWiki(session) {
  const output = await session.runSilently("build wiki");
  await session.runSilently("viz notary --out notary.html");
  return output;
}

/** Prints the output of a build, without its progress, the indented details and the list of files. */
function printVerdicts(output) {
  for (const line of output.split("\n")) if (/^(?!wrote |\[\d+ s\] )\S/.test(line)) console.log(line);
}

async function demonstrateThreads(session, seconds, build) {
  console.log("\n2. A service on all cores. The class Wiki has @Service(), and compares revisions of its pages.\n");
  announce("build wiki");
  printVerdicts(build);
  console.log("\nnew Wiki() and await service(Wiki) now take turns at comparing pages of 200 lines.");
  const [plain, threads] = await session.measure("measureThreads", "dist/wiki/wiki.js", seconds);
  console.log(`\n${renderComparison(plain, threads, availableParallelism(), WIKI)}`);
}

async function demonstrateCluster(session, seconds, refusal) {
  console.log("\nIf the deeds of all parcels shared one sequence of numbers, the same plan would be wrong:");
  announce("check global-numbers");
  console.log(refusal.replaceAll(/^\[\d+ s\] .*\n/gm, "").trimEnd());

  console.log("\nBoth versions now run as real processes over TLS, and take turns under the same load.");
  console.log("Clients reuse signed deeds, and the notary verifies every copy.");
  const [original, rewritten] = await session.measure("measureCluster", "notary", seconds);
  console.log(`\n${renderComparison(original, rewritten, availableParallelism(), NOTARY)}`);
  console.log(`Open ${FOLDER}/notary.html, which riven viz wrote, to explore the rewrite.`);
}

/** Returns the time to measure, or ends the process with the usage. */
function readSeconds() {
  try {
    const { values } = parseArgs({ options: { seconds: { type: "string", default: "3" }, help: { type: "boolean" } } });
    if (values.help) {
      console.log(USAGE);
      process.exit(0);
    }
    const seconds = Number(values.seconds);
    if (!(Number.isFinite(seconds) && seconds > 0)) throw new Error("--seconds takes a positive number.");
    return seconds;
  } catch (error) {
    console.error(`${error.message}\n\n${USAGE}`);
    process.exit(2);
  }
}

function nextSignal() {
  return new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, resolve);
  });
}

const seconds = readSeconds();
if (!ensureInstalled(root, { dev: false }) || !ensureBuilt()) process.exit(1);
const interruption = nextSignal();
createProject();
const session = new Session(project);
try {
  const signal = await Promise.race([interruption, demonstrate(session, seconds)]).finally(() => session.stop());
  if (signal !== undefined) {
    rmSync(project, { recursive: true, force: true });
    process.exitCode = 128 + constants.signals[signal];
  }
} catch (error) {
  if (!(error instanceof StepFailed)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
