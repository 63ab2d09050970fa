/** A shorter array is frozen all the same, so that a write to a point or a colour throws at once. */
const SHORTEST_VECTOR = 32;

/**
 * Tests for a long array of doubles, which is watched instead of frozen. V8 holds each element of a frozen one in an object
 * of its own, and a loop over it takes ten times as long.
 */
export function isVector(value: object): value is readonly number[] {
  if (!Array.isArray(value) || value.length < SHORTEST_VECTOR) return false;
  const isNumber = (element: unknown): element is number => typeof element === "number";
  return value.every(isNumber) && value.some((element) => (element | 0) !== element);
}
