/**
 * Finds top-level variables that their modules do not export, without a parser, which would double a worker's start. Each
 * module gets a further last statement, and the code before that stays as it is.
 */
import { ambient } from "../../decorators/ambient.ts";
import type { ModuleScope } from "../../decorators/constants.ts";
import type { LoadedModule } from "./installHooks.ts";

const EXPOSED = Symbol.for("riven.exposed");

/** The URL of an ES module, or the exports of a CommonJS one, with a function that reads each variable. */
type Exposed = readonly [module: unknown, readers: { readonly [name: string]: () => unknown }];

const exposed: Exposed[] = [];

export function exposeVariables({ text, format }: LoadedModule, names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  const readers = names.map((name) => `${name}: () => ${name}`);
  Reflect.set(globalThis, EXPOSED, exposed);
  const module = format.startsWith("module") ? "import.meta.url" : "module.exports";
  const list = `globalThis[globalThis.Symbol.for(${JSON.stringify(EXPOSED.description)})]`;
  return `${text}\n;${list}.push([${module}, { ${readers.join(", ")} }]);`;
}

/** Files the variables of each loaded module under its exports, where `findConstant` looks for them. */
export async function recordVariables(): Promise<void> {
  const { scopes } = (ambient.modules ??= {
    defined: new WeakMap(),
    loaded: new WeakMap(),
    scopes: new WeakMap(),
    refusals: new WeakMap(),
    errors: new WeakMap(),
  });
  for (const [module, readers] of exposed) {
    const exports = Object(typeof module === "string" ? await import(module) : module) as object;
    const scope: ModuleScope = new Map(Object.entries(readers).flatMap(([name, read]) => entryOf(name, read)));
    for (const value of [exports, ...(Object.values(exports) as unknown[])])
      if (Object(value) === value) scopes.set(value as object, [...(scopes.get(value as object) ?? []), scope]);
  }
}

function entryOf(name: string, read: () => unknown): readonly (readonly [string, unknown])[] {
  try {
    return [[name, read()]];
  } catch {
    return []; // another module declares it
  }
}
