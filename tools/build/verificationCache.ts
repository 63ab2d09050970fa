/** Caches passed verifications, so that an unchanged build does not repeat them. */
import { dirname } from "node:path";
import { isCurrent, recordInputs, type Manifest } from "../../decorators/manifest.ts";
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
  readonly manifest: Manifest;
  readonly report: VerificationReport;
}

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
  const key = [process.versions.node, job, compilerOptionsIn(folder), outside.map(hashFiles)];
  const entry = readCached(folder, "verification", key) as Entry | undefined;
  const store = (report: VerificationReport): void =>
    writeCached(folder, "verification", key, {
      manifest: recordInputs(report.inputs, opened, folder),
      report,
    } satisfies Entry);
  return { pass: isCurrent(entry?.manifest, folder) ? entry?.report : undefined, store };
}
