/**
 * What a start or recovery handler writes down is there before anything else that the node does in that life, and so it is after a crash:
 * one node has one log, of which a crash leaves the beginning. Components have a log each, and so have partitions. If what one of them
 * wrote survives, and what such a handler wrote in another one does not, the node comes back as it never was. Messages that were not
 * handled can be taken for lost; these handlers have none.
 */
import { quote } from "../../analysis/quote.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component } from "../../model/component.ts";
import { printEffect, type Effect } from "../../model/effect.ts";
import { findHandler, type Protocol, type Role } from "../../model/protocol.ts";
import { isDurable } from "../decoupling/refusals/separatedDurability.ts";

interface Written {
  readonly component: string;
  readonly handler: string;
  readonly effect: Effect;
}

export function checkStartupDurability(
  protocol: Protocol,
  role: Role,
  components: readonly Component[],
): readonly Diagnostic[] {
  const written = components.flatMap((component) => durablyWritten(role, component, components));
  const isFirst = ({ handler }: Written): boolean => {
    const kind = findHandler(role, handler)?.trigger.kind;
    return kind === "start" || kind === "recover";
  };
  for (const first of written.filter(isFirst)) {
    const isSpread = components.some(
      ({ name, partitioning }) => name === first.component && partitioning !== undefined,
    );
    const other = written.find((one) => one.component !== first.component || (isSpread && !isFirst(one)));
    if (other !== undefined) return [refuse(protocol, first, other)];
  }
  return [];
}

/** What runs in a component and survives a crash. */
function durablyWritten(role: Role, component: Component, all: readonly Component[]): readonly Written[] {
  const left = all.flatMap(({ forwards }) => forwards);
  const entering = component.handlers.map((handler) => {
    const gone = left.flatMap((forward) => (forward.handler === handler ? forward.effects : []));
    return { handler, runs: ({ id }: Effect) => !gone.includes(id) };
  });
  const forwarded = component.forwards.map(({ handler, effects }) => ({
    handler,
    runs: ({ id }: Effect) => effects.includes(id),
  }));
  return [...entering, ...forwarded].flatMap(({ handler, runs }) =>
    (findHandler(role, handler)?.body?.effects ?? [])
      .filter((effect) => runs(effect) && isDurable(role, effect))
      .map((effect) => ({ component: component.name, handler, effect })),
  );
}

function refuse(protocol: Protocol, first: Written, other: Written): Diagnostic {
  const text = ({ effect }: Written): string => quote(protocol, effect.span, printEffect(effect));
  const isSpread = other.component === first.component;
  const there = isSpread ? "another partition" : `\`${other.component}\``;
  return createDiagnostic(
    "RVN213",
    `\`${first.handler}\` writes ${text(first)} in \`${first.component}\` before everything else that the node does, and \`${other.handler}\` ` +
      `writes ${text(other)} in ${there}: after a crash the later one may be there without the first.`,
    first.effect.span,
    {
      related: [{ message: `This is durable in ${there}.`, span: other.effect.span }],
      scenario: [
        `The node is up: \`${first.component}\` runs \`${first.handler}\`, and its disk is slow; ${there} handles \`${other.handler}\`, and has written it down.`,
        `The node crashes, and comes back: what \`${first.handler}\` did before that is not there.`,
      ],
      help: `Keep \`${first.handler}\` in one component with all that is durable${isSpread ? ", and do not partition that" : ""}.`,
    },
  );
}
