/** Describes the roles of a protocol as plain JSON, which `riven explain` prints or renders as text. */
import { printReason, type Reason } from "../model/reason.ts";
import {
  isStageCall,
  printEffect,
  usesDrawn,
  printSend,
  type Access,
  type HandlerBody,
  type WriteEffect,
} from "../model/effect.ts";
import { type Field, type Handler, type Protocol, type Role, sendsIn } from "../model/protocol.ts";
import { printPlace, type Span } from "../model/span.ts";
import type { Cell } from "../model/term.ts";
import { printCell, printTerm } from "../model/printTerm.ts";

export type RoleDescription = {
  readonly name: string;
  readonly place: string;
  readonly external: boolean;
  readonly state: readonly FieldDescription[];
  readonly configuration: readonly FieldDescription[];
  readonly handlers: readonly HandlerDescription[];
};

export type FieldDescription = { readonly name: string; readonly is: string };

export type HandlerDescription = {
  readonly name: string;
  /** For example `on propose(m: Ballot) from Client`, or `every 500 ms tick()`. */
  readonly signature: string;
  /** The cells that the handler reads, such as `votes[m.id]`. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly sends: readonly string[];
  /** The stages that it calls and that the plan moves. The effects of other stages count as its own. */
  readonly stages?: readonly string[];
  readonly effects: readonly string[];
  /** Constructs that the analysis cannot follow. If there are any, the handler may access all state. */
  readonly opaque: readonly string[];
  readonly mayThrow: readonly string[];
};

/** Maps the path of a protocol file to the name that users see. */
type DisplayName = (file: string) => string;

export function describeRoles(protocol: Protocol, name: DisplayName): readonly RoleDescription[] {
  return protocol.roles.map((role) => describeRole(role, name));
}

function describeRole(role: Role, name: DisplayName): RoleDescription {
  return {
    name: role.name,
    place: place(role.nameSpan, name),
    external: role.external,
    state: role.fields.filter(({ is }) => is.kind === "state").map(describeField),
    configuration: role.fields.filter(({ is }) => is.kind !== "state").map(describeField),
    handlers: role.handlers.map((handler) => describeHandler(handler, name)),
  };
}

export function describeField({ name, type, is, durable }: Field): FieldDescription {
  switch (is.kind) {
    case "state":
      return { name, is: durable ? `${type}, durable` : type };
    case "peers":
      return { name, is: `every ${is.role}` };
    case "peer":
      return { name, is: `the ${is.role}` };
    case "self":
      return { name, is: "the node itself" };
    case "configuration":
    case "journal":
    case "timers":
      return { name, is: type };
  }
}

export function describeHandler(handler: Handler, name: DisplayName): HandlerDescription {
  const { body } = handler;
  const problems = (list: readonly { readonly why: Reason; readonly span: Span }[]): readonly string[] =>
    distinct(list.map(({ why, span }) => `${printReason(why)} (${place(span, name)})`));
  const sends = sendsIn(handler).filter((send): boolean => !isStageCall(send));
  const stages = distinct(
    sendsIn(handler)
      .filter(isStageCall)
      .map(({ message }) => message),
  );
  return {
    name: handler.name,
    signature: printSignature(handler),
    reads: body === undefined ? [] : reads(body),
    writes: body === undefined ? [] : writes(body),
    sends: distinct(sends.map((send) => printSend(handler.name, send))),
    ...(stages.length > 0 && { stages }),
    effects: body === undefined ? [] : body.effects.map((effect) => printEffect(effect)),
    opaque: body === undefined ? [] : problems(body.opaque),
    mayThrow: body === undefined ? [] : problems(body.throws),
  };
}

const [MAX_READS, MAX_KEY_LENGTH] = [8, 100];

/** A long list names each entry once, because the rules rarely depend on which of its parts a handler reads. */
function reads(body: HandlerBody): readonly string[] {
  const all = distinct(body.reads.map(({ cell }) => printBriefly(cell)));
  const summary = ({ cell }: Access): string =>
    cell.keys.length > 1
      ? `parts of ${printBriefly({ ...cell, keys: cell.keys.slice(0, 1), aspect: "value" })}`
      : printBriefly(cell);
  return all.length > MAX_READS ? distinct(body.reads.map(summary)) : all;
}

/** Prints a cell without its long keys. The key of a shuffled entry, for example, has a history of several pages. */
function printBriefly(cell: Cell): string {
  return printCell(cell, (key) => (printTerm(key).length > MAX_KEY_LENGTH ? "a computed value" : printTerm(key)));
}

function printSignature({ name, trigger, payload, from }: Handler): string {
  switch (trigger.kind) {
    case "message": {
      const sender = from === undefined ? "" : ` from ${from.roles.join(" or ")}`;
      const order = trigger.fifo ? ", FIFO per sender" : "";
      return `on ${name}(${payload === undefined ? "" : `${payload.name}: ${payload.type}`})${sender}${order}`;
    }
    case "every":
      if (trigger.milliseconds === undefined) return `on a timer ${name}()`;
      return `every ${String(trigger.milliseconds)} ms ${name}()`;
    case "after":
      return `after ${trigger.timer} ${name}(${trigger.key === undefined ? "" : `${trigger.key.name}: ${trigger.key.type}`})`;
    case "start":
      return `on start ${name}()`;
    case "recover":
      return `on recovery ${name}()`;
    case "stage":
      return `stage ${name}(${payload?.parameters?.join(", ") ?? ""})`;
  }
}

function writes(body: HandlerBody): readonly string[] {
  const print = ({ operation, cell, span }: WriteEffect): string =>
    usesDrawn(body, span)
      ? `${printBriefly(cell)} (any use counts as a write, because the constructor takes an input)`
      : `${operation} ${printBriefly(cell)}`;
  return distinct(body.effects.flatMap((effect) => (effect.kind === "write" ? print(effect) : [])));
}

function place(span: Span, name: DisplayName): string {
  return printPlace({ ...span, file: name(span.file) });
}

function distinct(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
