/** Makes each use of a scheduler, the clock or a random source ask the running host first. */
import type { MemberExpression, Node, OptionalMemberExpression } from "@babel/types";
import { SCHEDULERS } from "../../../decorators/ambient.ts";
import { knownMethods } from "../../../decorators/collections.ts";
import type { Edits } from "./edits.ts";
import { listCaptures } from "./listCaptures.ts";
import { closest, endOf, isVariable, isWritten, keyName, resolverOf, startOf, type Path } from "./syntax.ts";

/** runtime/host/scope/hostedGlobals.ts or hostedTimers.ts has a replacement for each of these. */
const HOSTED: ReadonlySet<string> = new Set([
  ...SCHEDULERS,
  ...["Date", "Math.random", "performance.now", "crypto.randomUUID"],
  ...["log", "info", "warn", "error", "debug", "dir", "table"].map((name) => `console.${name}`),
  ...["Object.isFrozen", "Object.isSealed", "Object.isExtensible"],
  "Error.isError",
  ...knownMethods("Map").map((name) => `Map.prototype.${name}`),
  ...knownMethods("Set").map((name) => `Set.prototype.${name}`),
]);

/** A constant such as `{ now: Date.now }` is evaluated outside any host, but called inside one. */
const KEPT: ReadonlySet<string> = new Set(["Date.now", "Math.random", "crypto.randomUUID"]);

/** A random id may select a partition, so `crypto` is bound even where a module keeps it under another name. */
const WRAPPED: ReadonlySet<string> = new Set(["crypto", "structuredClone"]);

const LAST_NAMES = new Set([...HOSTED, ...KEPT, ...WRAPPED].map((name) => name.split(".").at(-1)));

/** The members of Node's modules that `export *` must not pass on as they are. */
const REPLACED: ReadonlyMap<string, readonly string[]> = new Map([
  ["crypto", ["randomUUID", "randomBytes", "randomInt"]],
  ["timers", SCHEDULERS.filter((name) => /^(?:set|clear)/.test(name))],
  ["timers/promises", ["setTimeout", "setImmediate"]],
  ["perf_hooks", ["performance"]],
]);

const MODULE = /^(?:node:)?(crypto|timers(?:\/promises)?|perf_hooks|util(?:\/types)?|v8|assert(?:\/strict)?)$/;

