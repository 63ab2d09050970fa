/**
 * The rules know no services, and speak of the plan that `@Service` implies. Its author has written neither a plan nor a
 * component `main`.
 */
import type { Diagnostic, Related } from "../diagnostics/diagnostic.ts";
import { findHandler, type Protocol } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { contains } from "../model/span.ts";
import { headline } from "../rules/wording.ts";

/** Names the class and its decorator in a verdict on a service. */
export function speakOfServices({ roles }: Protocol, plans: readonly RequestedPlan[], verdict: Diagnostic): Diagnostic {
  const services = roles.filter(({ name }) => plans.some((plan) => plan.role === name && plan.isService === true));
  const places = [verdict, ...verdict.related].map(({ span }) => span);
  const service = services.find(({ span }) => places.some((place) => contains(span, place)));
  if (service === undefined) return verdict;
  const isMember = findHandler(service, "main") !== undefined || service.fields.some(({ name }) => name === "main");
  const reword = (text: string): string =>
    text
      .replaceAll("`main`", () => (isMember ? "`main`" : `\`${service.name}\``))
      .replaceAll(/\b(?:the|this) plan\b(?: of `\w+`)?/g, "`@Service`");
  const rewordPlace = (place: Related): Related => ({ ...place, message: reword(place.message) });
  const message = reword(verdict.message);
  return {
    ...verdict,
    message: headline(message, message.split(": ")[0] ?? message),
    label: verdict.label && reword(verdict.label),
    related: verdict.related.map(rewordPlace),
    otherRefusals: verdict.otherRefusals?.map(rewordPlace),
    scenario: verdict.scenario.map(reword),
    help: verdict.help && reword(verdict.help),
  };
}
