/** Caches passed verifications, so that an unchanged build does not repeat them. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import {
  compilerOptionsIn,
  folderWith,
  hashFiles,
  readImportedFiles,
  readInputFiles,
  replaceFiles,
} from "../../plugin/internal.ts";
import type { VerificationJob, VerificationReport } from "../verify/worker/job.ts";

interface Entry {
  readonly digest: string;
  readonly report: VerificationReport;
}

const { version } = createRequire(import.meta.url)("riven/package.json") as { readonly version: string };

/** The cache entry for one job, keyed by the sources at the time when it was opened. */
export interface CacheEntry {
  /** The report of an earlier pass, if neither the job nor any file that it loaded has changed since. */
  readonly pass: VerificationReport | undefined;
  store(report: VerificationReport): void;
}

/** Opens the cache entry of a job for the protocol in `folder`. */
export function openCacheEntry(folder: string, job: VerificationJob): CacheEntry {
  const opened = Date.now();
  // Imports are resolved again, because a changed configuration or a new file can redirect an import without changing
  // any recorded input.
  const sources = [readInputFiles(folder), ...(job.runModule === undefined ? [] : [readImportedFiles(job.runModule)])];
  const outside = sources.map(
    (files) => new Map([...files].filter(([path]) => dirname(path) !== dirname(job.rewrittenModule))),
  );
  const key = [version, process.versions.node, job, compilerOptionsIn(folder), outside.map(hashFiles)];
  const digestOf = ({ inputs }: VerificationReport): string =>
    hash(JSON.stringify([key, inputs.map((file) => hash(readFileSync(file)))]));
  const read = (): VerificationReport | undefined => {
    try {
      const { digest, report } = JSON.parse(readFileSync(cacheFile(job), "utf8")) as Entry;
      return digest === digestOf(report) ? report : undefined;
    } catch {
      return undefined; // a missing or damaged entry costs one verification
    }
  };
  const store = (report: VerificationReport): void => {
    try {
      const entry: Entry = { digest: digestOf(report), report };
      // A file that was saved during the verification may not be the one that ran.
      if (report.inputs.some((file) => statSync(file).ctimeMs > opened)) return;
      const path = cacheFile(job);
      mkdirSync(dirname(path), { recursive: true });
      replaceFiles("", [{ path, text: JSON.stringify(entry) }]);
    } catch {
      // A read-only node_modules makes builds slower, not wrong.
    }
  };
  return { pass: read(), store };
}

/** @throws Error when the project has no `node_modules`. */
function cacheFile({ rewrittenModule }: VerificationJob): string {
  const project = folderWith("node_modules", dirname(rewrittenModule));
  if (project === undefined) throw new Error("There is no node_modules.");
  return join(project, "node_modules", ".cache", "riven", `${hash(rewrittenModule).slice(0, 16)}.json`);
}

function hash(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}
