/**
 * Preserves the per-sender order that `@Fifo` handlers rely on. That order holds only between two instances.
 *
 * Accepts `{ other: { moves: ["visit"] } }` for:
 *
 *     @On() @Fifo() put(m: { id: string }) { this.seen.add(m.id); }
 *     @On() visit(m: { id: string }) { this.rows.set(m.id, 1); }
 *
 * Refuses it (RVN210) if `visit` is `@Fifo` too, because it could overtake an earlier `put` of its sender.
 */
import { inferFootprint } from "../../../analysis/footprints/inferFootprints.ts";
import { fifoTargets, mayBeFifo } from "../../../analysis/footprints/inferMessageFlow.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import type { AwaitedEntry } from "../../../model/component.ts";
import { findHandler, isFifo, sendsIn, type Handler, type Protocol, type Role } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import type { DecouplingStep, MovedFragment, OtherComponent } from "../../rule.ts";
import { requestedAt, cannotMove, cannotSlice } from "../../wording.ts";

/** A send that reaches, or may reach, a `@Fifo` handler. */
export interface OrderedSend {
  readonly handler: string;
  readonly span: Span;
  readonly message: string;
  readonly target: Handler;
}

/** Refuses to separate `@Fifo` handlers of a class, and handlers that send to `@Fifo` handlers of one role. */
export function refuseSeparatedFifo(step: DecouplingStep, other: OtherComponent): readonly Diagnostic[] {
  return [...refuseSeparatedReceivers(step, other), ...refuseSeparatedSenders(step, other)];
}

function refuseSeparatedReceivers(step: DecouplingStep, other: OtherComponent): readonly Diagnostic[] {
  const isOrdered = (name: string): boolean => isFifo(findHandler(step.role, name));
  const moved = step.handlers.find(({ handler }) => isOrdered(handler));
  const stays = other.handlers.find(isOrdered);
  const movedHandler = moved === undefined ? undefined : findHandler(step.role, moved.handler);
  const stayingHandler = stays === undefined ? undefined : findHandler(step.role, stays);
  if (moved === undefined || movedHandler === undefined || stayingHandler === undefined) return [];
  const [a, b] = [stayingHandler.name, movedHandler.name];
  return [
    createDiagnostic(
      "RVN210",
      cannotMove(b, step.component, `it shares \`@Fifo\` order with \`${a}\``),
      movedHandler.nameSpan,
      {
        label: `this \`@Fifo\` handler would run in \`${step.component}\``,
        related: [
          { message: `this \`@Fifo\` handler runs in \`${other.name}\``, span: stayingHandler.nameSpan },
          ...requestedAt(moved.request, "the move"),
        ],
        scenario: [
          `if a node sends \`${a}\` and then \`${b}\`, the messages go to different processes, and \`${b}\` could be handled first.`,
        ],
        planEdits: [{ kind: "move", component: step.component, moves: [a] }],
        help: `keep the \`@Fifo\` handlers in one component, or remove \`@Fifo\` if the order does not matter.`,
      },
    ),
  ];
}

/** Refuses to park a message to a `@Fifo` handler, which the later ordered messages of its sender would overtake. */
export function refuseParkedFifo(
  step: DecouplingStep,
  parks: { readonly [handler: string]: AwaitedEntry },
): readonly Diagnostic[] {
  return Object.entries(parks).flatMap(([name, { field }]) => {
    const handler = findHandler(step.role, name);
    if (handler === undefined || !isFifo(handler)) return [];
    const request = step.handlers.find((moved) => moved.handler === name)?.request;
    return createDiagnostic(
      "RVN241",
      cannotMove(name, step.component, "a `@Fifo` message cannot be parked"),
      handler.nameSpan,
      {
        label: `messages to this handler would wait for an entry in \`${field}\``,
        related: requestedAt(request, "the move"),
        scenario: [
          `while a \`${name}\` message waits for its entry, a later ordered message from the same sender could overtake it.`,
        ],
        planEdits: [{ kind: "hold", component: step.component }],
        help: `remove \`@Fifo\` from \`${name}\` if the order does not matter.`,
      },
    );
  });
}

