/**
 * Generates well-typed protocols in the style of handwritten ones, with stateful roles and clients. Every run
 * terminates, because messages are numbered and each causes only messages with higher numbers.
 */
import { lower } from "../printProtocol.ts";
import type { Answer, Field, Handler, ProtocolTree, Role, Statement, Term } from "../protocolTree.ts";
import { addSpontaneousHandlers } from "./spontaneousHandlers.ts";
import { clientSend, KEYS } from "./clients.ts";
import { Random } from "./random.ts";
import { draftMessages, draftRole, ROLES, type MessageDraft, type RoleDraft } from "./drafts.ts";
import { bodyOf } from "./handlerBodies.ts";
import { kindOf } from "./idioms/fieldKinds.ts";
import { keyTypeOf } from "./keyForms.ts";
import { respond } from "./responses.ts";

export function generateProtocol(seed: number): ProtocolTree {
  const random = new Random(seed);
  const count = random.weighted([
    [4, 1],
    [5, 2],
    [2, 3],
  ]);
  const key = random.pick(KEYS);
  const roles = ROLES.slice(0, count).map((name) =>
    draftRole(random, name, random.chance(0.8) ? key : random.pick(KEYS)),
  );
  const messages = draftMessages(random, roles);
  for (const [number, { role, isEntry, senders }] of messages.entries()) {
    if (role === undefined) continue;
    if (isEntry) senders.add("Client");
    if (senders.size > 0) role.handlers.push(messageHandler(random, messages, role, number));
  }
  for (const role of roles) addSpontaneousHandlers(random, messages, role);
  const answers = messages.flatMap(({ role }, i) => (role === undefined ? [answer(random, messages, i)] : []));
  const requests = messages.filter(({ isEntry }) => isEntry).map((entry) => [clientSend(random, entry, undefined)]);
  const used = roles.filter(({ handlers }) => handlers.some(({ trigger }) => trigger.kind === "message"));
  const simulation = { clients: random.between(2, 3), operations: random.between(3, 5), faults: false };
  return { roles: used.map(finishRole), answers, requests, simulation };
}

function messageHandler(random: Random, messages: readonly MessageDraft[], role: RoleDraft, number: number): Handler {
  const message = messages[number];
  if (message === undefined) throw new Error(`There is no message ${String(number)}.`);
  const { name, columns, senders, assumption, fifo } = message;
  const isDestructured = random.chance(0.2);
  const given = new Map(
    columns.map((column): [string, Term] => [
      column.name,
      { type: column.type, code: isDestructured ? column.name : `m.${column.name}` },
    ]),
  );
  const statements = bodyOf(random, {
    role,
    given,
    sender: { type: "string", code: "from.id" },
    respond: (body) => respond(body, messages, { role, current: message, number }),
  });
  const names = columns.map((column) => column.name).join(", ");
  const first: readonly Statement[] = isDestructured ? [{ code: `const { ${names} } = m;` }] : [];
  const trigger = { kind: "message", columns, senders: [...senders], assumption, fifo } as const;
  return { name, trigger, body: [...first, ...statements] };
}

/** Generates a client's reaction to a reply: nothing, or a message with a higher number. */
function answer(random: Random, messages: readonly MessageDraft[], number: number): Answer {
  const { name = "", columns = [] } = messages[number] ?? {};
  const next = messages.slice(number + 1).filter(({ isEntry }) => isEntry);
  const entry = next.length > 0 && random.chance(0.6) ? random.pick(next) : undefined;
  const completes = entry === undefined || random.chance(0.3);
  const reply = new Map(columns.map((column) => [column.name, column]));
  return { name, columns, then: entry === undefined ? [] : [clientSend(random, entry, reply)], completes };
}

/** Completes a role by declaring the peers and timers that its handlers use. */
function finishRole({ name, nodes, key, fields, handlers, helpers, timers }: RoleDraft): Role {
  const keyType = key.type === "number" ? "number" : "string";
  const state = fields.map((field): Field => {
    const { code, readonly } = kindOf(field);
    return {
      name: field.name,
      code: code.replaceAll("KEY", keyTypeOf(field.form, keyType)),
      readonly,
      durable: field.durable,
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
