/**
 * Refuses a plan under which a request could succeed although one of its messages was not sent.
 *
 * The runtime rejects a request if its handler sends a one-way message that cannot arrive: see `HostOutbox`. Only the
 * instance that decides the reply can do so. If the send of
 *
 *     @Ask() close(m: { samples: number[] }): void { this.server.closed({ mean: meanOf(m.samples) }); }
 *
 * moves to another component, `close` has succeeded by the time that the NaN of an empty list is refused.
 *
 * Such a plan gets RVN206 if a proof compares the column. With `m.sum + 1`, which cannot be NaN, the send may move.
 *
 * Precondition: if a request's one-way send runs in a forward without the reply, or on only some of the partitions that
 * answer together, then its payload has the receiver's type, no number in a compared column is computed by an operation
 * that may yield NaN, and no message or state supplies the id of a receiving server.
 *
 * This concerns all plans of a protocol, because the proofs of one role restrict the messages of another.
 */
import { findComparedValues } from "../analysis/comparisons/comparedValues.ts";
import { mayComputeNaN } from "../analysis/comparisons/mayComputeNaN.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { runEverywhere, withoutFronts, type Component, type Rewrite } from "../model/component.ts";
import type { SendEffect } from "../model/effect.ts";
import { lookUp } from "../model/lookUp.ts";
import { type Handler, type Protocol, findRole, isAsked, sendsIn } from "../model/protocol.ts";
import { termsWithin } from "../model/term.ts";
import { handlersNamed } from "../model/variants.ts";
import { relianceOf } from "./reliance.ts";

interface SeparatedSend {
  readonly handler: Handler;
  readonly send: SendEffect;
  readonly component: Component;
}

interface Risk {
  readonly label: string;
  readonly help: string;
}

export function refuseSeparatedRejections(protocol: Protocol, rewrite: Rewrite): readonly Diagnostic[] {
  const components = withoutFronts(rewrite).roles.flatMap((role) => role.components);
  const separated = components.flatMap((component) => listSeparatedSends(protocol, component));
  const reliance = separated.length === 0 ? undefined : relianceOf(rewrite);
  if (reliance === undefined) return [];
  const { columns } = findComparedValues(protocol, reliance);
  const findRisk = ({ handler, send }: SeparatedSend): Risk | undefined => {
    if (send.unproven === true)
      return { label: "this payload may lack its declared type", help: "build it without a cast or `any`" };
    if (mayMissServer(protocol, send))
      return { label: "this id may name no server", help: "select the receiver from the role's `peers`" };
    if (!mayComputeNaN(protocol, handler, send, columns)) return undefined;
    return { label: "this may send NaN, which a proof compares", help: "let the receiver compute the number" };
  };
  return separated.flatMap((candidate) => {
    const risk = findRisk(candidate);
    return risk === undefined ? [] : refuse(candidate, risk);
  });
}

function listSeparatedSends(protocol: Protocol, component: Component): readonly SeparatedSend[] {
  const requests = (findRole(protocol, component.role)?.handlers ?? []).filter(isAsked);
  return requests.flatMap((handler) =>
    sendsIn(handler)
      .filter((send) => isOneWay(protocol, send) && isSeparated(component, handler, send))
      .map((send) => ({ handler, send, component })),
  );
}

function isOneWay(protocol: Protocol, { roles, message }: SendEffect): boolean {
  const receivers = roles.flatMap((name) => findRole(protocol, name) ?? []);
  return receivers.some((role) => !handlersNamed(role, message).some(isAsked));
}

function isSeparated({ forwards, partitioning }: Component, { name }: Handler, send: SendEffect): boolean {
  const carriers = forwards.filter(({ handler, effects }) => handler === name && effects.includes(send.id));
  if (carriers.some(({ yields, handOff }) => yields?.kind !== "outcome" && handOff?.replies === undefined)) return true;
  const { sends } = lookUp(runEverywhere(partitioning), name) ?? {};
  return send.roles.some((role) => (lookUp(sends, `${role}.${send.message}`)?.kind ?? "once") !== "once");
}

function mayMissServer(protocol: Protocol, { destination, roles }: SendEffect): boolean {
  if (destination.kind !== "one" || roles.every((name) => findRole(protocol, name)?.external === true)) return false;
  // `ids[hash % ids.length]` selects a member, whatever supplies the hash.
  const suppliers = termsWithin(destination.id, (term) => {
    if (term.kind === "element") return [term.of];
    if (term.kind !== "pure") return [];
    return term.op === "[]" ? term.args.slice(0, 1) : term.args;
  });
  return suppliers.some(({ kind }) => kind === "payload" || kind === "read");
}

function refuse({ handler, send, component }: SeparatedSend, { label, help }: Risk): Diagnostic {
  return createDiagnostic("RVN206", `\`${handler.name}\` could succeed although its message is not sent`, send.span, {
    label,
    scenario: [
      `the original rejects a request whose message cannot arrive, but \`${component.name}\` would find that out apart from the reply.`,
    ],
    help: `${help}, or send the message from an \`@On\` handler.`,
  });
}
