/** Checks the shape of a counterexample that comes from a file or from another realm. */

/** Checks a value, or throws an error that names its path. */
export type Parser<T> = (value: unknown, path: string) => T;

export const asString = expecting<string>("a string", (value) => typeof value === "string");
export const asBoolean = expecting<boolean>("true or false", (value) => typeof value === "boolean");
export const asList = expecting<readonly unknown[]>("a list", Array.isArray);
export const asObject = expecting<Record<string, unknown>>(
  "an object",
  (value) => typeof value === "object" && value !== null && !Array.isArray(value),
);

export function expecting<T>(expected: string, holds: (value: unknown) => boolean): Parser<T> {
  return (value, path) => {
    if (!holds(value)) throw new Error(`${path} is not ${expected}.`);
    return value as T;
  };
}

export function wholeNumber(least: number, most = Infinity): Parser<number> {
  const range = most < Infinity ? ` from ${least} to ${most}` : `, ${least} or more`;
  return expecting(`a whole number${range}`, (n) => Number.isSafeInteger(n) && Number(n) >= least && Number(n) <= most);
}

export function oneOf<T extends string>(names: readonly T[]): Parser<T> {
  return expecting(`one of ${names.join(", ")}`, (value) => names.some((name) => name === value));
}

export function listOf<T>(parse: Parser<T>): Parser<readonly T[]> {
  return (value, path) => asList(value, path).map((item, i) => parse(item, `${path}[${i}]`));
}

export function recordOf<T>(parsers: { readonly [Name in keyof T]: Parser<T[Name]> }): Parser<T> {
  const entries = Object.entries<Parser<unknown>>(parsers);
  return (value, path) =>
    Object.fromEntries(
      entries.map(([name, parse]) => [name, parse(asObject(value, path)[name], `${path}.${name}`)]),
    ) as T;
}
