import type { Node } from "ts-morph";
import type { Role } from "../../model/protocol.ts";
import type { OpenProject } from "../project/project.ts";
import { analyseProject } from "../read/analyseRoles.ts";
import { durableObjects } from "../read/durableObjects.ts";
import { isKeptInstance } from "../read/foreignState.ts";
import { requestedChange } from "../read/requestedChange.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { comparisonsWithConstants } from "../types/comparedWithConstant.ts";
import { roleCode } from "../read/roleCode.ts";
import { SearchedCode } from "../read/searchedCode.ts";
import { opaqueCausesIn } from "../warnOfOpaqueRoles.ts";

/**
 * Decides `RoleSchema.foreign`. Such a role is always opaque, so its durable data is frozen, and no write to volatile
 * state can concern the log.
 */
export function mayHoldForeignObjects(open: OpenProject, role: Role, declaration: DecoratedClass): boolean {
  if (role.hasForeignFields === true) return true;
  if (role.external || opaqueCausesIn(role).length === 0) return false;
  const change = requestedChange(open, declaration);
  if (change === "rewrite") return false;
  // An interface or `any` may hide such an object. A deployment does not track the state of these roles anyway.
  if ((change === "ahead" || role.isSkipped === true) && durableObjects(open, declaration.node).length === 0)
    return true;
  const code = new SearchedCode(open);
  const { units } = roleCode(declaration, code);
  const find = (question: string, test: (node: Node) => boolean): readonly Node[] =>
    units.flatMap((unit) => code.find(unit, question, test));
  if (find("puts an instance of a package into a property", isKeptInstance).length > 0) return true;
  // A view would not be identical to the constant that it shows.
  const analysed = analyseProject(open).role(declaration.node);
  if (analysed === undefined) return false;
  const { comparedConstants, fieldsWithEscapedConstants = [], fieldsWithForeignValues = [] } = analysed;
  if (comparedConstants.length > 0 || fieldsWithEscapedConstants.length > 0) return true;
  return fieldsWithForeignValues.length > 0 && comparisonsWithConstants(find, open.checker).length > 0;
}
