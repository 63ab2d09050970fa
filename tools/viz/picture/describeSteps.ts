/** Lists the applied, possible and refused rewrites. */
import type { Diagnostic } from "../../../plugin/diagnostics/index.ts";
import type { Proof, Rewrite } from "../../../plugin/model/index.ts";
import { type RoleRewrites } from "../../../plugin/internal.ts";
import { describeReasons } from "./describeReasons.ts";
import type { NameOfFile } from "./excerpts.ts";
import type { Card, Step } from "./picture.ts";
import { cardId, placementOf, type Placement } from "./placement.ts";

export function describeSteps(
  exploration: readonly RoleRewrites[],
  rewrite: Rewrite,
  cards: readonly Card[],
  name: NameOfFile,
): readonly Step[] {
  const open = exploration.flatMap((role) => {
    const components = rewrite.roles.find((one) => one.role === role.role)?.components ?? [];
    const placement = placementOf({ role: role.role, components });
    const fronts = components.some(({ ahead }) => ahead !== undefined) ? [] : frontsOf(role);
    return [...decouplings(role, placement), ...fronts, ...partitionings(role, cards)];
  });
  return [
    ...cards.flatMap(appliedSteps),
    ...open.map(({ refusals = [], proof, ...step }): Step => {
      const reasons = describeReasons(refusals, name);
      const { rule = null, statement = null } = proof ?? {};
      return { ...step, verdict: proof === undefined ? "refused" : "possible", rule, statement, reasons };
    }),
  ];
}

/** Lists the rewrites that the plan applied to a component. */
function appliedSteps({ id, role, component, partitions, decoupledBy, partitionedBy, proofs }: Card): readonly Step[] {
  const step = (kind: Step["kind"], rule: string | null, title: string): readonly Step[] => {
    const statement = proofs.find((proof) => proof.rule === rule)?.statement ?? null;
    const about = { kind: "card", id } as const;
    return rule === null ? [] : [{ role, verdict: "done", kind, title, rule, statement, about, reasons: [] }];
  };
  return [
    ...step("decouple", decoupledBy, `decouple \`${component}\``),
    ...step("partition", partitionedBy, `split \`${component}\` into ${String(partitions)} partitions`),
  ];
}

/** A rewrite that the compiler explored, with its proof or refusals. */
interface Candidate extends Pick<Step, "role" | "kind" | "title" | "about"> {
  readonly proof?: Proof | undefined;
  readonly refusals?: readonly Diagnostic[] | undefined;
}

/** Lists the decoupling candidates, except code that has already left `main`. */
function decouplings(
  { role, groups, handlers, sends, fields, stages = [] }: RoleRewrites,
  placement: Placement,
): readonly Candidate[] {
  const main = cardId(role, "main");
  const isInMain = (handler: string): boolean => placement.ofHandler(handler) === main;
  const candidate = (
    subject: string,
    about: Step["about"],
    { proof, refusals }: Pick<Candidate, "proof" | "refusals">,
  ): Candidate => ({
    ...{ role, kind: "decouple", title: `decouple ${subject}`, about, proof, refusals },
  });
  const ofHandler = (handler: string): Step["about"] => ({ kind: "handler", id: `${role}.${handler}` });
  const independent = groups.filter((group) => group.handlers.every(isInMain));
  return [
    ...stages
      .filter(({ stage }) => isInMain(stage))
      .map((one) => candidate(one.moves.map(quoted).join(", "), { kind: "card", id: main }, one)),
    ...(independent.length < 2 ? [] : independent).map((group) =>
      candidate(group.handlers.map(quoted).join(", "), ofHandler(group.handlers[0] ?? ""), group),
    ),
    ...handlers
      .filter(({ handler }) => isInMain(handler))
      .map((one) => candidate(quoted(one.handler), ofHandler(one.handler), one)),
    ...groups
      .flatMap(({ singleMoves }) => singleMoves)
      .filter(({ handler }) => isInMain(handler) && !handlers.some((option) => option.handler === handler))
      .map((one) => candidate(quoted(one.handler), ofHandler(one.handler), one)),
    ...sends
      .filter(({ handler, effect }) => isInMain(handler) && placement.ofEffect(handler, effect) === main)
      .map((send) => candidate(quoted(send.name), ofHandler(send.handler), send)),
    ...fields
      .filter((field) => field.handlers.some(isInMain))
      .map((field) =>
        candidate(`state ${quoted(field.field)}`, { kind: "field", id: `${role}.${field.field}` }, field),
      ),
  ];
}

function frontsOf({ role, ahead }: RoleRewrites): readonly Candidate[] {
  const about = { kind: "card", id: cardId(role, "main") } as const;
  return ahead.map(({ name, proof }) => ({
    role,
    kind: "decouple",
    title: `compute ${quoted(name)} ahead`,
    about,
    proof,
  }));
}

/** Lists the candidate partition keys of a role that is not fully partitioned. */
function partitionings({ role, keys }: RoleRewrites, cards: readonly Card[]): readonly Candidate[] {
  const own = cards.filter((card) => card.role === role);
  if (own.every(({ partitions, provided }) => partitions > 1 || provided)) return [];
  const about = { kind: "card", id: cardId(role, "main") } as const;
  const candidate = (by: string): Candidate => ({
    role,
    kind: "partition",
    title: `partition the whole role by ${quoted(by)}`,
    about,
  });
  return [
    ...keys.legal.map(({ by, proof }) => ({ ...candidate(by), proof })),
    ...keys.refused.map(({ by, refusals }) => ({ ...candidate(by), refusals })),
  ];
}

function quoted(name: string): string {
  return `\`${name}\``;
}
