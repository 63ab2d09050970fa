/** The members of `Object` and `Reflect` that replace and remove no named property of their arguments. */
const READING =
  /^(?:create|keys|values|entries|fromEntries|groupBy|freeze|seal|preventExtensions|is\w*|has\w*|get\w*|ownKeys|apply|construct|name|\w*[mM]etadata|prototype(?:\.(?!__)\w+)*)(?:\.(?:call|apply|bind))?$/;

/**
 * Tests whether a value of the library, given by its path, may change a named property of an arbitrary object, or leads to a function
 * that may. JavaScript keeps all such functions in `Object` and `Reflect`.
 */
export function mayWriteMembers(path: string): boolean {
  const [owner = "", ...rest] = path.split(".");
  if (owner === "globalThis" || owner === "global") return rest.length === 0 || mayWriteMembers(rest.join("."));
  return (owner === "Object" || owner === "Reflect") && !READING.test(rest.join("."));
}

/** Tests whether a path names a built-in, an export of a package, or the prototype of one. Code can store its own objects at any other path. */
export function isLibraryClass(path: string): boolean {
  const name = path.replace(/\.prototype$/, "");
  return /#[\w$]*$|^Intl\.\w+$/.test(name) || name in globalThis;
}
