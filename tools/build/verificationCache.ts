/** Caches passed verifications, so that an unchanged build does not repeat them. */
import { dirname, join } from "node:path";
import { isCurrent, recordInputs, type Manifest } from "../../decorators/manifest.ts";
import {
  compilerOptionsIn,
  hashFiles,
  OUTPUT_FOLDER,
  readImportedFiles,
  readInputFiles,
  readCached,
  writeCached,
} from "../../plugin/internal.ts";
import type { VerificationJob, VerificationReport } from "../verify/worker/job.ts";

interface Entry<Report> {
  readonly manifest: Manifest;
  readonly report: Report;
}

/** The cache entry for one job, keyed by the sources at the time when it was opened. */
export interface CacheEntry<Report = VerificationReport> {
  /** The report of an earlier pass, if neither the job nor any file that it loaded has changed since. */
  readonly pass: Report | undefined;
  store(report: Report): void;
}

/** Opens the cache entry of a job for the protocol in `folder`. */
export function openCacheEntry(folder: string, job: VerificationJob): CacheEntry {
  return openEntry(folder, job.isPartial === true ? "partial-verification" : "verification", job, job.runModule);
}

/** @param module One that the job loads besides the protocol. */
export function openEntry<Report extends { readonly inputs: readonly string[] }>(
  folder: string,
  kind: string,
  job: object,
  module?: string,
): CacheEntry<Report> {
  const opened = Date.now();
  // Imports are resolved again, because a changed configuration or a new file can redirect an import without changing
  // any recorded input.
  const sources = [readInputFiles(folder), ...(module === undefined ? [] : [readImportedFiles(module)])];
  const outside = sources.map(
    (files) => new Map([...files].filter(([path]) => dirname(path) !== join(folder, OUTPUT_FOLDER))),
  );
  const key = [process.versions.node, job, compilerOptionsIn(folder), outside.map(hashFiles)];
  const entry = readCached(folder, kind, key) as Entry<Report> | undefined;
  const store = (report: Report): void =>
    writeCached(folder, kind, key, {
      manifest: recordInputs(report.inputs, opened, folder),
      report,
    } satisfies Entry<Report>);
  return { pass: isCurrent(entry?.manifest, folder) ? entry?.report : undefined, store };
}
