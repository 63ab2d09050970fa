import type { Token } from "./tokens.ts";

/** Returns the nesting depth of each token, counting angle brackets. A bracket has the depth of its surroundings. */
export function bracketDepths(code: readonly Token[]): readonly number[] {
  let depth = 0;
  return code.map(({ text }) => {
    if (/^[)\]}>]$/.test(text)) depth -= 1;
    const here = depth;
    if (/^[([{<]$/.test(text)) depth += 1;
    return here;
  });
}

/** Splits a list at its top-level commas. */
export function splitAtCommas(inside: readonly Token[]): readonly (readonly Token[])[] {
  const depths = bracketDepths(inside);
  const items: Token[][] = [[]];
  for (const [i, token] of inside.entries()) {
    if (token.text === "," && depths[i] === 0) items.push([]);
    else items.at(-1)?.push(token);
  }
  return items.filter((item) => item.length > 0);
}
