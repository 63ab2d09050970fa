/** Makes generated payloads satisfy `@Determines`. */
import type { Dependency } from "../../../decorators/markerTypes.ts";
import { printPayload } from "../../../runtime/index.ts";

const SENDER = "from.id";

/**
 * Overwrites each determined column of `payload` with a function of its determinant. The function is the same in every
 * client, so clients need not communicate, and it differs between declarations that name different handlers.
 *
 * @param payloadFor Generates a payload for the first of some handlers, as a pure function of a text.
 */
export function satisfyAssumptions(
  payload: unknown,
  sender: string,
  dependencies: readonly Dependency[],
  payloadFor: (text: string, handlers: readonly string[]) => unknown,
): void {
  const settled = new Set([SENDER]);
  const settle = (column: string, dependents: readonly string[]): void => {
    const [only, second] = dependencies.filter(({ to }) => to === column);
    if (settled.has(column) || only === undefined) return;
    settled.add(column);
    // A constant is a function of anything, so it satisfies several declarations at once, and cycles.
    const determinants = second !== undefined || only.from.some((one) => dependents.includes(one)) ? [] : only.from;
    for (const one of determinants) settle(one, [...dependents, column]);
    const argument = determinants
      .map((one) => printDeterminant(one === SENDER ? sender : columnAt(payload, one.split("."))))
      .join("\n");
    const path = column.split(".");
    const parent = columnAt(payload, path.slice(0, -1));
    const value = columnAt(payloadFor(`${column}\n${argument}`, only.handlers), path);
    if (isObject(parent)) parent[path.at(-1) ?? ""] = value;
  };
  for (const { to } of dependencies) settle(to, []);
}

/** Prints a determinant so that values that are the same `Map` key, such as 0 and -0, have the same text. */
export function printDeterminant(value: unknown): string {
  return printPayload(value === 0 ? 0 : value);
}

/** Tests whether a column determines the sender. Generated clients satisfy that by letting only one of them send. */
export function determinesSender(dependencies: readonly Dependency[]): boolean {
  return dependencies.some(({ to }) => to === SENDER);
}

export function columnAt(value: unknown, path: readonly string[]): unknown {
  return path.reduce((whole, step) => (isObject(whole) ? whole[step] : undefined), value);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