/** Returns the function that edits one node. */
export function bindReferences(paths: readonly Path[], edits: Edits, isCovered = false): (path: Path) => void {
  const resolve = resolverOf(paths);
  /** The parts of expressions that have been bound as a whole. */
  const covered = new Set<Node>();
  const passedOn = new Set<string>();

  function bindGlobal(path: Path): void {
    const { node: last } = path;
    if (!LAST_NAMES.has(isMember(last) ? keyName(last.property, last.computed) : keyName(last))) return;
    const { names, nodes } = chainOf(last);
    const [first = "", ...rest] = names;
    const isQualified = first === "globalThis" || first === "global";
    const name = (isQualified ? rest : names).join(".");
    const [root] = nodes;
    if (root === undefined || ![HOSTED, KEPT, WRAPPED].some((set) => set.has(name))) return;
    if (resolve(first, path) !== undefined || isWritten(path)) return;
    for (const node of nodes) covered.add(node);
    const isKept = WRAPPED.has(name) || (KEPT.has(name) && path.key !== "callee");
    // The hosted `Date` is a proxy, which no date has as its `constructor`.
    if (name === "Date" && isCompared(path)) return;
    if (isKept) return wrapValue(path, `globalThis.${name}`);
    expandShorthand(path);
    annotateCallback(path, name);
    // Only the variable is replaced, so that a call keeps its receiver.
    const rootPath = root === path.node ? path : { node: root, parent: path, key: "object" };
    edits.wrap(rootPath, "0, $riven().scope");
    edits.replace(startOf(root), endOf(root), isQualified ? "" : `.${first}`);
  }

  function wrapValue(path: Path, name: string): void {
    const owner = path.parent?.node;
    if (owner?.type === "UnaryExpression") return; // `typeof` accepts a global that does not exist
    expandShorthand(path);
    edits.wrap(path, "$riven().wrap(", `, "${name}")`);
    annotateCallback(path, name);
  }

  function annotateCallback({ parent, key }: Path, name: string): void {
    if (isCovered || key !== "callee" || !/^(?:timers\.)?set(?:Timeout|Interval)$/.test(name)) return;
    const callback = paths.find((sibling) => sibling.parent === parent && sibling.key === "arguments");
    if (callback?.node.type !== "ArrowFunctionExpression") return;
    const captures = listCaptures(callback, paths, resolve);
    if (captures !== undefined) edits.wrap(callback, "$riven().capture(", `, () => ${captures})`);
  }

  function expandShorthand({ node, parent }: Path): void {
    if (parent?.node.type === "ObjectProperty" && parent.node.shorthand)
      edits.insert(startOf(node), `${String(keyName(node))}: `);
  }

  /** An export cannot be an expression, so it gets a variable. */
  function bindExport({ node, parent }: Path, name: string): void {
    if (parent?.node.type !== "ExportNamedDeclaration" || !("exported" in node)) return;
    const [local, exported] = [
      `$riven${String(node.start)}`,
      edits.source.slice(startOf(node.exported), endOf(node.exported)),
    ];
    const isRenamed = node.exported.start !== node.start;
    if (parent.node.source) {
      if (node === parent.node.specifiers[0])
        edits.replace(startOf(parent.node), startOf(parent.node) + "export".length, "import");
      edits.replace(startOf(node.exported), endOf(node), `${isRenamed ? "" : `${exported} as `}${local}_`);
      edits.append(
        parent.node,
        `; var ${local} = $riven().wrap(${local}_, "${name}"); export { ${local} as ${exported} };`,
      );
    } else if (node.type === "ExportSpecifier") {
      edits.replace(startOf(node.local), endOf(node.local), isRenamed ? local : `${local} as ${exported}`);
      edits.append(parent.node, `; var ${local} = $riven().wrap(${keyName(node.local) ?? ""}, "${name}");`);
    }
  }

  return (path) => {
    const { node } = path;
    if (covered.has(node)) return;
    if (node.type === "Identifier" && isVariable(path)) {
      const imported = importedName(resolve(node.name, path)?.parent);
      if (imported === undefined) bindGlobal(path);
      else if (!isWritten(path)) wrapValue(path, imported);
    } else if (isMember(node)) bindGlobal(path);
    else if (node.type === "CallExpression" && keyName(node.callee) === "require") {
      const module = moduleOf(node.arguments[0]);
      if (module !== undefined) wrapValue(path, module);
    } else if (node.type === "ExportSpecifier" || node.type === "ExportNamespaceSpecifier") {
      const isLocal = node.type === "ExportSpecifier" && sourceOf(path) === undefined;
      const name = importedName(isLocal ? resolve(keyName(node.local) ?? "", path)?.parent : path);
      if (name !== undefined) bindExport(path, name);
    } else if (node.type === "ExportAllDeclaration") {
      const module = moduleOf(node.source) ?? "";
      const isExported = (name: string): boolean =>
        paths.some((candidate) => candidate.key === "exported" && keyName(candidate.node) === name) ||
        closest(resolve(name, path) ?? path, (ancestor) => ancestor.node.type === "ExportNamedDeclaration") !==
          undefined;
      for (const name of (REPLACED.get(module) ?? []).filter(
        (member) => !passedOn.has(member) && !isExported(member),
      )) {
        passedOn.add(name);
        const variable = `var $riven_${name} = $riven().wrap($riven${name}, "${module}.${name}")`;
        edits.append(
          node,
          `; import { ${name} as $riven${name} } from "node:${module}"; ${variable}; export { $riven_${name} as ${name} };`,
        );
      }
    }
  };
}

function isMember(node: Node): node is MemberExpression | OptionalMemberExpression {
  return node.type === "MemberExpression" || node.type === "OptionalMemberExpression";
}

/** Splits `a.b["c"]` into its names and its nodes, beginning with the variable. Other parts have empty names. */
function chainOf(node: Node): { readonly names: readonly string[]; readonly nodes: readonly Node[] } {
  if (!isMember(node)) return { names: [node.type === "Identifier" ? node.name : ""], nodes: [node] };
  const { names, nodes } = chainOf(node.object);
  return { names: [...names, keyName(node.property, node.computed) ?? ""], nodes: [...nodes, node] };
}

function isCompared({ parent }: Path): boolean {
  const owner = parent?.node;
  return owner?.type === "SwitchCase" || (owner?.type === "BinaryExpression" && /^[!=]=/.test(owner.operator));
}

function moduleOf(specifier: Node | undefined): string | undefined {
  return specifier && MODULE.exec(keyName(specifier, true) ?? "")?.[1];
}

function sourceOf({ parent }: Path): Node | undefined {
  const owner = parent?.node;
  return owner?.type === "ImportDeclaration" || owner?.type === "ExportNamedDeclaration"
    ? (owner.source ?? undefined)
    : undefined;
}

/** Names what a specifier takes from one of the bound modules, such as `crypto` or `crypto.randomUUID`. */
function importedName(specifier: Path | undefined): string | undefined {
  const module = specifier && moduleOf(sourceOf(specifier));
  if (specifier === undefined || module === undefined) return undefined;
  const { node } = specifier;
  let member: string | undefined = "default";
  if (node.type === "ImportSpecifier") member = keyName(node.imported);
  else if (node.type === "ExportSpecifier") member = keyName(node.local);
  return member === "default" ? module : `${module}.${String(member)}`;
}
