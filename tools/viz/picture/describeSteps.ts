/** The rewrites that were done, those that could be done as well, and those that were refused. */
import type { Diagnostic } from "../../../plugin/diagnostics/index.ts";
import type { Proof, Rewrite } from "../../../plugin/model/index.ts";
import { refusalsOf, type RoleRewrites } from "../../../plugin/internal.ts";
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
    return [...decouplings(role, placement), ...partitionings(role, cards)];
  });
  return [
    ...cards.flatMap(done),
    ...open.map(({ refusals = [], proof, ...step }): Step => {
      const reasons = refusalsOf(refusals, name);
      const { rule = null, statement = null } = proof ?? {};
      return { ...step, verdict: proof === undefined ? "refused" : "possible", rule, statement, reasons };
    }),
  ];
}

/** What the plan has made of a component. */
function done({ id, role, component, partitions, decoupledBy, partitionedBy, proofs }: Card): readonly Step[] {
  const step = (kind: Step["kind"], rule: string | null, title: string): readonly Step[] => {
    const statement = proofs.find((proof) => proof.rule === rule)?.statement ?? null;
    const about = { kind: "card", id } as const;
    return rule === null ? [] : [{ role, verdict: "done", kind, title, rule, statement, about, reasons: [] }];
  };
  return [
    ...step("decouple", decoupledBy, `\`${component}\` is a component of its own`),
    ...step("partition", partitionedBy, `\`${component}\` in ${String(partitions)} partitions`),
  ];
}

/** Something that the compiler was asked, and its answer. */
interface Asked extends Pick<Step, "role" | "kind" | "title" | "about"> {
  readonly proof?: Proof | undefined;
  readonly refusals?: readonly Diagnostic[] | undefined;
}

/** What could go to a component of its own, or cannot. What has left `main` already is no question any more. */
function decouplings({ role, groups, handlers, sends, fields }: RoleRewrites, placement: Placement): readonly Asked[] {
  const main = cardId(role, "main");
  const stays = (handler: string): boolean => placement.ofHandler(handler) === main;
  const ask = (what: string, about: Step["about"], { proof, refusals }: Pick<Asked, "proof" | "refusals">): Asked => ({
    ...{ role, kind: "decouple", title: `${what} in a component of its own`, about, proof, refusals },
  });
  const ofHandler = (handler: string): Step["about"] => ({ kind: "handler", id: `${role}.${handler}` });
  const independent = groups.filter((group) => group.handlers.every(stays));
  return [
    ...(independent.length < 2 ? [] : independent).map((group) =>
      ask(group.handlers.map(quoted).join(", "), ofHandler(group.handlers[0] ?? ""), group),
    ),
    ...handlers
      .filter(({ handler }) => stays(handler))
      .map((one) => ask(quoted(one.handler), ofHandler(one.handler), one)),
    ...groups
      .flatMap(({ singleMoves: apart }) => apart)
      .filter(({ handler }) => stays(handler) && !handlers.some((option) => option.handler === handler))
      .map((one) => ask(quoted(one.handler), ofHandler(one.handler), one)),
    ...sends
      .filter(({ handler, effect }) => stays(handler) && placement.ofEffect(handler, effect) === main)
      .map((send) => ask(quoted(send.name), ofHandler(send.handler), send)),
    ...fields
      .filter((field) => [...field.handlers, ...field.split].some(stays))
      .map((field) => ask(`state ${quoted(field.field)}`, { kind: "field", id: `${role}.${field.field}` }, field)),
  ];
}

/** By what a role could be spread that is not, or cannot. */
function partitionings({ role, keys }: RoleRewrites, cards: readonly Card[]): readonly Asked[] {
  const own = cards.filter((card) => card.role === role);
  if (own.every(({ partitions, provided }) => partitions > 1 || provided)) return [];
  const about = { kind: "card", id: cardId(role, "main") } as const;
  const ask = (by: string): Asked => ({
    role,
    kind: "partition",
    title: `all of it partitioned by ${quoted(by)}`,
    about,
  });
  return [
    ...keys.legal.map(({ by, proof }) => ({ ...ask(by), proof })),
    ...keys.refused.map(({ by, refusals }) => ({ ...ask(by), refusals })),
  ];
}

function quoted(name: string): string {
  return `\`${name}\``;
}
