/**
 * Moves the state that the engine would hide from the membrane and the log into properties that are not enumerable.
 *
 * - The `#` fields of a class become one record, so `this.#count` becomes `this["#private Counter"].$count`. A frozen
 *   instance can still change them, and an access to any other object still throws.
 * - An instance of a subclass of Map or Set that a host creates keeps its entries in a plain collection.
 */
import { createHash } from "node:crypto";
import type { Class, Node } from "@babel/types";
import type { Edits } from "./edits.ts";
import { runsOnce } from "./lowerAsync.ts";
import { findPrivateMaps, isClass } from "./privateMaps.ts";
import type { WrittenName } from "./renamedVariables.ts";
import { endOf, inferredName, keyName, resolverOf, startOf, type Path } from "./syntax.ts";

export interface StatePass {
  readonly edit: (path: Path) => void;
  /** Returns the declarations that must follow the module's text. */
  readonly finish: () => string;
}

export function exposeState(paths: readonly Path[], edits: Edits, writtenName: WrittenName): StatePass {
  const maps = findPrivateMaps(paths);
  const hasPrivates = (path: Path<Class>): boolean =>
    privateMembersOf(path.node).length > 0 || [...maps.values()].includes(path);
  const classes = new Set<Path>(paths.filter(isClass).filter(hasPrivates).filter(canLower));
  /** The variable that holds the name of a class's record. */
  const recordOf = (owner: Path): string => `$rivenPrivate${String(owner.node.start)}`;
  const digest = classes.size === 0 ? "" : createHash("sha256").update(edits.source).digest("hex").slice(0, 8);
  /** The key of a member on the prototype. No class of another module may override it. */
  const memberKey = (owner: Path, name: string): string => `"${name} ${digest}${String(owner.node.start)}"`;
  const getters = new Set<string>();

  function lowerClass(path: Path<Class>): void {
    // esbuild prefixes the name of a class that refers to itself.
    const { id } = path.node;
    const name = JSON.stringify((id ? writtenName(id) : (inferredName(path) ?? "")).replace(/^_/, ""));
    const start = startOf(path.node.body) + 1;
    edits.insert(start, ` static { ${recordOf(path)} = $riven().privateKey(this, ${name}); }`);
    if (privateMembersOf(path.node).some((member) => !member.static))
      edits.insert(start, ` #$riven = void $riven().addPrivates(this, ${recordOf(path)});`);
  }

  /** Gives a field a key on the prototype, so that `this.#callback()` keeps its receiver. */
  function addGetter(owner: Path<Class>, name: string): void {
    const getter = `;get ${memberKey(owner, name)}() { return this[${recordOf(owner)}]?.${slotOf(name)}; }`;
    if (!getters.has(getter)) edits.insert(endOf(owner.node.body) - 1, getter);
    getters.add(getter);
  }

  function lowerName(path: Path, parent: Path): void {
    const name = keyName(path.node) ?? "";
    const { owner, member } = findDeclaration(path, name) ?? {};
    if (owner === undefined || member?.static !== false || !classes.has(owner)) return;
    const use = parent.node;
    const key = memberKey(owner, name);
    const field = `[${recordOf(owner)}].${slotOf(name)}`;
    const isField = member.type === "ClassPrivateProperty";
    const rename = (text: string): void => edits.replace(startOf(path.node), endOf(path.node), text);
    if (use.type === "ClassPrivateMethod") rename(` ${key}`);
    else if (use.type === "ClassPrivateProperty") {
      // The native field remains, without a value, so that the initialisers keep their order.
      if (use.value) edits.wrap({ node: use.value, parent, key: "value" }, `void (this${field} = (`, "))");
      else rename(`${name} = this${field} = void 0;`);
    } else if (use.type === "BinaryExpression") {
      if (isField) addGetter(owner, name);
      rename('"brand"');
      edits.wrap({ node: use.right, parent, key: "right" }, "$riven().brand((", `), ${recordOf(owner)}, ${key})`);
    } else if (use.type === "MemberExpression" || use.type === "OptionalMemberExpression") {
      const isCalled = parent.key === "callee" || parent.key === "tag";
      if (isField && isCalled) addGetter(owner, name);
      const dot = edits.find(".", endOf(use.object));
      if (use.type === "MemberExpression" || !use.optional) edits.replace(dot, dot + 1, "");
      rename(isField && !isCalled ? field : `[${key}]`);
    }
  }

  function replaceMap(path: Path): void {
    const variable = inferredName(path) ?? "";
    const owner = maps.get(variable);
    if (owner === undefined || !classes.has(owner)) return;
    // The variable for `#count` is `_count` under esbuild, and `_Counter_count` under TypeScript.
    const name = withoutNumber(variable, maps).replace(`_${(owner.node as Class).id?.name ?? ""}_`, "_");
    edits.wrap(path, `$riven().privateMap(() => ${recordOf(owner)}, "${slotOf(name)}", `, ")");
  }

  return {
    edit(path) {
      const { node, parent, key } = path;
      if (isClass(path) && classes.has(path)) lowerClass(path);
      else if (node.type === "PrivateName" && parent !== undefined) lowerName(path, parent);
      else if (node.type === "NewExpression" && /^Weak(?:Map|Set)$/.test(keyName(node.callee) ?? "")) replaceMap(path);
      else if (key === "superClass" && isCollectionClass(path, paths)) edits.wrap(path, "$riven().collection(", ")");
    },
    finish: () => [...classes].map((owner) => `var ${recordOf(owner)};`).join(""),
  };
}

/** If two classes of a module have a `#count`, esbuild names their variables `_count` and `_count2`. */
function withoutNumber(variable: string, maps: ReturnType<typeof findPrivateMaps>): string {
  const stemOf = (name = ""): string => name.replace(/\d+$/, "");
  const stem = stemOf(variable);
  const alike = [...maps].filter(([name, owner]) => owner === maps.get(variable) && stemOf(name) === stem);
  return maps.has(stem) && alike.length === 1 ? stem : variable;
}

/** Names a field in its record. The prefix keeps `#toString` apart from what the record inherits. */
function slotOf(name: string): string {
  return `$${name.slice(1)}`;
}

function isCollectionClass(path: Path, paths: readonly Path[]): boolean {
  const name = keyName(path.node);
  return (name === "Map" || name === "Set") && resolverOf(paths)(name, path) === undefined;
}

type Member = Extract<Class["body"]["body"][number], { key: Node }>;

function privateMembersOf({ body }: Class): readonly Member[] {
  return body.body.filter((member): member is Member => "key" in member && member.key.type === "PrivateName");
}

/** Each evaluation of a class has names of its own, and a decorator must receive its member as it was written. */
function canLower(path: Path<Class>): boolean {
  const isPlain = (member: Member): boolean =>
    member.type !== "ClassAccessorProperty" && !("decorators" in member && member.decorators?.length);
  return runsOnce(path) && privateMembersOf(path.node).every(isPlain);
}

function findDeclaration(path: Path, name: string): { owner: Path<Class>; member: Member } | undefined {
  const owner = path.parent;
  if (owner === undefined) return undefined;
  if (path.key !== "body" || !isClass(owner)) return findDeclaration(owner, name);
  const member = privateMembersOf(owner.node).find(({ key }) => keyName(key) === name);
  return member === undefined ? findDeclaration(owner, name) : { owner, member };
}
