export const LONGEST_PAYLOAD = 90;
/** A sentence may quote an error of the runtime, which ends with its help. */
export const LONGEST_SENTENCE = 500;

/** Keeps the beginning of a text's first line. A payload may have megabytes, and an error's message may hold a stack. */
export function abbreviate(text: string, longest = LONGEST_PAYLOAD): string {
  const [kept = ""] = text.slice(0, longest).split("\n", 1);
  return kept === text ? text : `${kept}…`;
}
