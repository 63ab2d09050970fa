/**
 * Each handler exercises a slicing condition that no other test covers. All handlers share one file, because reading a
 * file costs more than slicing it.
 */
import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { inferEffectFootprint } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import type { Effect } from "../../../../plugin/model/effect.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";
import { HANDLERS } from "./sliceHandlers.ts";

/** The state of the downstream component, which also receives the sends. */
const OWNED = ["votes", "done", "log", "box.part", "box.tags", "box.label", "timers.expire"];

const leader = (body: string, i: number): string => `@Role() export class Leader${String(i)} {
  private readonly votes = new Map<string, Set<string>>();
  private readonly done = new Set<string>();
  private readonly log = new Map<number, { value: string; acks: string[] }>();
  private box: { part: { n: number }; tags: Set<string>; label: string } = { part: { n: 0 }, tags: new Set(), label: "" };
  private readonly journal = journal<{ id: string }>();
  private readonly timers = timers<"expire">();
  private next = 0;
  private epoch = 0;
  private readonly open = new Set<string>();
  private readonly members = peers(() => Member);
  @On() go(m: { id: string; n: number; value: string; list: string[]; item: { n: number } }, from: Ref<Client>): void {
    ${body}
  }
  @After("expire") expired(id: string): void { this.votes.delete(id); }
  @On() touch(m: { id: string }): void { this.epoch += 1; this.open.add(m.id); this.next += 1; this.shared(m.id); }
  private note(id: string): void { if (this.done.has(id)) return; this.done.add(id); }
  private ask(id: string): boolean { return this.open.has(id); }
  private both(id: string): string { this.next += 1; return id + String(this.next); }
  private mixed(id: string): void { this.epoch += 1; this.done.add(id); }
  private shared(id: string): void { if (this.open.has(id)) this.done.add(id); }
  private careful(id: string): string { if (this.open.has(id)) throw new Error("x"); return id; }
  private old(id: string): boolean { return this.done.has(id); }
}`;

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client {
  abstract decided(m: { id: string; n?: number }): void;
  abstract heard(m: { id: string }): void;
}
@Role() export class Member { @On() tell(m: { id: string; n: number }): void {} }
${HANDLERS.map(([body], i) => leader(body, i)).join("\n")}`);

function moves(effect: Effect): boolean {
  return effect.kind === "send"
    ? effect.message !== "heard"
    : OWNED.includes(inferEffectFootprint(effect).writes?.field ?? "");
}

/** Prints each slice as `text <- captured names <- hoisted operands`, followed by the blockers. */
function sliceHandler(i: number): readonly string[] {
  const role = roleOf(protocol, `Leader${String(i)}`);
  const handler = handlerOf(role, "go");
  const effects = (handler.body?.effects ?? []).filter(moves).map(({ id }) => id);
  const { slices, refused } = inferSlices(protocol, role, handler, effects, OWNED);
  return [
    ...slices.map(({ region, live, references, hoisted, whole }) => {
      const names = [
        ...live.map(({ name, columns = [] }) => [name, ...columns].join(".")),
        ...references.map(({ name }) => `&${name}`),
      ];
      const operands = hoisted.map(({ name, operand }) => `${name} = ${textAt(protocol, operand.span)}`);
      const text = textAt(protocol, region.span).replace(/\s+/g, " ");
      return [whole ? `all: ${text}` : text, ...names, ...operands].join(" <- ");
    }),
    ...refused.map(({ blocker }) => blocker.kind),
  ];
}

test.each(HANDLERS.map(([body, found], i) => [body, found, i] as const))("%s", (_, found, i) => {
  expect(sliceHandler(i)).toEqual(found);
});
