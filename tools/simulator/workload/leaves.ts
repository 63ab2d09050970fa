/** The strings and numbers within plain data. */
import { kindOf } from "../../../runtime/index.ts";

export type Leaf = string | number;

/** Copies a value with other leaves. The elements of a collection count as values of the property that holds it. */
export function mapLeaves(value: unknown, replace: (leaf: Leaf, property: string) => Leaf): unknown {
  const visit = (part: unknown, name: string, outer: readonly unknown[]): unknown => {
    if (typeof part === "string" || typeof part === "number") return replace(part, name);
    if (typeof part !== "object" || part === null || outer.includes(part)) return part;
    const within = (child: unknown, key = name): unknown => visit(child, key, [...outer, part]);
    if (Array.isArray(part)) return part.map((element) => within(element));
    if (part instanceof Set) return new Set([...part].map((element) => within(element)));
    if (part instanceof Map) return new Map([...part].map(([key, element]) => [within(key), within(element)]));
    if (kindOf(part) !== "record") return part;
    return Object.fromEntries(Object.entries(part).map(([key, child]) => [key, within(child, key)]));
  };
  return visit(value, "", []);
}

export function leavesOf(value: unknown): readonly (readonly [property: string, value: Leaf])[] {
  const leaves: [string, Leaf][] = [];
  mapLeaves(value, (leaf, property) => {
    leaves.push([property, leaf]);
    return leaf;
  });
  return leaves;
}
