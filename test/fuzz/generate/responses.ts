/** Generates the sends of handlers. A handler sends only messages with higher numbers, so that runs terminate. */
import { lower } from "../printProtocol.ts";
import type { Statement, Term } from "../protocolTree.ts";
import type { Body } from "./body.ts";
import { CLIENT, type MessageDraft, type RoleDraft } from "./drafts.ts";
import { satisfyAssumption } from "./assumptions.ts";
import { record } from "./record.ts";

export interface SendContext {
  readonly role: RoleDraft;
  /** The message being handled, or undefined in a timer, start or recovery handler. */
  readonly current: MessageDraft | undefined;
  /** The number of that message, or -1. */
  readonly number: number;
}

/** Generates a reply to a client or a message to another node. */
export function respond(
  body: Body,
  messages: readonly MessageDraft[],
  { role, current, number }: SendContext,
): readonly Statement[] {
  const { random } = body;
  const later = messages.slice(number + 1).filter((one) => one.role !== role || random.chance(0.05));
  const mayReach = (one: MessageDraft): boolean =>
    one.role === undefined || one.columns.includes(CLIENT) || !one.isEntry;
  // Timers are generated after the message handlers, whose sender types are fixed by then.
  const isKnown = (one: MessageDraft): boolean =>
    current !== undefined || one.role === undefined || one.senders.has(role.name);
  const reachable = later.filter((one) => mayReach(one) && isKnown(one));
  if (reachable.length === 0) return [];
  const answers = reachable.filter((one) => one.role === undefined);
  const inner = reachable.filter((one) => one.role !== undefined);
  const target =
    inner.length > 0 && (answers.length === 0 || random.chance(0.4)) ? random.pick(inner) : random.pick(answers);
  return send(body, role, current, target);
}

function send(
  body: Body,
  role: RoleDraft,
  current: MessageDraft | undefined,
  target: MessageDraft,
): readonly Statement[] {
  const { random } = body;
  const payload = payloadOf(body, target, current);
  const to = (whom: string, ...args: Term[]): Statement => ({
    code: shift(`${whom}.${target.name}(#0);`, args.length),
    args: [...args, payload],
  });
  const onlySender = current?.senders.size === 1 ? [...current.senders][0] : undefined;
  if (target.role === undefined) {
    const client = clientOf(body, current);
    if (onlySender === "Client" && random.chance(0.7)) return [to("from")];
    if (client !== undefined && !random.chance(0.04)) return [to("this.clients.at(#0)", client)];
    const each = body.fresh("each");
    return [{ code: `for (const ${each} of this.clients) {{0}}`, blocks: [[to(each)]] }];
  }
  target.senders.add(role.name);
  const list = `this.${lower(target.role.name)}s`;
  if (onlySender === target.role.name && random.chance(0.8)) return [to("from")];
  if (target.role.nodes > 1 && random.chance(0.25)) {
    const id: Term = {
      type: "string",
      code: `\`${lower(target.role.name)}-\${String((hash(#0) % 2) + 1)}\``,
      args: [body.value("string")],
    };
    return [to(`${list}.at(#0)`, id)];
  }
  const one = body.fresh(lower(target.role.name));
  return [{ code: `for (const ${one} of ${list}) {{0}}`, blocks: [[to(one)]] }];
}

function payloadOf(body: Body, target: MessageDraft, current: MessageDraft | undefined): Term {
  const { random } = body;
  const { given } = body.options;
  const columns = target.columns.map(({ name, type }): readonly [string, Term] => {
    const same = given.get(name);
    if (name === "op") return [name, same ?? { type, code: `""` }];
    if (name === "client") return [name, clientOf(body, current) ?? { type, code: `"client-1"` }];
    if (target.role === undefined) return [name, body.replyValue(type)];
    return [name, same !== undefined && random.chance(0.85) ? same : body.value(type)];
  });
  const completed = isPassedOn(columns, target, current, given)
    ? columns
    : satisfyAssumption(target.assumption, columns);
  const brought = current?.columns.map(({ name }) => name) ?? [];
  const passed = completed.filter(([name, term]) => term === given.get(name));
  const isAll = passed.length === brought.length && brought.every((name) => given.get(name)?.code === `m.${name}`);
  if (isAll && passed.length > 1 && random.chance(0.4)) {
    const added = completed.filter(([name, term]) => term !== given.get(name));
    if (added.length === 0) return { type: "string", code: "m" };
    return record(["...m"], added);
  }
  return record([], completed);
}

/** Tests whether the assumption's columns are copied from a message with the same assumption. */
function isPassedOn(
  columns: readonly (readonly [string, Term])[],
  { assumption }: MessageDraft,
  current: MessageDraft | undefined,
  given: ReadonlyMap<string, Term>,
): boolean {
  if (assumption?.from !== current?.assumption?.from || assumption?.to !== current?.assumption?.to) return false;
  return columns.every(
    ([name, term]) => (name !== assumption?.from && name !== assumption?.to) || term === given.get(name),
  );
}

/** Renumbers the last `#0` hole to follow `by` other arguments. */
function shift(code: string, by: number): string {
  const last = code.lastIndexOf("#0");
  return by === 0 ? code : `${code.slice(0, last)}#${String(by)}${code.slice(last + 2)}`;
}

function clientOf(body: Body, current: MessageDraft | undefined): Term | undefined {
  const column = body.options.given.get("client");
  if (column !== undefined) return column;
  return current?.isEntry === true ? body.options.sender : undefined;
}
