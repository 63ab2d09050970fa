/** `npm run demo`: takes a protocol without a plan to a measured gain, with the `riven` commands that a user would type. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, constants } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { renderComparison } from "./demo/comparison.mjs";
import { Session, StepFailed } from "./demo/session.mjs";
import { root } from "./lib/commands.mjs";
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

/** Git ignores this folder. It lies inside the repository, so that its files can import the built package by name. */
const FOLDER = "riven-demo";
const project = join(root, FOLDER);

const USAGE = `Usage: npm run demo -- [--seconds <s>]

Plans, builds, verifies and runs a copy of samples/notary in ${FOLDER}.

  --seconds <s>  time to measure each version (default: 3)`;

/** The repository's own configuration would map "riven" to its sources. */
const TSCONFIG = {
  compilerOptions: {
    target: "es2022",
    module: "nodenext",
    types: ["node"],
    strict: true,
    allowImportingTsExtensions: true,
    noEmit: true,
    skipLibCheck: true,
  },
};

/** Copies the sample without its plan and its output. */
function createProject() {
  const sample = join(root, "samples/notary");
  rmSync(project, { recursive: true, force: true });
  mkdirSync(project);
  writeFileSync(join(project, "tsconfig.json"), `${JSON.stringify(TSCONFIG, undefined, 2)}\n`);
  for (const file of ["protocol.ts", "signatures.ts", "run.ts"]) {
    cpSync(join(sample, file), join(project, "notary", file));
  }
  cpSync(join(sample, "refused/global-numbers"), join(project, "global-numbers"), { recursive: true });
}

async function demonstrate(session, seconds) {
  console.log("A notary verifies three signatures on a deed, numbers it within its parcel, and signs a receipt.\n");
  await session.show("plan notary --machines 2 --clients 4 --quick --write");
  console.log();
  await Promise.all([buildAndVerify(session), session.runSilently("viz notary --out notary.html")]);
  console.log("\nIf the deeds of all parcels shared one sequence of numbers, the same plan would be wrong:");
  await session.show("check global-numbers", { exitCode: 1 });

  console.log("\nBoth versions now run as real processes over TLS, and take turns under the same load.");
  console.log("Clients reuse signed deeds, and the notary verifies every copy.");
  const [original, rewritten] = await session.measure("notary", seconds);
  console.log(`\n${renderComparison(original, rewritten, availableParallelism())}`);
  console.log(`Open ${FOLDER}/notary.html, which riven viz wrote, to explore the rewrite.`);
}

async function buildAndVerify(session) {
  await session.show("build notary");
  console.log();
  await session.show("verify notary --seeds 50");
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
