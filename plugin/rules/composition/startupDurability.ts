/**
 * Keeps the durable writes of start and recovery handlers in the same log as all other durable writes.
 *
 * Accepts `{ main: { by: "id", into: 2 } }` for:
 *
 *     @Durable() private readonly saved = new Set<string>();
 *     @Ask() put(m: { id: string }) { this.saved.add(m.id); }
 *
 * Refuses it (RVN213) with a start handler whose record only the first partition would log:
 *
 *     @Durable() private starts = 0;
 *     @OnStart() open() { this.starts += 1; }
 *
 * Start and recovery handlers write before anything else in an incarnation. A node has one log, and a crash preserves a
 * prefix of it, so no later record survives without theirs. Each component and each partition has its own log, so a
 * later record could survive in one log while the startup record is lost in another. The lost record of a message
 * handler can be explained as a lost message. These handlers consume no message, so the original could never recover
 * into that state.
 */
import { isDurable, runsAtStartup } from "../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component } from "../../model/component.ts";
import type { Effect } from "../../model/effect.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { headline } from "../wording.ts";
import { lookUp } from "../../model/lookUp.ts";

interface DurableWrite {
  readonly component: string;
  /** The component whose record decides whether the write survives a crash: the sender, if its forward is logged. */
  readonly log: string;
  readonly handler: string;
  readonly effect: Effect;
}

export const startupDurability: CompositionRule = {
  name: "startup durability",
  needsValidPlan: false,
  check,
};

function check({ role, components }: Composition): readonly Diagnostic[] {
  const written = components.flatMap((component) => durableWritesOf(role, component, components));
  const isStartup = ({ handler }: DurableWrite): boolean => runsAtStartup(findHandler(role, handler));
  for (const first of written.filter(isStartup)) {
    const { partitioning } = components.find(({ name }) => name === first.log) ?? {};
    // The coordinator has logged a round before any partition writes.
    const isPartitioned = partitioning !== undefined && !lookUp(partitioning.replication?.handlers, first.handler);
    const other = written.find((write) => write.log !== first.log || (isPartitioned && !isStartup(write)));
    if (other !== undefined) return [refuse(role, first, other)];
  }
  return [];
}

/** Returns the durable writes and appends that run in a component. */
export function durableWritesOf(role: Role, component: Component, all: readonly Component[]): readonly DurableWrite[] {
  const allForwards = all.flatMap(({ forwards }) => forwards);
  const entering = component.handlers.map((handler) => {
    const sliced = allForwards.flatMap((forward) => (forward.handler === handler ? forward.effects : []));
    return { handler, log: component.name, runs: ({ id }: Effect) => !sliced.includes(id) };
  });
  const forwarded = component.forwards.map(({ handler, effects, from, isLogged }) => ({
    handler,
    log: isLogged ? from : component.name,
    runs: ({ id }: Effect) => effects.includes(id),
  }));
  return [...entering, ...forwarded].flatMap(({ handler, log, runs }) =>
    (findHandler(role, handler)?.body?.effects ?? [])
      .filter((effect) => runs(effect) && isDurable(role, effect))
      .map((effect) => ({ component: component.name, log, handler, effect })),
  );
}

/** Returns the durable writes and appends whose fate the log of a component decides. */
export function writesLoggedBy(role: Role, { name }: Component, all: readonly Component[]): readonly DurableWrite[] {
  return all.flatMap((component) => durableWritesOf(role, component, all)).filter(({ log }) => log === name);
}

function refuse(role: Role, first: DurableWrite, other: DurableWrite): Diagnostic {
  const isPartitioned = other.log === first.log;
  const otherLog = isPartitioned ? "another partition" : `\`${other.log}\``;
  const message = headline(
    `a crash could lose the startup write of \`${first.handler}\` and keep a later write of \`${other.handler}\``,
    `a crash could lose the startup write of \`${first.handler}\``,
  );
  return createDiagnostic("RVN213", message, first.effect.span, {
    label: `this write is logged in \`${first.log}\``,
    related: [{ message: `this write is logged in ${otherLog}`, span: other.effect.span }],
    scenario: [
      `if the disk of \`${first.log}\` is slow, ${otherLog} could log its write first. After a crash the node would recover as if \`${other.handler}\` had run without \`${first.handler}\`.`,
    ],
    help: role.isService
      ? `make this write in a method that the application calls, and not in \`${first.handler}\`.`
      : `keep \`${first.handler}\` and all durable state in one ${isPartitioned ? "unpartitioned " : ""}component.`,
  });
}
