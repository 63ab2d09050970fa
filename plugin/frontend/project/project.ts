import type { Project, SourceFile, ts } from "ts-morph";
import type { CachedReadings } from "../incremental/cachedReadings.ts";

/** The sources of one protocol. */
export interface OpenProject {
  /** Absolute path of the folder of the nearest tsconfig.json; the files of spans are relative to it. */
  readonly root: string;
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  readonly project: Project | ForeignProject;
  /** The files that are part of the protocol, sorted by path. */
  readonly sources: readonly SourceFile[];
  /** `riven.plan.ts`, when there is one. */
  readonly plan: SourceFile | undefined;
  /** Results of earlier readings, present when the protocol stays open during editing. */
  readonly cache?: CachedReadings;
}

/** A protocol in a project that Riven owns and may modify. */
export interface EditableProject extends OpenProject {
  readonly project: Project;
}

/** A read-only program that the editors' engine owns. Modified copies can be derived from it. */
export interface ForeignProject {
  /** @param path Absolute. */
  getSourceFile(path: string): SourceFile | undefined;
  getProgram(): { readonly compilerObject: ts.Program };
  /** Derives the protocol with replaced or added files, keyed by absolute path. All other files are shared. */
  withTexts(texts: ReadonlyMap<string, string>): OpenProject;
}
