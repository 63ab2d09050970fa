/**
 * Infers equations between the columns of messages. A column equals a function of other columns, or of the sender, if
 * every send statement computes it that way. (Chu et al., appendix B.2.1, union and intersection.) State under either
 * column can then be partitioned by the same routing key.
 *
 * Established, if this is the only send of `put`: its `digest` is `hash` of its `text`.
 *
 *     @On() add(m: { text: string }) { this.store.put({ text: m.text, digest: hash(m.text) }); }
 *
 * Refuted by this handler beside it, which passes on any digest:
 *
 *     @On() copy(m: { text: string; digest: number }) { this.store.put({ text: m.text, digest: m.digest }); }
 *
 * The result is a greatest fixpoint. The analysis first assumes every equation that any send suggests. It then
 * repeatedly removes each equation that some send does not justify, given the remaining assumptions about the message
 * that the sending handler received. The surviving equations hold for every message, by induction over a run: the first
 * message to violate one would come from a send that justifies it from a message that satisfied its own equations.
 *
 * External roles and opaque handlers justify nothing. A value read from state equals nothing, because other messages
 * wrote it. Functions are compared by their module-qualified names.
 */
import { distinct } from "../../model/lists.ts";
import { cached, lookUp } from "../../model/lookUp.ts";
import { findHandler, findRole, sendsIn, type Handler, type Protocol } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { sameTerm, type Term } from "../../model/term.ts";
import { inferMessageFlow, sendersOf, type Sender } from "../footprints/inferMessageFlow.ts";
import { areEqual, formsOf, leavesOf, type Equation } from "./equations.ts";

/** A send statement, or a sender whose code is unknown. */
export interface SendSite {
  readonly by: Sender;
  /** The sending handler. Undefined if the sender is external or opaque. */
  readonly from: Handler | undefined;
  readonly payload: Term | undefined;
}

export interface RefutedEquation extends Equation {
  /** The first sender that does not justify the equation. */
  readonly by: Sender;
}

export interface MessageDependencies {
  readonly established: readonly Equation[];
  /** Equations that only some senders justify. */
  readonly refuted: readonly RefutedEquation[];
}

/** Keyed by `role.handler`. */
export type Dependencies = ReadonlyMap<string, MessageDependencies>;

const MAX_EQUATIONS = 48;

export function inferDependencies(protocol: Protocol): Dependencies {
  const sites = sitesOf(protocol);
  const { known, refuted } = removeUnjustified(sites, assumeSuggested(sites));
  return new Map(
    [...sites.keys()].map((name) => [name, { established: known.get(name) ?? [], refuted: refuted.get(name) ?? [] }]),
  );
}

type EquationsByMessage = ReadonlyMap<string, readonly Equation[]>;

/** Collects every equation that some send suggests, given those that its handler's own message may satisfy. */
function assumeSuggested(sites: ReadonlyMap<string, Sites>): EquationsByMessage {
  const known = new Map<string, readonly Equation[]>([...sites].map(([name]) => [name, []]));
  for (let grown = true; grown;) {
    grown = false;
    for (const [name, { handler, sends }] of sites) {
      const before = known.get(name) ?? [];
      const suggested = sends.flatMap((site) => suggestedBy(handler, site, equationsAt(known, site)));
      const more = distinct([...before, ...suggested], isSameEquation).slice(0, MAX_EQUATIONS);
      if (more.length === before.length) continue;
      known.set(name, more);
      grown = true;
    }
  }
  return known;
}

/** Removes equations until every send justifies all that remain. */
function removeUnjustified(
  sites: ReadonlyMap<string, Sites>,
  assumed: EquationsByMessage,
): { readonly known: EquationsByMessage; readonly refuted: ReadonlyMap<string, readonly RefutedEquation[]> } {
  let known = assumed;
  const refuted = new Map<string, RefutedEquation[]>();
  for (let shrunk = true; shrunk;) {
    shrunk = false;
    const next = new Map<string, readonly Equation[]>();
    for (const [name, { sends }] of sites) {
      const justified: Equation[] = [];
      for (const equation of known.get(name) ?? []) {
        const violator = sends.find((site) => !isJustified(site, equation, equationsAt(known, site)));
        if (violator === undefined) justified.push(equation);
        else {
          cached(refuted, name, () => []).push({ ...equation, by: violator.by });
          shrunk = true;
        }
      }
      next.set(name, justified);
    }
    known = next;
  }
  return { known, refuted };
}

export function messageName(role: string, handler: string): string {
  return `${role}.${handler}`;
}

interface Sites {
  readonly handler: Handler;
  readonly sends: readonly SendSite[];
}

