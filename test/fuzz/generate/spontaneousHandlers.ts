/** Generates the handlers that run without a message: timers, start and recovery. */
import type { Handler, Statement, Term, Trigger } from "../protocolTree.ts";
import type { Random } from "./random.ts";
import { freshIn, type MessageDraft, type RoleDraft } from "./drafts.ts";
import { bodyOf } from "./handlerBodies.ts";
import { respond } from "./responses.ts";

export function addSpontaneousHandlers(random: Random, messages: readonly MessageDraft[], role: RoleDraft): void {
  const add = (name: string, trigger: Trigger, given: ReadonlyMap<string, Term> = new Map()): void => {
    const context = { role, current: undefined, number: -1 };
    const body = bodyOf(random, { role, given, respond: (inner) => respond(inner, messages, context) });
    role.handlers.push({ name: freshIn(role.taken, name), trigger, body });
  };
  if (random.chance(0.1)) add("tick", { kind: "every" });
  if (random.chance(0.12)) add("begin", { kind: "start" });
  if (random.chance(role.fields.some(({ durable }) => durable) ? 0.5 : 0.04)) add("resume", { kind: "recover" });
  const armed = role.handlers.find((one) => isAbout(role, one));
  if (role.key.type !== "string" || armed === undefined || !random.chance(0.1)) return;
  const { key } = role;
  add("lapsed", { kind: "after", timer: "lapse", key }, new Map([[key.name, { type: "string", code: key.name }]]));
  role.timers.push("lapse");
  setTimer(role, armed, "this.timers.lapse.set(1000, #0);");
  const disarming = role.handlers.find((one) => one.name !== armed.name && isAbout(role, one));
  if (disarming !== undefined && random.chance(0.6)) setTimer(role, disarming, "this.timers.lapse.clear(#0);");
}

function isAbout({ key }: RoleDraft, { trigger }: Handler): boolean {
  return trigger.kind === "message" && trigger.columns.includes(key);
}

/** Inserts a timer statement, keyed by the message, at the start of a handler. */
function setTimer(role: RoleDraft, handler: Handler, code: string): void {
  const isDestructured = handler.body.some((statement) => statement.code.startsWith("const {"));
  const key: Term = { type: "string", code: isDestructured ? role.key.name : `m.${role.key.name}` };
  const statement: Statement = { code, args: [key] };
  const body = handler.body.toSpliced(isDestructured ? 1 : 0, 0, statement);
  role.handlers[role.handlers.indexOf(handler)] = { ...handler, body };
}
