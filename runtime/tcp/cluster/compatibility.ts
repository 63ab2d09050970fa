/**
 * Decides whether two versions of a system can exchange messages, for each handler and direction: the receiver must
 * accept everything that the sender may send.
 */
import type { ObjectSchema, Schema } from "../../../decorators/schema.ts";
import { isWidening } from "../../parts/durable/durability/isWidening.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import type { Message } from "../../wire/message.ts";
import type { Contract, HandlerContract, MessageContract } from "./contract.ts";

/** The roles of a process, and its version. */
interface Party {
  readonly contract: Contract;
  readonly roles: readonly string[];
}

/** A message that a sender's version may send, and that a receiver's version cannot take. */
export interface VersionConflict {
  readonly from: string;
  readonly to: string;
  readonly handler: string;
  readonly reason: string;
  /** True if the receiver lacks the handler. */
  readonly isMissing: boolean;
  /**
   * - `call`: a client's calls of this handler fail with the reason, and its others continue.
   * - `nothing`: a client that does not know a message has no listener for it, so the message is not sent.
   * - `connection`: a role cannot be told that a send has failed, so the two processes refuse each other.
   */
  readonly breaks: "call" | "nothing" | "connection";
}

export function partyOf(contract: Contract, nodes: readonly LogicalAddress[]): Party {
  return { contract, roles: [...new Set(nodes.map(({ role }) => role))] };
}

export function conflictOf(
  conflicts: readonly VersionConflict[],
  { from, destination, handler }: Message,
): VersionConflict | undefined {
  return conflicts.find(
    (conflict) => conflict.handler === handler && conflict.from === from.role && conflict.to === destination.role,
  );
}

/** Returns the reason why two versions cannot even address each other's instances, if there is one. */
export function findLayoutDifference(contract: Contract, other: Contract): string | undefined {
  if (contract.wire !== other.wire)
    return `the wire format has versions ${String(contract.wire)} and ${String(other.wire)}`;
  const [fact, value] =
    Object.entries(contract.layout).find(([name, own]) => (other.layout[name] ?? own) !== own) ?? [];
  return fact && `${fact} differ: ${String(value)} against ${String(other.layout[fact])}`;
}

/** Returns the reason why two processes of different nodes must refuse each other, if there is one. */
export function findIncompatibility(party: Party, other: Party): string | undefined {
  return (
    findLayoutDifference(party.contract, other.contract) ??
    [...findConflicts(party, other), ...findConflicts(other, party)].find(({ breaks }) => breaks === "connection")
      ?.reason
  );
}

export function findConflicts(sender: Party, receiver: Party): readonly VersionConflict[] {
  return sender.roles.flatMap((from) =>
    receiver.roles.flatMap((to) => conflictsBetween(sender.contract, from, receiver.contract, to)),
  );
}

function conflictsBetween(sender: Contract, from: string, receiver: Contract, to: string): readonly VersionConflict[] {
  const accepted = new Map(Object.entries(receiver.roles[to]?.handlers ?? {}));
  const sendable = Object.entries(sender.roles[to]?.handlers ?? {}).filter(([, sent]) => sent.senders.includes(from));
  const [isFromClient, isToClient] = [sender.roles[from]?.external === true, sender.roles[to]?.external === true];
  const findProblem = (sent: HandlerContract, taken: HandlerContract | undefined): string | undefined => {
    if (taken === undefined) return "the receiver has no such handler";
    if (!taken.senders.includes(from)) return "the receiver does not accept it from that role";
    if (sent.route !== taken.route) return `the sender routes it to ${sent.route}, and the receiver to ${taken.route}`;
    if ((sent.reply === undefined) !== (taken.reply === undefined)) return "only one of them has it reply";
    // A server that ignored a client's new property, such as `dryRun`, would do what the client did not ask for.
    const payload = findMisfit("payload", [sender, sent.message], [receiver, taken.message], !isFromClient);
    if (payload !== undefined) return `the receiver does not accept ${payload}`;
    const reply = sent.reply && taken.reply && findMisfit("reply", [receiver, taken.reply], [sender, sent.reply], true);
    return reply && `the sender does not accept ${reply}`;
  };
  return sendable.flatMap(([handler, sent]) => {
    const problem = findProblem(sent, accepted.get(handler));
    if (problem === undefined) return [];
    const isMissing = !accepted.has(handler);
    const isIgnored = isToClient && isMissing && sent.reply === undefined;
    const reason = `the versions differ in ${to}.${handler} from ${from}, where ${problem}`;
    const conflict = { from, to, handler, reason, isMissing };
    if (isFromClient) return { ...conflict, breaks: "call" };
    return { ...conflict, breaks: isIgnored ? "nothing" : "connection" };
  });
}

/** Describes the part of a written message that its reader may not accept. */
function findMisfit(
  root: string,
  [writer, written]: readonly [Contract, MessageContract],
  [reader, read]: readonly [Contract, MessageContract],
  ignoresUndeclared: boolean,
): string | undefined {
  if (!written.merges.every((merge) => read.merges.includes(merge))) return `the fragments of the ${root}`;
  const locate = (path: string, a: Schema, b: Schema): string | undefined => {
    if (fits(a, b)) return undefined;
    if (a.kind !== "object" || b.kind !== "object") return path;
    const name = [...a.properties, ...b.properties].find(
      (property) => !fits(only(a, property.name), only(b, property.name)),
    )?.name;
    if (name === undefined) return path;
    const [left, right] = [a, b].map((side) => only(side, name).properties[0]?.schema);
    return (left && right && locate(`${path}.${name}`, left, right)) ?? `${path}.${name}`;
  };
  const fits = (a: Schema, b: Schema): boolean => {
    const before = { schema: a, definitions: writer.definitions };
    const after = { schema: b, definitions: reader.definitions };
    return JSON.stringify(before) === JSON.stringify(after) || isWidening(before, after, ignoresUndeclared);
  };
  const path = locate(root, written.schema, read.schema);
  return path && `the other's type of ${path}`;
}

function only({ properties }: ObjectSchema, name: string): ObjectSchema {
  return { kind: "object", properties: properties.filter((property) => property.name === name) };
}
