/** Keeps the names of classes, by which roles, logs and schemas identify them, at no cost to closures. */
import { Edits } from "./edits.ts";
import { endOf, inferredName, isFunction, keyName, parseModule, startOf, type Path } from "./syntax.ts";

/**
 * The body of a function that names `target` with `value`. Naming a class puts it in V8's dictionary mode, which slows
 * `instanceof` and static calls. Enumerating an object that inherits from the class ends that mode.
 */
export const SET_NAME =
  '{ const { Object } = globalThis; if (target.name !== value) { Object.defineProperty(target, "name", { value, configurable: true }); ' +
  "if (target.prototype) for (const _ in Object.create(target)); } return target; }";

/** Makes a class restore the name that it has now, in case a bundler or a minifier renames it. */
export function keepClassName(path: Path, edits: Edits): void {
  const { node } = path;
  if (node.type !== "ClassDeclaration" && node.type !== "ClassExpression") return;
  const name = node.id?.name ?? inferredName(path);
  if (name && !node.body.body.some((one) => "key" in one && one.static && keyName(one.key) === "name"))
    edits.insert(startOf(node.body) + 1, ` static { $riven().name(this, ${JSON.stringify(name)}); }`);
}

/**
 * Edits the output of esbuild's `keepNames`, without moving any code of the author. Naming a closure costs more than creating it,
 * so a function that gets the right name from its place is no longer named again. The helper is hoisted for cyclic imports.
 */
export function withCheapNames(code: string): string {
  const helper = /^var (__name\d*) = \(target, value\) => __defProp.*;$/m.exec(code);
  if (helper === null) return code;
  const edits = new Edits(code);
  const blank = (start: number, end: number): void =>
    edits.replace(start, end, code.slice(start, end).replaceAll(/./g, " "));
  edits.replace(
    helper.index,
    helper.index + helper[0].length,
    `function ${String(helper[1])}(target, value) ${SET_NAME}`,
  );
  for (const path of parseModule(code) ?? []) {
    const { node } = path;
    if (node.type !== "CallExpression" || keyName(node.callee) !== helper[1]) continue;
    const [target, name] = node.arguments;
    if (!target || !name || !isFunction(target)) continue;
    if (("id" in target && target.id ? target.id.name : inferredName(path)) !== keyName(name)) continue;
    const annotated = startOf(node) - PURE.length;
    blank(code.startsWith(PURE, annotated) ? annotated : startOf(node), endOf(node.callee));
    blank(edits.find(",", endOf(target)), endOf(name));
  }
  return edits.apply();
}

const PURE = "/* @__PURE__ */ ";
