import { isBuiltin } from "node:module";
import { Node } from "ts-morph";
import { SCHEDULERS, type BoundDeclaration } from "../../../decorators/ambient.ts";
import { moduleNameOf, packageOf } from "../../loader/packageOf.ts";
import type { OpenProject } from "../project/project.ts";
import { externalName } from "../syntax/externalName.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { roleCode } from "../read/roleCode.ts";
import { SearchedCode } from "../read/searchedCode.ts";

/**
 * Lists the declarations in which a role's code schedules a callback. A bundler may treat a package as external, or give
 * a module to another plugin. `debounce(() => entry.count++)` would then change the entry outside any activation, where
 * the log misses it. The runtime therefore checks that a loader has bound each of them.
 */
export function timerDeclarations(open: OpenProject, role: DecoratedClass): readonly BoundDeclaration[] {
  const code = new SearchedCode(open);
  const ownPackage = packageOf(role.node.getSourceFile().getFilePath()).name;
  const units = roleCode(role, code).units.filter((unit) => code.find(unit, "is a scheduler", isScheduler).length > 0);
  return units.map((unit) => {
    const file = unit.getSourceFile().getFilePath();
    const name = topLevelName(unit);
    const itsPackage = packageOf(file).name;
    return {
      module: moduleNameOf(file),
      ...(name !== undefined && { name }),
      // A deployment may put the compiled application beside another manifest.
      ...(itsPackage !== undefined && itsPackage !== ownPackage && { package: itsPackage }),
    };
  });
}

/** Tests whether a role's code calls a function that would misread the views of the state; see runtime/state/plainView.ts. */
export function readsInternals(open: OpenProject, role: DecoratedClass): boolean {
  const code = new SearchedCode(open);
  const isReader = (node: Node): boolean => {
    const { module, path = [] } = externalName(node) ?? {};
    return READS_INTERNALS.has(path.at(-1) ?? "") && (module === undefined || isBuiltin(module));
  };
  return roleCode(role, code).units.some((unit) => code.find(unit, "reads internals", isReader).length > 0);
}

const READS_INTERNALS: ReadonlySet<string> = new Set([
  ...["structuredClone", "isFrozen", "isSealed", "isExtensible"],
  ...["deepEqual", "deepStrictEqual", "notDeepEqual", "notDeepStrictEqual", "isDeepStrictEqual"],
]);

/** Returns undefined for `export default () => …`, a destructuring, and a class inside a function. */
function topLevelName(unit: Node): string | undefined {
  if (Node.isVariableDeclaration(unit)) return Node.isIdentifier(unit.getNameNode()) ? unit.getName() : undefined;
  const isNamed = Node.isFunctionDeclaration(unit) || Node.isClassDeclaration(unit);
  return isNamed && Node.isSourceFile(unit.getParent()) ? unit.getName() : undefined;
}

function isScheduler(node: Node): boolean {
  if (Node.isAsyncable(node)) return node.isAsync();
  return externalName(node)?.path.some((name) => SCHEDULERS.includes(name)) === true;
}
