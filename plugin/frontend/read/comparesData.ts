/**
 * Tells by types whether a role may compare a received object by identity, which only the analysis can then decide.
 *
 *     this.tier === GOLD;  // may
 *     node === this.head;  // does not, if the class of the nodes has methods, because no message can carry one
 */
import type { Node } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { testedTypes } from "../types/identityTest.ts";
import { isData } from "../types/operandSources.ts";
import { roleCode } from "./roleCode.ts";
import { SearchedCode } from "./searchedCode.ts";

export function comparesData(open: OpenProject, role: DecoratedClass): boolean {
  // In a protocol, only declared objects are refused, but any value may differ from that in a service's plain class.
  const test = ({ compilerNode }: Node): boolean =>
    testedTypes(compilerNode, open.checker).some((type) => role.isService || isData(type));
  const question = role.isService ? "tests any value for identity" : "tests data for identity";
  const code = new SearchedCode(open);
  return roleCode(role, code).units.some((unit) => code.find(unit, question, test).length > 0);
}
