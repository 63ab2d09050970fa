/** Decides in which ways each payload differs from a copy that `structuredClone` makes. */
import type { PayloadFact, PayloadFacts } from "../../../decorators/schema.ts";
import { termsOf } from "../../analysis/footprints/inferFootprints.ts";
import type { Reliance } from "../../model/component.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import { dependsOnAnything, sameTerm, termsWithin, type Term } from "../../model/term.ts";
import { handlersNamed, messageOf } from "../../model/variants.ts";

export function payloadFacts(protocol: Protocol, reliance: Reliance | undefined): PayloadFacts {
  const entries = protocol.roles
    .filter(({ external }) => !external)
    .flatMap((role) =>
      role.handlers
        .filter(({ trigger }) => trigger.kind === "message" || trigger.kind === "stage")
        .map(messageOf)
        .map((message) => [`${role.name}.${message}`, factsOf(role, message, reliance)] as const),
    );
  return Object.fromEntries(entries.filter(([, facts]) => facts.length > 0));
}

function factsOf(role: Role, message: string, reliance: Reliance | undefined): readonly PayloadFact[] {
  const variants = handlersNamed(role, message);
  const facts: PayloadFact[] = [];
  // Without a rewrite, clients may add properties that lead to a write which the analysis takes for dead code.
  const seesAllWrites =
    isFollowed(role) && (reliance !== undefined || !role.handlers.some(({ isPayloadClosed }) => isPayloadClosed));
  if (seesAllWrites && !variants.some(({ isPayloadChanged }) => isPayloadChanged)) facts.push("frozen");
  if (reliance === undefined) return facts;
  // Any role may relay a client's object to one whose proof takes the columns for all of it.
  const mayReachProof = reliance.onColumns && !(isFollowed(role) && variants.every(usesOnlyPrimitives));
  if (mayReachProof || variants.some(({ isPayloadClosed }) => isPayloadClosed)) facts.push("closed");
  return facts;
}

/**
 * Tests whether a handler only reads primitive columns, so that no object of its payload is stored or sent on. A reply
 * does not count, because it returns to the client that sent the object.
 */
function usesOnlyPrimitives({ body, payload }: Handler): boolean {
  if (body === undefined || (body.sequence ?? body).inexact.length > 0) return false;
  const primitives = payload?.columns.filter(({ keyable }) => keyable) ?? [];
  const isObject = (term: Term): boolean =>
    term.kind === "payload" && !primitives.some(({ path }) => sameTerm(term, { kind: "payload", path }));
  return !body.effects.flatMap(termsOf).some((term) => dependsOnAnything(term) || termsWithin(term).some(isObject));
}

/** Tests whether the analysis has seen all code that the role may run. */
export function isFollowed({ opaque, omitted, handlers }: Role): boolean {
  return opaque.length === 0 && omitted === undefined && handlers.every(({ body }) => body?.opaque.length === 0);
}
