/** Renders compiler text, with names in backticks as code. */
import type { JSX } from "preact";

export function Prose({ text }: { readonly text: string }): JSX.Element {
  const pieces = text.split(/(``.*?``|`[^`]*`)/);
  return <>{pieces.map((piece) => (/^`.+`$/.test(piece) ? <code>{piece.replace(/^`+|`+$/g, "")}</code> : piece))}</>;
}
