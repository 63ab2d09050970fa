import type { Node } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import type { Report } from "../reporter.ts";
import type { Ask } from "../syntax/ask.ts";
import type { MutatedDeclarations } from "../syntax/mutatedDeclarations.ts";
import type { Mutations } from "../syntax/mutations.ts";
import type { Origins } from "./origins.ts";
import type { RoleCode } from "./roleCode.ts";

/** What a check of the language looks at, and whom it tells. */
export interface Check {
  readonly open: OpenProject;
  readonly roles: readonly RoleCode[];
  /** The code of all roles: classes, and what they use of their modules; each once. */
  readonly units: readonly Node[];
  /** Everything in these units that is evaluated and passes a test; see `SearchedCode.find`. */
  readonly find: (question: string, test: (node: Node) => boolean) => readonly Node[];
  readonly mutations: Mutations;
  readonly mutated: MutatedDeclarations;
  readonly origins: Origins;
  /** For questions about types in the bodies of methods. */
  readonly ask: Ask;
  readonly report: Report;
}

/** One check, or a group of closely related ones. */
export type Validator = (check: Check) => void;

/**
 * Looks at everything that is evaluated, one node after the other.
 *
 * @param question One text for each way to look, which may see what a test of `SearchedCode.find` may.
 */
export function checkEach(check: Check, question: string, look: (node: Node, check: Check) => void): void {
  let objections = 0;
  const listening: Check = { ...check, report: () => (objections += 1) };
  const isObjectionable = (node: Node): boolean => {
    const before = objections;
    look(node, listening);
    return objections > before;
  };
  for (const node of check.find(question, isObjectionable)) look(node, check);
}
