/** Says what the workers do for a handler of code in place. */
export function describeAhead({ name, functions }: { name: string; functions: readonly string[] }): string {
  return functions.length === 0
    ? `${name} keeps its place in the queue.`
    : `${name} has workers compute ${functions.join(", ")}.`;
}
