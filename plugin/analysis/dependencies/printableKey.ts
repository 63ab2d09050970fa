/** Senders can compute a key only if the emitter can print it outside the handler. */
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
      return form !== undefined && !(form.kind === "module" && !form.exported) && term.args.every(isPrintable);
    }
    default:
      return false;
  }
}

/** Returns the declarations that must be exported before senders can evaluate a term. */
export function unexportedIn(term: Term): readonly Unexported[] {
  if (term.kind !== "pure") return [];
  const form = pureForm(term);
  const own = form?.kind === "module" && !form.exported ? [form] : [];
  return [...own, ...term.args.flatMap(unexportedIn)];
}
