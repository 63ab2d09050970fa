import type { Operation } from "./history.ts";

/** A witness is longer only if shrinking ran out of budget. Its contradiction then shows at the end. */
const MAX_LINES = 40;

/**
 * Draws completed operations with a line for each. Time runs from left to right, and is not to scale.
 *
 * ```text
 * [----]       write 1 of process 0
 *   [----]     write 2 of process 1
 *         [--] read → 3 of process 2
 * ```
 */
export function renderTimeline<T extends Operation>(operations: readonly T[], label: (operation: T) => string): string {
  const shown = operations.slice(-MAX_LINES);
  const times = [...new Set(shown.flatMap(({ invoked, returned }) => [invoked, returned]))].sort((a, b) => a - b);
  const lines = shown.map((operation) => {
    const from = times.indexOf(operation.invoked);
    const bar = `${"  ".repeat(from)}[${"--".repeat(times.indexOf(operation.returned) - from)}]`;
    return `${bar.padEnd(2 * times.length)} ${printable(label(operation))}`;
  });
  const omitted = operations.length - shown.length;
  return [...(omitted === 0 ? [] : [`(${omitted} earlier operations)`]), ...lines].join("\n");
}

/** Replaces characters that would break a line or change its direction. */
function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu, "\uFFFD");
}
