/** Makes generated payloads satisfy `@Determines`. */
import type { Dependency } from "../../decorators/markers.ts";
import { printPayload } from "../../runtime/index.ts";

const SENDER = "from.id";

/**
 * Overwrites each determined column of `payload` with a function of its determinant. The function is the same in every
 * client, so clients need not communicate, and it differs between handlers, because each declaration binds one handler.
 *
 * @param payloadFor Generates a payload for the same handler, as a pure function of a text.
 */
export function satisfyAssumptions(
  payload: unknown,
  sender: string,
  dependencies: readonly Dependency[],
  payloadFor: (text: string) => unknown,
): void {
  const settled = new Set([SENDER]);
  const settle = (column: string, dependents: readonly string[]): void => {
    const determinants = dependencies.filter(({ to }) => to === column).map(({ from }) => from);
    const [only] = determinants;
    if (settled.has(column) || only === undefined) return;
    settled.add(column);
    // A constant is a function of anything, so it satisfies several determinants at once, and cycles.
    const isConstant = determinants.length > 1 || dependents.includes(only);
    if (!isConstant) settle(only, [...dependents, column]);
    const argument = isConstant ? "" : printDeterminant(only === SENDER ? sender : read(payload, only.split(".")));
    const path = column.split(".");
    const parent = read(payload, path.slice(0, -1));
    const value = read(payloadFor(`${column}\n${argument}`), path);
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

function read(value: unknown, path: readonly string[]): unknown {
  return path.reduce((whole, step) => (isObject(whole) ? whole[step] : undefined), value);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
