/** Remembers passed verifications, so that an unchanged build does not repeat them. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { replaceFiles } from "../emit/replaceFiles.ts";
import { folderWith } from "../frontend/nearestConfig.ts";
import type { VerificationJob, VerificationReport } from "../verify/build/job.ts";

interface Entry {
  readonly digest: string;
  readonly report: VerificationReport;
}

const { version } = createRequire(import.meta.url)("riven/package.json") as { readonly version: string };

/** Returns the report of an earlier pass, if neither the job nor any file that it loaded has changed since. */
export function readCachedPass(job: VerificationJob): VerificationReport | undefined {
  try {
    const { digest, report } = JSON.parse(readFileSync(cacheFile(job), "utf8")) as Entry;
    return digest === digestOf(job, report.inputs) ? report : undefined;
  } catch {
    return undefined; // a missing or damaged entry costs one verification
  }
}

export function cachePass(job: VerificationJob, report: VerificationReport): void {
  const entry: Entry = { digest: digestOf(job, report.inputs), report };
  try {
    const path = cacheFile(job);
    mkdirSync(dirname(path), { recursive: true });
    replaceFiles("", [{ path, text: JSON.stringify(entry) }]);
  } catch {
    // A read-only node_modules makes builds slower, not wrong.
  }
}

/** @throws Error when the project has no `node_modules`. */
function cacheFile({ rewrittenModule }: VerificationJob): string {
  const project = folderWith("node_modules", dirname(rewrittenModule));
  if (project === undefined) throw new Error("There is no node_modules.");
  return join(project, "node_modules", ".cache", "riven", `${hash(rewrittenModule).slice(0, 16)}.json`);
}

function digestOf(job: VerificationJob, inputs: readonly string[]): string {
  const files = [...inputs, ...(job.tsconfig === undefined ? [] : [job.tsconfig])];
  return hash(JSON.stringify([version, process.versions.node, job, files.map((file) => hash(readFileSync(file)))]));
}

function hash(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}
