import type { Node } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import type { Report } from "../reporter.ts";
import type { Ask } from "../syntax/ask.ts";
import type { MutatedDeclarations } from "../syntax/mutatedDeclarations.ts";
import type { Mutations } from "../syntax/mutations.ts";
import type { Origins } from "./origins.ts";
import type { RoleCode } from "./roleCode.ts";

/** The context that all validators share. */
export interface Check {
  readonly open: OpenProject;
  readonly roles: readonly RoleCode[];
  /** The classes of all roles and the top-level declarations that they use, without duplicates. */
  readonly units: readonly Node[];
  /** Finds the evaluated nodes in `units` that satisfy a predicate; see `SearchedCode.find`. */
  readonly find: (question: string, test: (node: Node) => boolean) => readonly Node[];
  readonly mutations: Mutations;
  readonly mutated: MutatedDeclarations;
  readonly origins: Origins;
  /** Answers cached type queries about method bodies. */
  readonly ask: Ask;
  readonly report: Report;
}

/** One check, or a group of closely related ones. */
export type Validator = (check: Check) => void;

/**
 * Runs `inspect` on every evaluated node.
 *
 * @param question A unique cache key. `inspect` has the same restrictions as a predicate of `SearchedCode.find`.
 */
export function checkEach(check: Check, question: string, inspect: (node: Node, check: Check) => void): void {
  let reports = 0;
  const counting: Check = { ...check, report: () => (reports += 1) };
  const isReported = (node: Node): boolean => {
    const before = reports;
    inspect(node, counting);
    return reports > before;
  };
  for (const node of check.find(question, isReported)) inspect(node, check);
}
