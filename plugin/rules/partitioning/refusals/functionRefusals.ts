/** Why keys that are functions of columns do not agree: what they are, and what is missing. */
import type { Ambiguity } from "../../../analysis/dependencies/compoundKeys.ts";
import type { UnreliableEquation } from "../../../analysis/dependencies/keyScope.ts";
import type { Sender } from "../../../analysis/footprints/inferMessageFlow.ts";
import type { KeyBlocker } from "../../../analysis/keys/keyBlockers.ts";
import { isKeyTerm, printKey } from "../../../analysis/keys/keyTerms.ts";
import { list } from "../../../analysis/quote.ts";
import { findHandler } from "../../../model/protocol.ts";
import { printTerm, type Term } from "../../../model/term.ts";
import type { Spreading } from "../../rule.ts";
import type { KeyReason } from "./keyRefusals.ts";
import { quoteAccess } from "../../wording.ts";

type FunctionBlocker = Extract<
  KeyBlocker,
  { readonly kind: "composite" | "other-function" | "two-forms" | "unreliable" | "owner-unknown" }
>;

export function functionReason(step: Spreading, blocker: FunctionBlocker): KeyReason {
  switch (blocker.kind) {
    case "composite":
      return compositeReason(step, blocker);
    case "other-function":
      return otherFunctionReason(step, blocker);
    case "two-forms":
      return twoFormsReason(step, blocker);
    case "unreliable":
      return unreliableReason(step, blocker);
    case "owner-unknown":
      return ownerReason(step, blocker);
  }
}

function compositeReason(
  { protocol }: Spreading,
  { access, key, route, reason }: Extract<FunctionBlocker, { kind: "composite" }>,
): KeyReason {
  const { field } = access.cell;
  const part = printKey(route);
  return {
    code: "RVN321",
    because: `${quoteAccess(protocol, access)} in \`${access.handler}\` is keyed by \`${print(key)}\`, from which \`${part}\` cannot be told: ${whyNotTold(reason)}.`,
    span: access.span,
    scenario: [
      `Two messages differ in \`${part}\`, and what is put together from their columns is one key: ${exampleOf(reason)}.`,
      `They are routed to two partitions, so one entry of \`${field}\` exists twice.`,
    ],
    help: `Use nested maps, \`${field}\` by \`${part}\` and then by the rest; or partition by \`${print(key)}\` as a whole, if every access allows that.${mendOf(reason)}`,
  };
}

function whyNotTold(reason: Ambiguity): string {
  switch (reason) {
    case "two-strings":
      return "more than one of its parts may be any text, so where one ends is not certain";
    case "no-separator":
      return "what stands between its parts could belong to one of them";
    case "type":
      return "the text does not say whether it was a number, a text or something else";
    case "number-in-json":
      return "JSON writes Infinity and -Infinity both as null";
  }
}

function exampleOf(reason: Ambiguity): string {
  switch (reason) {
    case "two-strings":
      return '"a" and "bc" joined are "ab" and "c" joined';
    case "no-separator":
      return "1 and 23 joined are 12 and 3 joined";
    case "type":
      return '1 and "1" are the same text';
    case "number-in-json":
      return "Infinity and -Infinity are the same text";
  }
}

function mendOf(reason: Ambiguity): string {
  switch (reason) {
    case "two-strings":
      return " `JSON.stringify([a, b])` keeps texts apart.";
    case "no-separator":
      return " A separator that no number has, such as `/`, keeps numbers apart.";
    case "number-in-json":
      return " A template with a separator keeps numbers apart.";
    case "type":
      return "";
  }
}

function otherFunctionReason(
  { protocol }: Spreading,
  { access, key, route, other }: Extract<FunctionBlocker, { kind: "other-function" }>,
): KeyReason {
  const { field } = access.cell;
  return {
    code: "RVN322",
    because: `${quoteAccess(protocol, access)} in \`${access.handler}\` is keyed by \`${print(key)}\`, and the messages would be routed by \`${printKey(route)}\`, which is another function, or of something else.`,
    span: access.span,
    related: other === undefined ? [] : [{ message: `\`${other.handler}\` uses \`${field}\` here.`, span: other.span }],
    scenario: [
      `Two messages have one value of \`${print(key)}\`, and two of \`${printKey(route)}\`: they go to two partitions.`,
      `Each finds a \`${field}\` without what the other did there.`,
    ],
    help: `Key all that one message touches by one function of the same columns, and partition by that.`,
  };
}

