/** Keeps the names of classes, by which roles, logs and schemas identify them, at no cost to closures. */
import { hasLineBreak } from "../lines.ts";
import { Edits } from "./edits.ts";
import { endOf, inferredName, isFunction, keyName, parseModule, startOf, type Path } from "./syntax.ts";

/**
 * The body of a function that names `target` with `value`. Naming a class puts it in V8's dictionary mode, which slows
 * `instanceof` and static calls. Enumerating an object that inherits from the class ends that mode. That takes
 * microseconds, which is too long for a nested function.
 */
const SET_NAME =
  '{ const { Object } = globalThis; if (target.name !== value) { Object.defineProperty(target, "name", { value, configurable: true }); ' +
  'if (Object.toString.call(target).startsWith("class")) for (const _ in Object.create(target)); } return target; }';

/** Makes a class restore the name that it has now, in case a bundler or a minifier renames it. */
export function keepClassName(path: Path, edits: Edits): void {
  const { node } = path;
  if (node.type !== "ClassDeclaration" && node.type !== "ClassExpression") return;
  const name = node.id?.name ?? inferredName(path);
  if (name && !node.body.body.some((member) => "key" in member && member.static && keyName(member.key) === "name"))
    edits.insert(startOf(node.body) + 1, ` static { $riven().name(this, ${JSON.stringify(name)}); }`);
}

/**
 * Edits the output of esbuild's `keepNames`, without moving any code of the author. Naming a closure costs more than
 * creating it, so a function that gets the right name from its context is no longer named again. If the bundler has
 * renamed its variable, as in `const resolve2 = __name(() => {}, "resolve")`, it gets such a context:
 * `({ resolve: () => {} }).resolve`. The helper is hoisted for cyclic imports.
 */
export function withCheapNames(code: string): string {
  const helper = /^var (__name\d*) = \(target, value\) => __defProp.*;$/m.exec(code);
  if (helper === null) return code;
  const edits = new Edits(code);
  const overwrite = (start: number, end: number, text = ""): void =>
    edits.replace(start, end, text + code.slice(start + text.length, end).replaceAll(/./g, " "));
  edits.replace(
    helper.index,
    helper.index + helper[0].length,
    `function ${String(helper[1])}(target, value) ${SET_NAME}`,
  );
  for (const path of parseModule(code) ?? []) {
    const { node } = path;
    if (node.type !== "CallExpression" || keyName(node.callee) !== helper[1]) continue;
    const [target, name] = node.arguments;
    const hasItsName = target?.type === "Identifier" && name !== undefined && target.name === keyName(name);
    // Such a statement follows a declaration, and would run in each call of the function around that.
    if (hasItsName && path.parent?.node.type === "ExpressionStatement") overwrite(startOf(node), endOf(node));
    if (!target || !name || !isFunction(target)) continue;
    const [own, wanted = ""] = ["id" in target ? target.id?.name : undefined, keyName(name)];
    const annotated = startOf(node) - PURE.length;
    const start = code.startsWith(PURE, annotated) ? annotated : startOf(node);
    const comma = edits.find(",", endOf(target));
    const [opening, closing] = [`({${wanted}:`, `}).${wanted}`];
    const hasRoom = start + opening.length <= startOf(target) && !hasLineBreak(code.slice(start, startOf(target)));
    const canBecomeProperty = own === undefined && PROPERTY_NAME.test(wanted);
    if ((own ?? inferredName(path)) === wanted) {
      overwrite(start, endOf(node.callee));
      overwrite(comma, endOf(name));
    } else if (canBecomeProperty && hasRoom && comma + 2 === startOf(name)) {
      overwrite(start, startOf(target), opening);
      // Both edits also remove the parentheses of `__name((() => {}), "resolve")`.
      overwrite(endOf(target), endOf(node), closing);
    }
  }
  return edits.apply();
}

const PURE = "/* @__PURE__ */ ";
const PROPERTY_NAME = /^(?!__proto__$)[A-Za-z_$][\w$]*$/;
