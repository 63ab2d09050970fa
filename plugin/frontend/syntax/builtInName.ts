/** Finds the names that the table of built-ins has for the declarations of the language and of Node. */
import { ts } from "ts-morph";
import { hasTrait, tableName } from "../../../decorators/builtIns.ts";
import type { ExternalName } from "./externalName.ts";
import { isOfStandardLibrary } from "./isOfStandardLibrary.ts";

/** The types that are not named after their values. */
const TYPES: readonly (readonly [RegExp, string])[] = [
  [/^(Math|JSON|Atomics)\.prototype/, "$1"],
  [/^(?:crypto:\.(?:webcrypto\.)?)?SubtleCrypto\.prototype/, "crypto:.subtle"],
  [/^(?:crypto:\.(?:webcrypto\.)?)?Crypto\.prototype/, "crypto:"],
  [/^crypto:\.(?:webcrypto\.)?CryptoKey/, "CryptoKey"],
  [/^(?:\w+:\.)?Console\.prototype/, "console"],
  [/^(?:\w+:\.)?Performance\.prototype/, "performance"],
  [/^Process\.prototype/, "process"],
  [/^HRTime\.prototype/, "process.hrtime"],
  [/^(?:Async)?(?:Generator|Iterator|IteratorObject)\.prototype/, "Iterator.prototype"],
  [/^(?:Call|New)ableFunction/, "Function"],
  [/^(?:events:\.Internal)?EventEmitter\b/, "events:"],
  [/^(?:Immediate|Timer)\.prototype/, "Timeout.prototype"],
  [/^SetLike\./, "Set."],
  [/^(\w+):\.\1\./, "$1:."],
];

/** Returns a name such as `Map.prototype.get`, or undefined for a declaration of the project or of a package. */
export function builtInNameOf(declaration: ts.Node | undefined): string | undefined {
  if (declaration === undefined || ts.isSourceFile(declaration) || !isOfStandardLibrary(declaration)) return undefined;
  return tableName(TYPES.reduce((name, [type, value]) => name.replace(type, value), pathOf(declaration)));
}

function pathOf(declaration: ts.Node): string {
  const name = ts.getNameOfDeclaration(declaration as ts.Declaration);
  const own = name !== undefined && "text" in name ? name.text : "";
  if (ts.isModuleDeclaration(declaration) && ts.isStringLiteral(declaration.name))
    return `${own.replace(/^node:/, "")}:`;
  if (ts.isClassElement(declaration) || ts.isTypeElement(declaration)) {
    // A literal type is that of a variable, such as `URL`.
    const owner = ts.isTypeLiteralNode(declaration.parent) ? declaration.parent.parent : declaration.parent;
    const path = pathOf(owner);
    const isStatic =
      owner !== declaration.parent ||
      path.endsWith("Constructor") ||
      (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Static) !== 0;
    return `${path.replace(/Constructor$/, "")}${isStatic ? "" : ".prototype"}.${own}`;
  }
  const outer = ts.findAncestor(declaration.parent, ts.isModuleDeclaration);
  const isGlobal = outer === undefined || ["global", "NodeJS"].includes(outer.name.text);
  return isGlobal ? own.replace(/^Readonly(?=.)/, "") : `${pathOf(outer)}.${own}`;
}

export function tableNameOf({ module, path }: ExternalName): string {
  const members = module !== undefined && path[0] === "default" ? path.slice(1) : path;
  return tableName([...(module === undefined ? [] : [`${module}:`]), ...members].join("."));
}

/** Returns the name of a class or an interface of the library that has methods. */
export function builtInClassOf(type: ts.Type): string | undefined {
  const name = builtInNameOf(type.getSymbol()?.declarations?.[0]);
  const isMethod = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Method) !== 0;
  return name !== undefined && type.getProperties().some(isMethod) ? name : undefined;
}

/** Tests for an object of the library with a state that nothing shows, such as a hash, an iterator or a stream. */
export function hasHiddenState(checker: ts.TypeChecker, type: ts.Type): boolean {
  if (type.isUnion()) return type.types.some((member) => hasHiddenState(checker, member));
  const name = builtInClassOf(type);
  return name !== undefined && !hasTrait(name, "data", "stateless") && !checker.isArrayLikeType(type);
}
