import type { SourceFile, ts } from "ts-morph";
import type { CachedReadings } from "../incremental/cachedReadings.ts";

/** The sources of one protocol. They never change: an edit derives another project. */
export interface OpenProject {
  /** Absolute path of the folder of the nearest tsconfig.json; the files of spans are relative to it. */
  readonly root: string;
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  readonly program: ts.Program;
  readonly checker: ts.TypeChecker;
  /** The files that are part of the protocol, sorted by path. */
  readonly sources: readonly SourceFile[];
  /** The services in these files that run plain, and that the analysis takes for ordinary classes. */
  readonly omitted?: ReadonlySet<string>;
  /** `riven.plan.ts`, when there is one. */
  readonly plan: SourceFile | undefined;
  /** Results of earlier readings, present when the protocol stays open during editing. */
  readonly cache?: CachedReadings;
  /** The editor's texts by absolute path, also of files that are not in the program. */
  readonly unsaved?: ReadonlyMap<string, string>;
  /** Finds any file of the program by its absolute path. */
  readonly fileAt: (path: string) => SourceFile | undefined;
  /** Derives the protocol with replaced or added files, keyed by absolute path. All other files are shared. */
  readonly withTexts: (texts: ReadonlyMap<string, string>) => OpenProject;
}