function refuseSeparatedSenders(step: DecouplingStep, other: OtherComponent): readonly Diagnostic[] {
  const moved = step.handlers.flatMap(({ handler }) => orderedSends(step.protocol, step.role, handler));
  const staying = other.handlers.flatMap((handler) => orderedSends(step.protocol, step.role, handler));
  const pair = moved.flatMap((movedSend) =>
    staying.filter((s) => s.target.role === movedSend.target.role).map((otherSend) => ({ movedSend, otherSend })),
  )[0];
  if (pair === undefined) return [];
  const { movedSend, otherSend } = pair;
  return [
    createDiagnostic(
      "RVN210",
      cannotMove(movedSend.handler, step.component, "its ordered messages could be reordered"),
      movedSend.span,
      {
        label: `this would send to \`${movedSend.target.role}\` from \`${step.component}\``,
        related: [
          { message: `\`${otherSend.handler}\` sends to it from \`${other.name}\``, span: otherSend.span },
          describeOrdered(movedSend.target),
          ...requestedAt(step.handlers.find(({ handler }) => handler === movedSend.handler)?.request, "the move"),
        ],
        scenario: [
          `the messages would leave two processes, so this \`${movedSend.message}\` message could overtake an earlier \`${otherSend.message}\` message.`,
        ],
        planEdits: [{ kind: "move", component: step.component, moves: [otherSend.handler] }],
        help: `keep both sends in one component, or make \`${movedSend.target.name}\` independent of order and remove its \`@Fifo\`.`,
      },
    ),
  ];
}

/** Points at the receiver of an ordered send. */
export function describeOrdered(target: Handler, subject = "this `@Fifo` handler"): Related {
  const message = isFifo(target)
    ? `${subject} relies on per-sender order`
    : `an opaque decorator of \`${target.role}\` may apply \`@Fifo\` to this handler`;
  return { message, span: target.nameSpan };
}

/** Returns the sends of a handler that may reach a `@Fifo` handler. Opaque code may reach any of them. */
export function orderedSends(protocol: Protocol, role: Role, name: string): readonly OrderedSend[] {
  const handler = findHandler(role, name);
  if (handler === undefined) return [];
  const known = sendsIn(handler).flatMap((send) =>
    fifoTargets(protocol, send).map((target) => ({ handler: name, span: send.span, message: send.message, target })),
  );
  const [why] = inferFootprint(role, handler).opaque;
  if (why === undefined) return known;
  const all = protocol.roles.flatMap(({ handlers }) => handlers.filter((receiver) => mayBeFifo(protocol, receiver)));
  return [...known, ...all.map((target) => ({ handler: name, span: why.span, message: target.name, target }))];
}

/** Refuses a forwarded fragment that sends to a `@Fifo` handler. */
export function refuseOrderedFragment(
  step: DecouplingStep,
  fragment: MovedFragment,
  handler: Handler,
): readonly Diagnostic[] {
  const leaving = sendsIn(handler).filter(({ id }) => fragment.effects.includes(id));
  const ordered = leaving.flatMap((send) => fifoTargets(step.protocol, send).map((target) => ({ ...send, target })));
  return ordered.map(({ span, message, target }) =>
    createDiagnostic("RVN210", cannotSlice(handler.name, step.component, "it sends to a `@Fifo` handler"), span, {
      label: `this send to \`${target.role}\` must stay in order`,
      related: [describeOrdered(target), ...requestedAt(fragment.request, "the move")],
      scenario: [
        `two forwards from \`${handler.name}\` could overtake each other, and \`${target.role}\` would receive the \`${message}\` messages in reverse order.`,
      ],
      help: `do not move this send, or make \`${target.name}\` independent of order and remove its \`@Fifo\`.`,
    }),
  );
}
