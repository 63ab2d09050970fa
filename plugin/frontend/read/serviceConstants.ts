import { Node, type ts } from "ts-morph";
import type { Span } from "../../model/span.ts";
import { isPlainData, isPrimitive } from "../ahead/topLevelValues.ts";
import type { OpenProject } from "../project/project.ts";
import { searchAnew } from "../syntax/ask.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { roleCode } from "../validate/roleCode.ts";
import { SearchedCode } from "../validate/searchedCode.ts";

/**
 * Lists the top-level collections and records that a service's code names. A service with only a front need not be
 * analysed, but its thread has its own `export const BANNED = new Set()`, and would miss the application's `BANNED.add(id)`.
 */
export function plainConstantsOfService(open: OpenProject, service: ts.ClassDeclaration): readonly Span[] {
  const file = open.fileAt(service.getSourceFile().fileName);
  const role = roleDeclarations(file === undefined ? [] : [file]).find(({ node }) => node.compilerNode === service);
  if (role === undefined) throw new Error("A service has no declaration.");
  const holdsData = ({ compilerNode }: Node): boolean => {
    const type = open.checker.getTypeAtLocation(compilerNode);
    return !isPrimitive(type) && isPlainData(open.checker, type, new Set());
  };
  const { units } = roleCode(role, new SearchedCode(open.cache?.search ?? searchAnew));
  return units
    .filter((unit) => Node.isVariableDeclaration(unit) && holdsData(unit))
    .map((unit) => spanOf(unit, open.root));
}
