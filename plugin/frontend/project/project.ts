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
  /** What earlier readings of the protocol have left, where it stays open while it is edited. */
  readonly kept?: CachedReadings;
}

/** A protocol in a project of our own, whose texts can be changed for good. */
export interface EditableProject extends OpenProject {
  readonly project: Project;
}

/** A program that somebody else has made, such as an editor. It is only read; others can be made like it. */
export interface ForeignProject {
  /** @param path Absolute. */
  getSourceFile(path: string): SourceFile | undefined;
  getProgram(): { readonly compilerObject: ts.Program };
  /** The same protocol with other texts, or more files, by absolute path. All other files are shared. */
  withTexts(texts: ReadonlyMap<string, string>): OpenProject;
}