/** Returns the send sites of each message. */
function sitesOf(protocol: Protocol): ReadonlyMap<string, Sites> {
  const flow = inferMessageFlow(protocol);
  const inside = protocol.roles.filter(({ external }) => !external).flatMap(({ handlers }) => handlers);
  return new Map(
    inside.map((handler) => [
      messageName(handler.role, handler.name),
      { handler, sends: sendersOf(flow, handler.role, handler.name).map((by) => siteOf(protocol, by)) },
    ]),
  );
}

function siteOf(protocol: Protocol, by: Sender): SendSite {
  if (by.kind !== "send") return { by, from: undefined, payload: undefined };
  const role = findRole(protocol, by.role);
  const from = role === undefined ? undefined : findHandler(role, by.handler);
  const send = sendsIn(from).find(({ id }) => id === by.effect);
  return { by, from, payload: send?.payload };
}

/**
 * Returns the equations assumed of the message that the sending handler received. Timer and start handlers have none.
 */
function equationsAt(known: EquationsByMessage, { from }: SendSite): readonly Equation[] {
  return from === undefined ? [] : (known.get(messageName(from.role, from.name)) ?? []);
}

/** Returns the equations that hold for the messages of one send site. */
function suggestedBy(handler: Handler, site: SendSite, equations: readonly Equation[]): readonly Equation[] {
  const columns = (handler.payload?.columns ?? []).filter(({ keyable, optional }) => keyable && !optional);
  const sent = columns.flatMap(({ path }) => {
    const value = valueAt(site.payload, path);
    return value === undefined ? [] : [{ column: { kind: "payload", path } as const, value }];
  });
  const sources: readonly { readonly column: Term; readonly value: Term }[] = [
    ...sent,
    { column: { kind: "sender" }, value: { kind: "self" } },
  ];
  return sent.flatMap(({ column, value }) => {
    const others = sources.filter((source) => !sameTerm(source.column, column));
    const named = others.map((other) => ({ column: other.column, forms: formsOf(other.value, equations) }));
    return formsOf(value, equations).flatMap((form): readonly Equation[] => {
      const is = inColumns(form, named);
      return is === undefined || leavesOf(is).length === 0 || !isFunction(is) ? [] : [{ of: column, is }];
    });
  });
}

/** Expresses a term of the sending handler in the columns that it sends. Returns undefined if they do not suffice. */
function inColumns(
  term: Term,
  sources: readonly { readonly column: Term; readonly forms: readonly Term[] }[],
): Term | undefined {
  if (term.kind === "literal") return term;
  const source = sources.find(({ forms }) => forms.some((form) => sameTerm(form, term)));
  if (source !== undefined) return source.column;
  if (term.kind !== "pure") return undefined;
  const args = term.args.flatMap((arg) => inColumns(arg, sources) ?? []);
  return args.length === term.args.length ? { ...term, args } : undefined;
}

function isJustified(site: SendSite, { of, is }: Equation, equations: readonly Equation[]): boolean {
  const left = sentAs(site, of);
  const right = sentAs(site, is);
  if (left === undefined || right === undefined) return false;
  return isFunction(left) && isFunction(right) && areEqual(left, right, equations);
}

/** Translates a term over the message into a term of the sending handler, if possible. */
export function sentAs(site: Pick<SendSite, "payload">, term: Term): Term | undefined {
  switch (term.kind) {
    case "payload":
      return valueAt(site.payload, term.path);
    case "sender":
      return { kind: "self" };
    case "literal":
      return term;
    case "pure": {
      const args = term.args.flatMap((arg) => sentAs(site, arg) ?? []);
      return args.length === term.args.length ? { ...term, args } : undefined;
    }
    default:
      return undefined;
  }
}

/** Returns the term at a path of a payload, if it is known. */
function valueAt(payload: Term | undefined, path: readonly string[]): Term | undefined {
  const [name, ...rest] = path;
  if (payload === undefined || name === undefined) return payload;
  switch (payload.kind) {
    case "payload":
      return { kind: "payload", path: [...payload.path, ...path] };
    case "record": {
      const field = lookUp(payload.fields, name);
      if (field !== undefined) return valueAt(field, rest);
      const [spread, ...others] = payload.spreads;
      return others.length === 0 ? valueAt(spread, path) : undefined;
    }
    default:
      return undefined;
  }
}

/** Tests whether a term's value depends only on its name and arguments, regardless of the handler that contains it. */
export function isFunction(term: Term): boolean {
  return term.kind !== "pure" || (pureForm(term) !== undefined && term.args.every(isFunction));
}

function isSameEquation(a: Equation, b: Equation): boolean {
  return sameTerm(a.of, b.of) && sameTerm(a.is, b.is);
}
