/**
 * Lists the objects inside a constant, and requires that they are as the compiler has analysed them. A change in one
 * process would not reach the other partitions, and could falsify a proof. This handler is keyed by user only while the
 * flag is off, so the start fails if the application has set it:
 *
 *     export const FLAGS = { isShared: false };
 *     @Ask() count(m: { user: string }) { return this.counts.get(FLAGS.isShared ? "all" : m.user); }
 */
import { types } from "node:util";
import { ambient } from "../../../decorators/ambient.ts";
import type { Content, LoadedModules } from "../../../decorators/constants.ts";
import { contentOf } from "../../../decorators/content.ts";
import { VIEWED } from "../../wire/codec/plainData.ts";
import { findChange, KEEP_CONSTANT, type Part } from "./part.ts";
import { findConstant, hasIdentity, mayChange, nameIn, recordsOf, type ModuleConstant } from "./moduleConstant.ts";

/** @throws Error when the constant has changed since its module loaded, or was loaded without Riven's loader. */
export function partsOfConstant(constant: ModuleConstant): readonly Part[] {
  const { value } = findConstant(constant);
  if (constant.isFinalAfterLoad === true) return presentParts(constant, value);
  const modules = recordsOf(constant);
  const parts = walk(constant, value, (object) => modules.loaded.get(object));
  for (const [part, loaded] of parts) requireUnchanged(part, loaded, constant.isAsWritten === true, modules);
  return parts.map(([part]) => part);
}

/**
 * Finds a constant in a thread that runs no handler, and needs no loader for one that is exported. The comparison with
 * the workers' copies then shows whether it has changed before.
 */
export function findCallersCopy(constant: ModuleConstant): {
  readonly value: unknown;
  readonly parts: readonly Part[];
} {
  const isBound = hasIdentity(constant.value) && ambient.modules?.scopes.has(constant.value) === true;
  if (isBound || constant.beside !== undefined)
    return { value: findConstant(constant).value, parts: partsOfConstant(constant) };
  const names = constant.name.split(".").slice(1);
  const value = names.reduce((owner, name): unknown => Reflect.get(owner as object, name), constant.value);
  return { value, parts: presentParts(constant, value) };
}

function presentParts(constant: ModuleConstant, value: unknown): readonly Part[] {
  return walk(constant, value, (object) => (isComparable(object) ? contentOf(object) : undefined)).map(
    ([part]) => part,
  );
}

/** The use of a regular expression sets its `lastIndex`, and that of a decoder its flags. */
export function isComparable(object: object): boolean {
  if (ArrayBuffer.isView(object) || object instanceof TextDecoder) return false;
  return !types.isRegExp(object) && !types.isKeyObject(object);
}

/** A class inside a constant has an entry of its own. */
function walk(
  constant: ModuleConstant,
  root: unknown,
  recordOf: (object: object) => Content | undefined,
): readonly (readonly [Part, Content])[] {
  const parts: (readonly [Part, Content])[] = [];
  const paths = new Map<unknown, readonly string[]>([[root, []]]);
  for (const [value, path] of paths) {
    // An alias of `process.env` is no constant: the threads share it with the application.
    const content =
      hasIdentity(value) && value !== process.env && !mayChange(constant, path) ? recordOf(value) : undefined;
    if (content === undefined) continue;
    // The original system may have run in this process, and have moved an instance's content; see anchoredInstance.ts.
    const object = (Reflect.get(value as object, VIEWED) ?? value) as object;
    const onlyMethods = typeof object === "function" && constant.onlyMethods === true;
    parts.push([{ object, onlyMethods, nameOf: (inner) => nameIn(constant, [...path, ...inner]) }, content]);
    for (const [index, inner] of content.values.entries()) {
      if (typeof inner !== "object" || paths.has(inner)) continue;
      const innerPath = [...path, content.names[index] ?? String(index)];
      // Another path to the same object may be one on which the rewrite relies.
      if (!mayChange(constant, innerPath)) paths.set(inner, innerPath);
    }
  }
  return parts;
}

function requireUnchanged(part: Part, loaded: Content, isAsWritten: boolean, modules: LoadedModules): void {
  const { object, onlyMethods, nameOf } = part;
  const now = contentOf(object);
  const late = findChange(loaded, now, onlyMethods);
  if (late !== undefined) {
    throw new Error(
      `${nameOf(late)} has changed since its module was loaded, but the rewrite relies on its value. ${KEEP_CONSTANT}`,
    );
  }
  // The compiler does not see what a callback of a package does to a class while the module loads.
  const defined = isAsWritten ? modules.defined.get(object) : undefined;
  const early = defined && findChange(defined, now, typeof object === "function");
  if (early === undefined) return;
  throw new Error(
    `${nameOf(early)} has changed since its class was defined. Declare the member in the class or in a base class.`,
  );
}
