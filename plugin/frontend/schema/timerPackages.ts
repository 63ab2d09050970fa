import { Node } from "ts-morph";
import { SCHEDULERS } from "../../../decorators/ambient.ts";
import { packageOf } from "../../loader/packageOf.ts";
import type { OpenProject } from "../project/project.ts";
import { searchAnew } from "../syntax/ask.ts";
import { externalName } from "../syntax/externalName.ts";
import type { RoleDeclaration } from "../syntax/riven/roleDeclarations.ts";
import { roleCode } from "../validate/roleCode.ts";
import { SearchedCode } from "../validate/searchedCode.ts";

/**
 * Lists the other packages of a workspace in which a role's code schedules a callback. A bundler may treat such a
 * package as external, and `debounce(() => entry.count++)` would then change the entry outside any activation, where
 * the log misses it. The runtime therefore checks that a loader has bound each of them.
 */
export function timerPackages(open: OpenProject, role: RoleDeclaration): readonly string[] {
  const code = new SearchedCode(open.cache?.search ?? searchAnew);
  const uses = roleCode(role, code).units.flatMap((unit) => code.find(unit, "is a scheduler", isScheduler));
  const files = new Set(uses.map((use) => use.getSourceFile().getFilePath()));
  const packages = new Set([...files].flatMap((file) => packageOf(file) ?? []));
  const own = packageOf(role.node.getSourceFile().getFilePath());
  return [...packages].filter((name) => name !== own).sort();
}

function isScheduler(node: Node): boolean {
  if (Node.isAsyncable(node)) return node.isAsync();
  return externalName(node)?.path.some((name) => SCHEDULERS.includes(name)) === true;
}
