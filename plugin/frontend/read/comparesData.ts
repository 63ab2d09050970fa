/**
 * Tells by types whether a role may compare a received object by identity, which only the analysis can then decide.
 *
 *     this.tier === GOLD;  // may
 *     node === this.head;  // does not, if the class of the nodes has methods, because no message can carry one
 */
import { ts, type Node } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { searchAnew } from "../syntax/ask.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { comparedTypes } from "../types/identityComparison.ts";
import { hasMethods, isData } from "../types/operandSources.ts";
import { roleCode } from "./roleCode.ts";
import { SearchedCode } from "./searchedCode.ts";

export function comparesData({ cache, checker }: OpenProject, role: DecoratedClass): boolean {
  const isInstance = (type: ts.Type): boolean =>
    ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0 && hasMethods(type, checker);
  const test = ({ compilerNode }: Node): boolean =>
    comparedTypes(compilerNode, checker).some((type) => isData(type) && !isInstance(type));
  const code = new SearchedCode(cache?.search ?? searchAnew);
  return roleCode(role, code).units.some((unit) => code.find(unit, "compares data by identity", test).length > 0);
}
