/** One problem gets one diagnostic: that of its cause, and not those of the code that it has made opaque. */
import { overlap } from "../model/span.ts";
import { catalog, type Reach } from "./catalog.ts";
import { type Diagnostic, isError, placesOf } from "./diagnostic.ts";

/** Tells how far the construct that a diagnostic reports makes code opaque. */
export function reachOf({ code, severity }: Diagnostic): Reach | undefined {
  return catalog[code].obscures ?? (severity === "error" ? "dependents" : undefined);
}

/** Tests whether a refusal merely follows from a violation of the language. A warning never replaces a refusal. */
export function followsFrom(violations: readonly Diagnostic[], refusal: Diagnostic): boolean {
  const isCause = (violation: Diagnostic): boolean =>
    reachOf(violation) === "everything" ||
    reachOf(violation) === "uses" ||
    placesOf(refusal).some(({ span }) => placesOf(violation).some((place) => overlap(span, place.span)));
  return catalog[refusal.code].reportsOpacity === true && violations.filter(isError).some(isCause);
}
