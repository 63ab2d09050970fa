/**
 * Words the proof of a partitioning by keys. Generated components and `riven explain` show it.
 *
 * This file decides nothing: partitionByKeys.ts has accepted the keys.
 */
import type { PartitioningStep } from "../rule.ts";
import { compoundOf } from "../../analysis/dependencies/compoundKeys.ts";
import { formsOf, type Equation } from "../../analysis/dependencies/equations.ts";
import type { StateAccess } from "../../analysis/footprints/inferFootprints.ts";
import type { KeyAnalysis, KeyPolicy } from "../../analysis/keys/inferKeys.ts";
import { equationsOf } from "../../analysis/keys/partitionSchemes.ts";
import { allAccesses, type KeyProblem } from "../../analysis/keys/keyProblem.ts";
import { isRouteTerm, type KeyTerm } from "../../analysis/keys/keyTerms.ts";
import { list, names } from "../../analysis/quote.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Proof } from "../../model/component.ts";
import { isOfKind } from "../../model/operator.ts";
import { sameTerm, type Term } from "../../model/term.ts";
import { positionsOf, type ChosenKeys } from "./chooseKeys.ts";
import { isQuotable, quoteKey } from "./refusals/refusal.ts";

/** One sentence about one subject. Facts with the same wording are merged into a sentence that lists their subjects. */
interface Fact {
  readonly subject: string;
  readonly word: (subjects: string, verb: (singular: string, plural: string) => string) => string;
}

export function proveKeys(
  { component, forwards }: PartitioningStep,
  rule: string,
  problem: KeyProblem,
  { policies, keys, draws }: ChosenKeys,
  { pinned, recovering }: KeyAnalysis,
): Proof {
  const positions = Object.entries(positionsOf(policies));
  const routed = Object.entries(keys).filter(([, key]) => key.length > 0 && key.every(isRouteTerm));
  const stateful = new Set(
    policies
      .flat()
      .flatMap((policy) => Object.keys(policy.keys))
      .concat(Object.keys(draws)),
  );
  const stateless = positions.length === 0 ? [] : routed.map(([name]) => name).filter((name) => !stateful.has(name));
  const keyless = Object.keys(keys).filter((name) => lookUp(keys, name)?.length === 0 && !stateful.has(name));
  const cuts = keyless.filter((name) =>
    forwards.some((forward) => forward.name === name && forward.handOff !== undefined),
  );
  const unrouted = keyless.filter((name) => !cuts.includes(name));
  const rotating = [...Object.keys(draws).filter((name) => lookUp(draws, name)?.rotates), ...cuts];
  const routes = merge([
    ...routed.map(([subject, key]): Fact => ({
      subject,
      word: (handlers, verb) => `${handlers} ${verb("is", "are")} routed by ${list(key.map(quoteKey))}`,
    })),
    ...rotating.map((subject): Fact => ({
      subject,
      word: (handlers, verb) => `${handlers} ${verb("goes", "go")} to each partition in turn`,
    })),
  ]).join("; ");
  const about = (subjects: readonly string[], word: Fact["word"]): readonly Fact[] =>
    subjects.map((subject) => ({ subject, word }));
  return {
    rule,
    statement:
      positions.length === 0
        ? `\`${component}\` has no mutable state, so any routing key is safe: ${routes}.`
        : `Each message to \`${component}\` accesses only state that belongs to its routing key: ${routes}.`,
    facts: merge([
      ...positions.flatMap(([field, keyPositions]) => fieldFacts(problem, policies.flat(), field, keyPositions)),
      ...policies.flat().flatMap((policy) => equationFacts(problem, policy)),
      ...policies.flat().flatMap(timerFacts),
      ...about(
        Object.keys(draws),
        (handlers, verb) =>
          `${handlers} ${verb("draws", "draw")} each random id again until it belongs to the partition that has drawn it.`,
      ),
      ...about(
        stateless,
        (handlers, verb) => `${handlers} ${verb("uses", "use")} no partitioned state, so any routing key is safe.`,
      ),
      ...about(
        unrouted,
        (handlers, verb) =>
          `${handlers} ${verb("uses", "use")} no partitioned state and ${verb("lacks", "lack")} the routing key, so ${verb("it runs", "they run")} on the first partition.`,
      ),
      ...about(
        pinned,
        (handlers, verb) =>
          `${handlers} ${verb("runs", "run")} only on the first partition and ${verb("shares", "share")} no state with message handlers.`,
      ),
      ...about(
        recovering,
        (handlers, verb) =>
          `After a restart, each partition runs ${handlers} on its own entries; ${verb("its", "their")} loop iterations are independent.`,
      ),
    ]),
  };
}

