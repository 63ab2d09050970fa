import { Hasher } from "./hasher.ts";

const hasher = new Hasher();

export default function advance({ name, bytes }: { readonly name: string; readonly bytes: number }): string {
  return hasher.advance(name, bytes);
}
