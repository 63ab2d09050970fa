/** The members of `Object` and `Reflect` that replace and remove no named property of their arguments. */
const READING =
  /^(?:create|keys|values|entries|fromEntries|groupBy|freeze|seal|preventExtensions|is\w*|has\w*|get\w*|ownKeys|apply|construct|name|\w*[mM]etadata|prototype(?:\.(?!__|constructor)\w+)*)(?:\.(?:call|apply|bind))?$/;

/** The name of a write that changes how a class itself behaves: its base class, or the test of `instanceof`. */
export const STRUCTURE = "__proto__";

/** The name of a write that makes an object an instance of a class. If the object is a class itself, its `super()` then throws. */
export const RECAST = "[[Prototype]]";

/** The names of the writes that redefine the `name` of a function, and its test of `instanceof`. No assignment can change those. */
export const [NAME, INSTANCE_TEST] = ["[[Name]]", "[[HasInstance]]"];

/** Lists the members that a deletion changes, given its key. Unlike an assignment, it can change the `name` of a function. */
export function membersDeletedAs(key: string | undefined): readonly (string | undefined)[] {
  return key === undefined || key === "name" ? [key, NAME] : [key];
}

/**
 * Lists the members that the definition of a property changes, given its key. An assignment whose receiver differs from its target
 * counts as one, because the receiver's read-only members do not stop it.
 */
export function membersDefinedAs(key: string | undefined): readonly (string | undefined)[] {
  return key === undefined ? [key, NAME, INSTANCE_TEST] : membersDeletedAs(key);
}

/** Lists the members of an arbitrary object that a function of `Object`, `Reflect` or `Object.prototype` may change, given its name. */
export function membersWrittenByWriter(name: string): readonly (string | undefined)[] {
  if (name === "assign") return [undefined];
  if (name === "deleteProperty") return membersDeletedAs(undefined);
  if (name === "setPrototypeOf" || name === "__lookupSetter__") return [STRUCTURE];
  // A computed member may be any of these functions.
  return [...membersDefinedAs(undefined), ...(name === "?" ? [STRUCTURE] : [])];
}

/** Removes the detours from a path: an ambient declaration, the global object, and the `constructor` of a namespace, which is `Object`. */
export function plainPath(path: string): string {
  return path
    .replace(/^(?:ambient#)?(?:global(?:This)?\.)*/, "")
    .replace(/^(?:.*(?<!\.prototype)\.)?constructor(?=\.|$)/, "Object");
}

/**
 * Lists the members of an arbitrary object that a value of the library, given by its path, may change or help to change. Undefined
 * stands for any ordinary member. Apart from `eval` and the reviver of `JSON.parse`, JavaScript keeps all functions that do so in `Object` and `Reflect`.
 */
export function membersWrittenBy(given: string): readonly (string | undefined)[] {
  const path = plainPath(given);
  const [owner = "", ...rest] = path.split(".");
  if (path === "Symbol.hasInstance") return [STRUCTURE];
  if (path === "Error.captureStackTrace") return ["stack"];
  // Like a custom `instanceof`, a trap receives operands that the operation otherwise leaves alone.
  if (owner === "Proxy") return [INSTANCE_TEST];
  if (/^(?:eval|global(?:This)?|valueOf|\?)$/.test(owner)) return membersWrittenByWriter("?");
  if (owner === "JSON" && rest[0] !== "stringify") return [undefined];
  if ((owner !== "Object" && owner !== "Reflect") || READING.test(rest.join("."))) return [];
  const writer = rest.find((name) => name !== "prototype" && name !== "constructor" && name !== "valueOf");
  // Code that holds the namespace itself may load any of its members.
  return membersWrittenByWriter(writer ?? "?");
}

/** Tests whether a path names a built-in, an export of a package, or the prototype of one. Code can store its own objects at any other path, and in a global that it only declares. */
export function isLibraryClass(path: string): boolean {
  const name = path.replace(/\.prototype$/, "");
  return /(?<!^ambient)#[\w$]*$|^Intl\.\w+$/.test(name) || name in globalThis;
}
