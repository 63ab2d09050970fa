/** The selected element. It is stored in the URL fragment, so that links and the browser history work. */

export type Selection =
  | { readonly kind: "nothing" }
  /** A component such as `Leader.collector`, or a role such as `Leader`, which is one card before the rewrite. */
  | { readonly kind: "card"; readonly id: string }
  /** `Leader.voted` */
  | { readonly kind: "handler"; readonly id: string }
  /** `Leader.votes` */
  | { readonly kind: "field"; readonly id: string }
  /** An index into `Picture.messages`. */
  | { readonly kind: "message"; readonly id: string }
  /** A zero-based row of the recorded run. */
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
