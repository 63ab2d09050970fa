/**
 * Finds the candidate closest to a misspelt name, ignoring case. Returns undefined if every candidate differs in more
 * than a third of its letters.
 */
export function nearestName(name: string, candidates: Iterable<string>): string | undefined {
  let best: { readonly name: string; readonly distance: number } | undefined;
  for (const candidate of candidates) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    const allowed = Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3));
    if (distance <= allowed && (best === undefined || distance < best.distance)) best = { name: candidate, distance };
  }
  return best?.name;
}

/** Counts the insertions, deletions, substitutions and adjacent transpositions that turn `a` into `b`. */
function editDistance(a: string, b: string): number {
  let beforePrevious: readonly number[] = [];
  let previous: readonly number[] = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = at(previous, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const transposed = i > 1 && j > 1 && isSwapped ? at(beforePrevious, j - 2) + 1 : Infinity;
      current.push(Math.min(replaced, transposed, at(previous, j) + 1, at(current, j - 1) + 1));
    }
    beforePrevious = previous;
    previous = current;
  }
  return at(previous, b.length);
}

function at(row: readonly number[], index: number): number {
  return row[index] ?? Infinity;
}

/** Words the help for a misspelt name, if some candidate is near it. */
export function suggestName(name: string, candidates: Iterable<string>): string | undefined {
  const meant = nearestName(name, candidates);
  return meant === undefined || meant === name ? undefined : `did you mean \`${meant}\`?`;
}