function merge(facts: readonly Fact[]): readonly string[] {
  const groups = new Map<string, { readonly word: Fact["word"]; readonly subjects: Set<string> }>();
  for (const { subject, word } of facts) {
    const wording = word("", (singular) => singular);
    const group = groups.get(wording) ?? { word, subjects: new Set<string>() };
    groups.set(wording, group);
    group.subjects.add(subject);
  }
  return [...groups.values()].map(({ word, subjects }) =>
    word(names([...subjects]), (singular, plural) => (subjects.size === 1 ? singular : plural)),
  );
}

/** Says how the keys of a field relate to the routing keys of the messages that access it. */
function fieldFacts(
  problem: KeyProblem,
  policies: readonly KeyPolicy[],
  field: string,
  positions: readonly number[],
): readonly Fact[] {
  const accesses = allAccesses(problem).filter(({ cell }) => cell.field === field);
  const indirect = policies.flatMap((policy) => accesses.flatMap((access) => relateKey(problem, policy, access) ?? []));
  const direct: Fact["word"] = (fields) =>
    `Every access to ${fields} uses the routing key as its ${list(positions.map(ordinal))} key.`;
  return (indirect.length === 0 ? [direct] : indirect).map((word) => ({ subject: field, word }));
}

/** Returns undefined if the access uses the routing key itself, or belongs to a timer handler. */
function relateKey(
  problem: KeyProblem,
  { keys, positions, through }: KeyPolicy,
  { handler, cell }: StateAccess,
): Fact["word"] | undefined {
  const route = lookUp(keys, handler);
  const key = cell.keys[lookUp(positions, cell.field) ?? -1];
  if (route === undefined || key === undefined || !isRouteTerm(route)) return undefined;
  if (sameTerm(key, route)) return undefined;
  const equations = equationsOf(problem, handler);
  const theKey = isQuotable(key) ? `The key ${quoteKey(key)}` : "The key";
  if (lookUp(through, cell.field) === undefined) {
    // `equationFacts` states the equation, so do not repeat it here.
    return equations.some(({ of, is }) => sameTerm(of, route) && sameTerm(is, key))
      ? (fields) => `Entries of ${fields} are keyed by ${quoteKey(key)}.`
      : (fields) => `${theKey} of ${fields} always equals ${quoteKey(route)}.`;
  }
  const form = formsOf(key, equations).find((candidate) =>
    compoundOf(problem.handlers.get(handler), candidate)?.segments.some(({ term }) => sameTerm(term, route)),
  );
  return form === undefined
    ? (fields) => `${theKey} of ${fields} determines ${quoteKey(route)}.`
    : (fields) => `Keys of ${fields} have the form ${quoteKey(form)}, so each key determines ${quoteKey(route)}.`;
}

/** Lists the equations between columns that bear on the keys of a policy. */
function equationFacts(problem: KeyProblem, { keys }: KeyPolicy): readonly Fact[] {
  return Object.entries(keys).flatMap(([handler, route]) => {
    const used = problem.footprints.get(handler)?.accesses.flatMap(({ cell }) => cell.keys) ?? [];
    return equationsOf(problem, handler)
      .filter(({ of }) => [route, ...used].some((term) => sameTerm(term, of)))
      .map((equation) => ({ subject: handler, word: wordEquation(equation) }));
  });
}

function wordEquation({ of, is }: Equation): Fact["word"] {
  const determinant =
    is.kind === "pure" && isOfKind(is.op, "declared") ? is.args.map(quoteKey).join(" with ") : undefined;
  if (determinant !== undefined) {
    return (handlers, verb) =>
      `${handlers} ${verb("assumes", "assume")} that ${determinant} determines ${quoteKey(of)} (\`@Determines\`).`;
  }
  // Equality is symmetric, so two equal columns are always named in the same order.
  const sides = [quoteKey(of), quoteKey(is)];
  return (handlers) =>
    `In every message to ${handlers}, ${(is.kind === "pure" ? sides : sides.toSorted()).join(" equals ")}.`;
}

/** Says where the handlers of one-shot timers run. */
function timerFacts({ keys }: KeyPolicy): readonly Fact[] {
  const routes = Object.values(keys).filter(isRouteTerm);
  return Object.entries(keys)
    .filter(([, key]) => !isRouteTerm(key))
    .map(([subject, key]) => ({
      subject,
      word: (handlers, verb) =>
        `${handlers} ${verb("is", "are")} routed by ${describeTimerRoute(key, routes, verb("its", "their"))}.`,
    }));
}

/** @param routes The routing keys of the message handlers that share state with the timer handler. */
function describeTimerRoute(key: KeyTerm, routes: readonly Term[], possessive: string): string {
  if (key.kind === "timerKey") return `${possessive} timer key`;
  const [only, ...others] = new Set(routes.map(quoteKey));
  const route = only === undefined || others.length > 0 ? "routing key" : only;
  const isSegment = key.kind === "pure" && key.display !== undefined;
  return isSegment ? `the ${route} in ${possessive} timer key` : `the ${route} that ${possessive} timer key determines`;
}

function ordinal(position: number): string {
  return ["first", "second", "third", "fourth"][position] ?? `${String(position + 1)}th`;
}
