/** What somebody has asked about. It stands behind the `#` of the address, so that the browser's history and links work. */

export type Selection =
  | { readonly kind: "nothing" }
  /** `Leader.collector`; or `Leader`, which is one card before the rewrite. */
  | { readonly kind: "card"; readonly id: string }
  /** `Leader.voted` */
  | { readonly kind: "handler"; readonly id: string }
  /** `Leader.votes` */
  | { readonly kind: "field"; readonly id: string }
  /** The position among the messages of the picture. */
  | { readonly kind: "message"; readonly id: string }
  /** A moment of the recorded run, from 0. */
  | { readonly kind: "moment"; readonly id: string };

const KINDS = ["card", "handler", "field", "message", "moment"] as const;

export function hrefOf(selection: Selection): string {
  return selection.kind === "nothing" ? "#" : `#${selection.kind}/${encodeURIComponent(selection.id)}`;
}

export function selectionIn(hash: string): Selection {
  const [, kind = "", id = ""] = /^#(\w+)\/(.+)$/.exec(hash) ?? [];
  const known = KINDS.find((one) => one === kind);
  return known === undefined ? { kind: "nothing" } : { kind: known, id: decodeURIComponent(id) };
}