function twoFormsReason(
  { protocol }: Spreading,
  { access, route, other }: Extract<FunctionBlocker, { kind: "two-forms" }>,
): KeyReason {
  const { field } = access.cell;
  const column = printKey(route);
  const computed = other.cell.keys.map(print).join(", ");
  return {
    code: "RVN322",
    because: `${quoteAccess(protocol, access)} in \`${access.handler}\` is keyed by \`${column}\` as it arrives, and \`${other.handler}\` keys \`${field}\` by \`${computed}\`: one entry of \`${field}\` would be routed by two values, such as 1 and "1".`,
    span: access.span,
    related: [{ message: `\`${other.handler}\` uses \`${field}\` here.`, span: other.span }],
    scenario: [
      `A message to \`${access.handler}\` and one to \`${other.handler}\` are about one entry of \`${field}\`, and go to two partitions.`,
      `Each finds a \`${field}\` without what the other did there.`,
    ],
    help: "Let the columns have one type, and key all that a message touches by the column as it arrives.",
  };
}

function unreliableReason(
  step: Spreading,
  { access, key, route, equation }: Extract<FunctionBlocker, { kind: "unreliable" }>,
): KeyReason {
  const { protocol } = step;
  const { field } = access.cell;
  const place = `${quoteAccess(protocol, access)} in \`${access.handler}\` is keyed by \`${print(key)}\`, and the messages would be routed by \`${printKey(route)}\``;
  if (equation.why.kind === "circular") return restsReason(step, place, access, equation.why);
  const { by } = equation.why;
  const known = `\`${print(equation.of)}\` is \`${print(equation.is)}\``;
  return {
    code: "RVN323",
    because: `${place}. That would do if ${known} in every message, and ${describeSender(by)} does not see to that.`,
    span: access.span,
    related: [{ message: `Here nothing says that ${known}.`, span: by.span }],
    scenario: [
      `${describeSender(by)} sends a message in which \`${print(equation.of)}\` is something else.`,
      `It is routed to another partition than the entry of \`${field}\` that it is about.`,
    ],
    help: `Let every sender compute \`${print(equation.of)}\` as \`${print(equation.is)}\`; or let \`${access.handler}\` compute it, and partition by the function.${
      by.kind === "external" ? ` If no client sends it, say who does: \`from: Ref<…>\`.` : ""
    }`,
  };
}

function restsReason(
  { component, role }: Spreading,
  place: string,
  access: FunctionBlocker["access"],
  { from, to, path }: Extract<UnreliableEquation["why"], { kind: "circular" }>,
): KeyReason {
  const [first] = path;
  const way = list(
    path.map(({ to: target }) => `\`${target.role}.${target.handler}\``),
    "then",
  );
  return {
    code: "RVN324",
    because: `${place}. \`@Determines("${from}", "${to}")\` would allow that, but may be true only as long as \`${component}\` is one: what is sent depends on its state, and leads to such messages (${way}).`,
    span: access.span,
    related: [
      ...(first === undefined
        ? []
        : [{ message: `This is sent depending on the state of \`${component}\`.`, span: first.from.span }]),
      { message: "The promise is made here.", span: findHandler(role, access.handler)?.nameSpan ?? access.span },
    ],
    scenario: [
      `Two messages with one \`${from}\` and two values of \`${to}\` are on their way to be decided by \`${component}\`, on two partitions.`,
      `Each partition decides for the one that it has seen: now two messages with one \`${from}\` have two values of \`${to}\`.`,
    ],
    help: `Partition by \`${from}\`, or by something that does not rest on what \`${component}\` decides.`,
  };
}

function ownerReason(
  { protocol }: Spreading,
  { access, route }: Extract<FunctionBlocker, { kind: "owner-unknown" }>,
): KeyReason {
  const { field } = access.cell;
  return {
    code: "RVN325",
    because: `\`${field}\` is durable, and from the key of ${quoteAccess(protocol, access)} in \`${access.handler}\` nobody can compute \`${printKey(route)}\`, so entries could not be found, or moved, on storage.`,
    span: access.span,
    scenario: [
      `The number of partitions is changed: every entry of \`${field}\` has to go to the partition of its \`${printKey(route)}\`, which its key does not tell.`,
    ],
    help: `Keep \`${field}\` under \`${printKey(route)}\` first, in nested maps; or do not make it durable.`,
  };
}

function describeSender(sender: Sender): string {
  return sender.kind === "external" ? `\`${sender.role}\`` : `\`${sender.role}.${sender.handler}\``;
}

function print(term: Term): string {
  return isKeyTerm(term) ? printKey(term) : printTerm(term);
}
