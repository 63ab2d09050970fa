/** Finds the `#` members that an earlier compiler has lowered. */
import type { Class } from "@babel/types";
import { closest, keyName, type Path } from "./syntax.ts";

export function isClass(path: Path): path is Path<Class> {
  return path.node.type === "ClassDeclaration" || path.node.type === "ClassExpression";
}

/**
 * Maps the variables to which an earlier compiler has lowered `#` members to their classes. A constructor runs
 * `__privateAdd(this, _count, 0)` under esbuild, which lowers every class with decorators, and
 * `_Counter_count.set(this, 0)` under TypeScript, for a target before ES2022.
 */
export function findPrivateMaps(paths: readonly Path[]): ReadonlyMap<string | undefined, Path | undefined> {
  const calls = paths.flatMap((path) => (path.node.type === "CallExpression" ? [{ path, call: path.node }] : []));
  const variables = new Set<string | undefined>();
  for (const { call } of calls) {
    const helper = keyName(call.callee.type === "MemberExpression" ? call.callee.property : call.callee) ?? "";
    const [, map] = call.arguments;
    if (/^__(?:privateAdd|classPrivateField[GS]et)$/.test(helper) && map?.type === "Identifier")
      variables.add(map.name);
  }
  const maps = new Map<string | undefined, Path | undefined>();
  for (const { path, call } of variables.size === 0 ? [] : calls) {
    const [receiver, second] = call.arguments;
    const ofMethod = call.callee.type === "MemberExpression" ? call.callee.object : undefined;
    const map = keyName(call.callee) === "__privateAdd" ? second : ofMethod;
    if (receiver?.type === "ThisExpression" && map !== undefined && variables.has(keyName(map)))
      maps.set(keyName(map), closest(path, isClass));
  }
  return maps;
}
