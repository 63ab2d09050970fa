/** The members of `Object` and `Reflect` that replace and remove no named property of their arguments. */
const READING =
  /^(?:create|keys|values|entries|fromEntries|groupBy|freeze|seal|preventExtensions|is\w*|has\w*|get\w*|ownKeys|apply|construct|name|\w*[mM]etadata|prototype(?:\.(?!__)\w+)*)(?:\.(?:call|apply|bind))?$/;

/** The name of a write that changes how a class itself behaves: its base class, or the test of `instanceof`. */
export const STRUCTURE = "__proto__";

/** The name of a write that makes an object an instance of a class. If the object is a class itself, its `super()` then throws. */
export const RECAST = "[[Prototype]]";

/**
 * Lists the members of an arbitrary object that a value of the library, given by its path, may change or help to change. Undefined
 * stands for any ordinary member. JavaScript keeps all functions that do so in `Object` and `Reflect`.
 */
export function membersWrittenBy(path: string): readonly (string | undefined)[] {
  const [owner = "", ...rest] = path.split(".");
  if (owner === "globalThis" || owner === "global")
    return rest.length === 0 ? [undefined] : membersWrittenBy(rest.join("."));
  if (path === "Symbol.hasInstance") return [STRUCTURE];
  if ((owner !== "Object" && owner !== "Reflect") || READING.test(rest.join("."))) return [];
  return rest.includes("setPrototypeOf") ? [STRUCTURE] : [undefined];
}

/** Tests whether a path names a built-in, an export of a package, or the prototype of one. Code can store its own objects at any other path. */
export function isLibraryClass(path: string): boolean {
  const name = path.replace(/\.prototype$/, "");
  return /#[\w$]*$|^Intl\.\w+$/.test(name) || name in globalThis;
}
