/** What the compiler says: sentences, with names between backticks. */
import type { JSX } from "preact";

export function Prose({ text }: { readonly text: string }): JSX.Element {
  const pieces = text.split(/(``.*?``|`[^`]*`)/);
  return <>{pieces.map((piece) => (/^`.+`$/.test(piece) ? <code>{piece.replace(/^`+|`+$/g, "")}</code> : piece))}</>;
}
