/** Formats a time without its unit, with a second decimal where one would leave a single significant digit. */
export function printMicroseconds(microseconds: number): string {
  return microseconds.toFixed(microseconds < 1 ? 2 : 1);
}
