import { EngineError } from "./api.ts";

/** @param subject Names the file in the error message, as in `The verifier`. */
export async function download(url: URL, subject: string): Promise<string> {
  const text = await fetch(url)
    .then((response) => (response.ok ? response.text() : undefined))
    .catch(() => undefined);
  if (text === undefined) throw loadError(subject);
  return text;
}

export function loadError(subject: string): EngineError {
  return new EngineError("load", `${subject} could not be loaded. Check your connection, and try again.`);
}
