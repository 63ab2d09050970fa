import { InvalidArgumentError } from "commander";

export { MAX_CLIENTS, MAX_OPERATIONS, MAX_PARTITIONS } from "../verify/campaign/limits.ts";

/** Returns a Commander argument parser for whole numbers within inclusive bounds. */
export function wholeNumber(least: number, most = Number.MAX_SAFE_INTEGER): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < least || value > most) {
      const range =
        most === Number.MAX_SAFE_INTEGER ? `${String(least)} or more` : `from ${String(least)} to ${String(most)}`;
      throw new InvalidArgumentError(`Expected a whole number, ${range}.`);
    }
    return value;
  };
}

/** Parses a duration in seconds, which may be fractional. */
export function seconds(text: string): number {
  const value = Number(text);
  if (!/^\d*\.?\d+$/.test(text) || value <= 0 || value > 86_400) {
    throw new InvalidArgumentError("Expected a number of seconds, more than 0 and at most a day.");
  }
  return value;
}
