/**
 * The code that computes a key, as a tree that the runtime interprets. It is data, so no bundler or loader can change it,
 * and it needs nothing that the service's module keeps private.
 *
 *     name.toLowerCase()   // ["call", ["get", ["argument", "name"], ["literal", "toLowerCase"]]]
 */
export type KeyCode =
  /** Without a value, it is `undefined`. */
  | readonly [kind: "literal", value?: string | number | boolean | null]
  | readonly [kind: "argument" | "global" | "module", name: string]
  /** See `PlainService.keyImports`. */
  | readonly [kind: "import", id: string]
  | KeySetting
  /** Any one element of a list. The number tells loops apart. */
  | readonly [kind: "element", list: KeyCode, loop: number]
  /** The result of one call of `randomUUID`, or of `randomBytes` with a size. */
  | readonly [kind: "drawn", site: string, size?: number]
  | LocalCode
  /** With `?`, a nullish object or callee ends the surrounding chain. */
  | readonly [kind: "get" | "get?", object: KeyCode, name: KeyCode]
  | readonly ["call" | "call?" | "new", KeyCode, ...KeyCode[]]
  | readonly [kind: "chain" | "spread" | "return" | "throw", operand: KeyCode]
  /** An object has a list of entries. A template joins its parts as text. */
  | readonly ["array" | "object" | "template" | "block", ...KeyCode[]]
  | readonly [kind: "unary", operator: string, operand: KeyCode]
  | readonly [kind: "binary", operator: string, left: KeyCode, right: KeyCode]
  /** An expression or a statement. */
  | readonly [kind: "if", test: KeyCode, whenTrue: KeyCode, whenFalse: KeyCode]
  /** Its variable 0 is the list of its arguments. */
  | readonly [kind: "function", body: KeyCode]
  | readonly [kind: "set", variable: LocalCode, value: KeyCode]
  | readonly [kind: "for", test: KeyCode, body: KeyCode]
  | readonly [kind: "forOf", variable: LocalCode, list: KeyCode, body: KeyCode];

/** A variable of a function. `depth` counts the functions between its use and its declaration. */
export type LocalCode = readonly [kind: "local", depth: number, index: number];

/** Data that no call changes, in a field or in one of `PlainService.constants`. The first thread reports it at the start. */
export type KeySetting =
  | readonly [kind: "field", ...path: string[]]
  | readonly [kind: "constant", file: string, name: string, ...path: string[]];

/** Lists the nodes of some kinds in a tree, without those inside them. */
export function nodesOfKind<Kind extends KeyCode[0]>(
  root: unknown,
  ...kinds: readonly Kind[]
): readonly NodeOf<Kind>[] {
  if (typeof root !== "object" || root === null) return [];
  if (Array.isArray(root) && kinds.includes(root[0] as Kind)) return [root as unknown as NodeOf<Kind>];
  // The strings of a path or a join could be mistaken for kinds.
  if ("path" in root) return [];
  const parts: readonly unknown[] = !Array.isArray(root) && "join" in root ? (root.join as []) : Object.values(root);
  return parts.flatMap((part) => nodesOfKind(part, ...kinds));
}

type NodeOf<Kind extends KeyCode[0]> = KeyCode & readonly [Kind, ...unknown[]];
