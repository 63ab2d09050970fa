/**
 * Decides whether the emitter can print a key outside its handler. Only then can senders compute it to choose a
 * partition.
 *
 * Accepted, because the routing table can import `hash`:
 *
 *     export function hash(text: string): number { … }
 *     @On() put(m: { text: string }) { this.buckets.add(hash(m.text)); }
 *
 * Refused as a routing key if `hash` is not exported, and likewise if the key uses what only the receiver has:
 *
 *     @On() put(m: { text: string }) { this.buckets.add(hash(m.text) + this.offset); }
 */
import { pureForm, type PureForm } from "../../model/pureForm.ts";
import type { Term } from "../../model/term.ts";

/** A function or constant that its module does not export, so senders cannot use it. */
export type Unexported = Extract<PureForm, { readonly kind: "module" }>;

/** Tests whether a term uses only columns, the sender, literals, built-ins and exported declarations. */
export function isPrintable(term: Term): boolean {
  switch (term.kind) {
    case "payload":
      return term.path.length > 0;
    case "sender":
      return true;
    case "literal":
      return typeof term.value !== "object";
    case "pure": {
      const form = pureForm(term);
      return form !== undefined && !isUnexported(form) && term.args.every(isPrintable);
    }
    default:
      return false;
  }
}

/** Returns the declarations that must be exported before senders can evaluate a term. */
export function unexportedIn(term: Term): readonly Unexported[] {
  if (term.kind !== "pure") return [];
  const form = pureForm(term);
  const own = form?.kind === "module" && isUnexported(form) ? [form] : [];
  return [...own, ...term.args.flatMap(unexportedIn)];
}

function isUnexported(form: PureForm): boolean {
  return form.kind === "module" && !form.exported;
}
