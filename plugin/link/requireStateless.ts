/**
 * An alias or a condition may give the threads a module that Riven has not analysed. Each thread runs its own copy, as
 * the application does. That gives the same results unless the module keeps state, so one that may do so is refused.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, normalize } from "node:path";
import type { Node } from "@babel/types";
import { isProjectModule } from "../loader/bindModule.ts";
import * as syntax from "../loader/binding/syntax.ts";
import { closest, isFunction, type Path } from "../loader/binding/syntax.ts";
import { moduleNameOf } from "../loader/packageOf.ts";

/** These give each thread the same value, and keep no reference to it. */
const INERT_CALLS = /^(?:Object\.freeze|Number|String|Boolean|BigInt|parseInt|parseFloat|pure|Map|Set)$/;
const READING_METHODS = /^(?:has|includes|indexOf)$/;

export class StatefulModuleError extends Error {}

/** @throws StatefulModuleError that names the first module of `inputs` that is not among the analysed files, and may keep state. */
export function requireStateless(inputs: readonly string[], analysed: readonly string[]): void {
  const known = new Set(analysed.map((file) => normalize(file)));
  // Elsewhere, JavaScript is a library, for which `pure` vouches.
  const folders = new Set([...known].filter((file) => /(?<!\.d)\.[cm]?tsx?$/.test(file)).map(dirname));
  const names = new Set(analysed.map((file) => moduleNameOf(file).replace(/\.d$/, "")));
  for (const file of inputs) {
    if (known.has(normalize(file)) || !isProjectModule(file) || !existsSync(file)) continue;
    // JavaScript that is named like an analysed file is its compiled form, or what it declares.
    if (!/tsx?$/.test(file) && (names.has(moduleNameOf(file)) || !folders.has(dirname(file)))) continue;
    const text = readFileSync(file, "utf8");
    const paths = syntax.parseModule(text, /\.[cm]?ts$/.test(file) ? "typescript" : "jsx");
    const found = paths && findState(paths, text);
    if (paths !== undefined && found === undefined) continue;
    throw new StatefulModuleError(
      `${file}:${String(found?.loc?.start.line ?? 1)} may keep state, of which each thread would have its own. Riven has not ` +
        "analysed this module, because TypeScript resolves its import to another one. Let the paths or " +
        "customConditions of tsconfig.json lead to it too, or keep only constants and functions in it.",
    );
  }
}

function findState(paths: readonly Path[], text: string): Node | undefined {
  const resolve = syntax.resolverOf(paths);
  const isInFunction = (path: Path): boolean =>
    closest(path, ({ node }) => isFunction(node) || /^Class\w*Property$/.test(node.type)) !== undefined;
  const isData = ({ node }: Path): boolean => /^(?:Object|Array|New)Expression$/.test(node.type);
  const declaratorOf = (path: Path): Path | undefined =>
    closest(path, ({ node }) => node.type === "VariableDeclarator");
  /** How deeply the objects of each top-level declaration are nested. */
  const depths = new Map<Path | undefined, number>();
  for (const path of paths.filter((each) => isData(each) && !isInFunction(each))) {
    let depth = 0;
    for (let outer: Path | undefined = path; outer !== undefined; outer = closest(outer, isData)) depth++;
    depths.set(declaratorOf(path), Math.max(depth, depths.get(declaratorOf(path)) ?? 0));
  }
  return paths.find((path) => {
    const { node } = path;
    if (node.type === "RegExpLiteral") return /[gy]/.test(node.flags) && !isInFunction(path);
    if (node.type === "ThisExpression") return closest(path, (outer) => outer.node.type === "ClassBody") === undefined;
    if ("static" in node && node.static && !isFunction(node)) return true;
    if ("callee" in node)
      return (
        !isInFunction(path) && !INERT_CALLS.test(text.slice(syntax.startOf(node.callee), syntax.endOf(node.callee)))
      );
    if (node.type !== "Identifier" || !syntax.isVariable(path) || /^(?:id|declaration)$/.test(path.key)) return false;
    const declaration = resolve(node.name, path);
    if (declaration !== undefined && (isInFunction(declaration) || declaration === path)) return false;
    let [end, steps] = [path, 0];
    for (; end.key === "object" || end.parent?.node.type.startsWith("TS"); end = end.parent ?? end)
      steps += Number(end.key === "object");
    if (syntax.isWritten(end)) return isInFunction(path) || !/^(?:module|exports)$/.test(node.name);
    // A use of an object must end at a primitive. Otherwise it may change the object, or let other code do so.
    const depth = depths.get(declaration && declaratorOf(declaration)) ?? 0;
    if (end.key !== "callee") return steps < depth;
    const isReading = "property" in end.node && READING_METHODS.test(syntax.keyName(end.node.property) ?? "");
    return depth > 0 && steps <= depth && !isReading;
  })?.node;
}
