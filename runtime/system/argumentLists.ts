/**
 * Converts between the separate arguments of a handler and its payload.
 *
 *     @Ask() lock(name: string, seconds?: number) { … } // its payload is `{ name, seconds }`
 *
 * The code is generated, because a loop over the names would make every access megamorphic.
 */
import { compile } from "../wire/codec/compile.ts";

type AnyMethod = (this: object, ...values: never[]) => unknown;

interface ArgumentList {
  /** Ignores surplus arguments, as a direct call does. */
  readonly pack: (...values: readonly unknown[]) => object;
  readonly spread: (method: AnyMethod) => (this: object, payload?: unknown) => unknown;
}

/** By the names of the parameters. A simulation deploys the same handlers thousands of times. */
const lists = new Map<string, ArgumentList>();
/** Spares each call of a client the text of that key. */
const byIdentity = new WeakMap<readonly string[], ArgumentList>();

export function argumentListOf(parameters: readonly string[]): ArgumentList {
  const known = byIdentity.get(parameters);
  if (known !== undefined) return known;
  const key = JSON.stringify(parameters);
  const list = lists.get(key) ?? generateList(parameters);
  lists.set(key, list);
  byIdentity.set(parameters, list);
  return list;
}

function generateList(parameters: readonly string[]): ArgumentList {
  const names = parameters.map((name) => JSON.stringify(name));
  const values = names.map((_, index) => `value${String(index)}`);
  const stores = values.map(
    (value, index) => `if (${value} !== undefined) payload[${String(names[index])}] = ${value};`,
  );
  // An older receiver may not declare an optional parameter that the caller omits.
  const text = `{
    pack(${values.join(", ")}) {
      const payload = {};
      ${stores.join("\n      ")}
      return payload;
    },
    spread: (method) => function (payload) {
      return method.call(${["this", ...names.map((name) => `payload[${name}]`)].join(", ")});
    },
  }`;
  return compile("arguments", {}, text) as ArgumentList;
}
