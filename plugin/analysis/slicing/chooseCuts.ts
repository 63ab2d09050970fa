/**
 * Chooses the *cut* that moves a send out of a handler with continuations: the tail of a method, which runs in another
 * component with all that it awaits. See rules/decoupling/handOff.ts.
 *
 * Accepted, because the code from the request on needs no state, only the value of `n`:
 *
 *     @On() async pay(m: { id: string }, from: Ref<Client>) {
 *       const n = ++this.epoch;
 *       if (await this.bank.charge({ id: m.id })) from.counted({ n });
 *     }
 *
 * Refused, because the code after the `await` changes state that stays behind:
 *
 *     @On() async pay(m: { id: string }, from: Ref<Client>) {
 *       if (await this.bank.charge({ id: m.id })) from.counted({ n: ++this.epoch });
 *     }
 */
import type { Cut, CutBlocker, HandlerBody, Region } from "../../model/effect.ts";
import { memberOfField, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import { contains, isSameSpan, type Span } from "../../model/span.ts";
import { capture } from "./captures.ts";
import { handlersRunning } from "./executions.ts";
import { nameOperands, visibleNames } from "./freshNames.ts";
import type { Slice } from "./slice.ts";

export interface TriedCut {
  readonly cut: Cut;
  /** One slice for each handler that runs the cut, because the forward replaces its text for all of them. */
  readonly slices: readonly { readonly handler: string; readonly slice: Slice }[];
  readonly blocker: CutBlocker | undefined;
}

/** Tries the cuts around a send. Those that take the fewest earlier sends with them come first. */
export function tryCuts(protocol: Protocol, role: Role, { body }: Handler, send: number): readonly TriedCut[] {
  const earlierSends = ({ effects }: Cut): number => effects.filter((id) => id < send).length;
  return (body?.root.cuts ?? [])
    .filter(({ effects }) => effects.includes(send))
    .sort((a, b) => earlierSends(a) - earlierSends(b))
    .map((cut) => tryCut(protocol, role, cut));
}

function tryCut(protocol: Protocol, role: Role, cut: Cut): TriedCut {
  const running = cut.statements.flatMap((span) => handlersRunning(role, span));
  // Stored and recursive functions have no regions, so a handler that names the method may run it unseen.
  const mayRunCut = ({ name, body, variant }: Handler): boolean => {
    if (running.includes(name)) return true;
    const hasEffectInCut = body?.effects.some(({ span }) => contains(cut.span, span)) === true;
    const namesMethod = variant === undefined && body?.members.includes(cut.method) === true;
    return hasEffectInCut || namesMethod;
  };
  const callers = role.handlers.filter(mayRunCut);
  const taken = new Set(callers.flatMap((handler) => [...visibleNames(protocol, role, handler)]));
  const twins = callers.flatMap((handler) => {
    const { body } = handler;
    const twin = body?.root.cuts?.find(({ span, outcome }) => isSameSpan(span, cut.span) && outcome === cut.outcome);
    if (body === undefined || twin === undefined) return [];
    return [
      { handler: handler.name, slice: sliceOf(handler, body, twin, taken), blocker: findBlocker(role, body, twin) },
    ];
  });
  const isSameForAll = twins.length === callers.length && new Set(twins.map(({ slice }) => textOf(slice))).size === 1;
  const uneven = isSameForAll ? undefined : ({ kind: "shared", span: cut.span } as const);
  const slices = twins.map(({ handler, slice }) => ({ handler, slice }));
  return { cut, slices, blocker: twins.find((twin) => twin.blocker)?.blocker ?? uneven };
}

/** Describes all that determines the generated code and its route. */
function textOf({ live, references, hoisted, handOff }: Slice): string {
  const values = [
    ...live.map(({ name, binding }) => [name, binding === "sender"]),
    ...hoisted.map(({ name, operand }) => [name, operand.span.start]),
  ];
  return JSON.stringify([values, references, handOff]);
}

function findBlocker(role: Role, body: HandlerBody, cut: Cut): CutBlocker | undefined {
  // Logs and metrics have left the body, but not its cuts.
  const reads = cut.reads.filter((read) => body.root.reads.includes(read));
  const input = reads.find((read) => read.input !== undefined && read.input.source !== "random");
  const carried = [...cut.live, ...cut.hoisted].flatMap(({ value }) => value.state ?? []);
  const isState = (member: string | undefined): boolean =>
    member === undefined ||
    role.fields.some(({ name, is, durable }) => memberOfField(name) === member && (is.kind === "state" || durable));
  const isLogged = (span: Span): boolean => body.inert?.some((statement) => contains(statement.span, span)) === true;
  const [access] = [
    ...body.effects.filter(({ id, kind }) => kind !== "send" && cut.effects.includes(id)),
    ...cut.members.filter(({ name, span }) => isState(name) && !isLogged(span)),
    ...reads.filter((read) => read.input === undefined && !carried.includes(read.cell.field)),
  ];
  if (access !== undefined) return { kind: "state", span: access.span };
  if (input !== undefined) return { kind: "input", span: input.span };
  const untraced = body.effects.find(({ id, span }) => contains(cut.span, span) && !cut.effects.includes(id));
  if (untraced !== undefined) return { kind: "hidden", span: untraced.span };
  return cut.blocker;
}

function sliceOf(handler: Handler, body: HandlerBody, cut: Cut, taken: ReadonlySet<string>): Slice {
  const { span, live, outcome } = cut;
  const effects = body.effects.map(({ id }) => id).filter((id) => cut.effects.includes(id));
  const region: Region = { ...body.root, span, effects, uses: live, reads: [], throws: [], children: [], cuts: [] };
  const hoisted = nameOperands({ handler, taken }, region, cut.hoisted, live);
  const { trigger, variant, name } = handler;
  const replies = outcome === "handler" && trigger.kind === "message" && trigger.replies === true;
  return {
    region,
    whole: false,
    effects,
    live,
    references: capture(live).references,
    hoisted,
    handOff: replies ? { replies: variant?.message ?? name } : {},
  };
}
