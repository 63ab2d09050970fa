/** Caches passed verifications, so that an unchanged build does not repeat them. */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import {
  compilerOptionsIn,
  hashFiles,
  readImportedFiles,
  readInputFiles,
  readCached,
  writeCached,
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
    hash(inputs.map((file) => hash(readFileSync(file))).join());
  const read = (): VerificationReport | undefined => {
    try {
      const entry = readCached(folder, "verification", key) as Entry | undefined;
      return entry !== undefined && entry.digest === digestOf(entry.report) ? entry.report : undefined;
    } catch {
      return undefined; // a missing input or a damaged entry costs one verification
    }
  };
  const store = (report: VerificationReport): void => {
    try {
      const entry: Entry = { digest: digestOf(report), report };
      // A file that was saved during the verification may not be the one that ran.
      if (report.inputs.some((file) => statSync(file).ctimeMs > opened)) return;
      writeCached(folder, "verification", key, entry);
    } catch {
      // An input has been deleted meanwhile, so the next build verifies again.
    }
  };
  return { pass: read(), store };
}

function hash(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}
