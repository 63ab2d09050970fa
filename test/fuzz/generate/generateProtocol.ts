/**
 * Generates well-typed protocols in the style of handwritten ones, with stateful roles and clients. Every run
 * terminates, because messages are numbered and each causes only messages with higher numbers.
 */
import { lower } from "../printProtocol.ts";
import type { Answer, Field, Handler, ProtocolTree, Role, Statement, Term } from "../protocolTree.ts";
import { addAlarms } from "./alarms.ts";
import { clientSend, KEYS } from "./clients.ts";
import { Dice } from "./dice.ts";
import { draftMessages, draftRole, ROLES, type MessageDraft, type RoleDraft } from "./drafts.ts";
import { bodyOf } from "./handlerBodies.ts";
import { kindOf } from "./idioms/fieldKinds.ts";
import { keyTypeOf } from "./keyForms.ts";
import { respond } from "./responses.ts";

export function generateProtocol(seed: number): ProtocolTree {
  const dice = new Dice(seed);
  const count = dice.weighted([
    [4, 1],
    [5, 2],
    [2, 3],
  ]);
  const key = dice.pick(KEYS);
  const roles = ROLES.slice(0, count).map((name) => draftRole(dice, name, dice.chance(0.8) ? key : dice.pick(KEYS)));
  const messages = draftMessages(dice, roles);
  for (const [number, { role, isEntry, senders }] of messages.entries()) {
    if (role === undefined) continue;
    if (isEntry) senders.add("Client");
    if (senders.size > 0) role.handlers.push(messageHandler(dice, messages, role, number));
  }
  for (const role of roles) addAlarms(dice, messages, role);
  const answers = messages.flatMap(({ role }, i) => (role === undefined ? [answer(dice, messages, i)] : []));
  const requests = messages.filter(({ isEntry }) => isEntry).map((entry) => [clientSend(dice, entry, undefined)]);
  const used = roles.filter(({ handlers }) => handlers.some(({ trigger }) => trigger.kind === "message"));
  const simulation = { clients: dice.between(2, 3), operations: dice.between(3, 5), faults: false };
  return { roles: used.map(finishRole), answers, requests, simulation };
}

function messageHandler(dice: Dice, messages: readonly MessageDraft[], role: RoleDraft, number: number): Handler {
  const message = messages[number];
  if (message === undefined) throw new Error(`There is no message ${String(number)}.`);
  const { name, columns, senders, promise, fifo } = message;
  const isDestructured = dice.chance(0.2);
  const given = new Map(
    columns.map((column): [string, Term] => [
      column.name,
      { type: column.type, code: isDestructured ? column.name : `m.${column.name}` },
    ]),
  );
  const statements = bodyOf(dice, {
    role,
    given,
    sender: { type: "string", code: "from.id" },
    respond: (body) => respond(body, messages, { role, current: message, number }),
  });
  const names = columns.map((column) => column.name).join(", ");
  const first: readonly Statement[] = isDestructured ? [{ code: `const { ${names} } = m;` }] : [];
  const trigger = { kind: "message", columns, senders: [...senders], promise, fifo } as const;
  return { name, trigger, body: [...first, ...statements] };
}

/** Generates a client's reaction to a reply: nothing, or a message with a higher number. */
function answer(dice: Dice, messages: readonly MessageDraft[], number: number): Answer {
  const { name = "", columns = [] } = messages[number] ?? {};
  const next = messages.slice(number + 1).filter(({ isEntry }) => isEntry);
  const entry = next.length > 0 && dice.chance(0.6) ? dice.pick(next) : undefined;
  const completes = entry === undefined || dice.chance(0.3);
  const told = new Map(columns.map((column) => [column.name, column]));
  return { name, columns, then: entry === undefined ? [] : [clientSend(dice, entry, told)], completes };
}

/** Completes a role by declaring the peers and timers that its handlers use. */
function finishRole({ name, nodes, key, fields, handlers, helpers, timers }: RoleDraft): Role {
  const keyType = key.type === "number" ? "number" : "string";
  const state = fields.map((field): Field => {
    const { code, readonly } = kindOf(field);
    const { durable, forget } = field;
    return {
      name: field.name,
      code: code.replaceAll("KEY", keyTypeOf(field.form, keyType)),
      readonly,
      durable,
      forget,
    };
  });
  const text = JSON.stringify(handlers);
  const members = ["Client", ...ROLES].filter((other) => text.includes(`this.${lower(other)}s`));
  const configuration = members.map((other): Field => configured(`${lower(other)}s`, ` = peers(() => ${other})`));
  const clocks = timers.length === 0 ? [] : [configured("timers", ` = timers<"${timers.join(`" | "`)}">()`)];
  return { name, nodes, fields: [...state, ...configuration, ...clocks], handlers, helpers };
}

function configured(name: string, code: string): Field {
  return { name, code, readonly: true, durable: false };
}
