/**
 * Finds what makes a value without a key shared. The search for keys stops at any access to it, often a read, although a
 * value that no handler wrote would need no key:
 *
 *     this.served++; //                 1. the write, in a handler with a key
 *     if (this.served > LIMIT) return; // 2. a read that observes it
 *
 * Only diagnostics use these facts.
 */
import { contains } from "../../model/span.ts";
import type { Role } from "../../model/protocol.ts";
import { sameTerm } from "../../model/term.ts";
import { accessesBy, type StateAccess } from "../footprints/inferFootprints.ts";
import { isKeyTerm } from "./keyTerms.ts";

export interface Sharing {
  readonly write: StateAccess;
  /** The reads that are no part of a write, those of handlers with a key first. */
  readonly observers: readonly StateAccess[];
  /** No handler with a key observes the value, so each partition could keep a share of a sum. */
  readonly isOnlyReported: boolean;
}

/**
 * Returns undefined if none of the handlers writes the location of an access.
 *
 * @param isCause The access is known to be the write that is to blame.
 */
export function findSharing(
  role: Role,
  handlers: readonly string[],
  access: StateAccess,
  isCause: boolean,
): Sharing | undefined {
  const hasKey = ({ handler }: StateAccess): boolean =>
    accessesBy(role, handler).some(({ cell }) => cell.keys.some(isKeyTerm));
  // A handler without a key could run on every partition, and an alias only follows from the store that has made it.
  const rankOf = (other: StateAccess): number =>
    4 * Number(other.isAliased === true) + 2 * Number(!hasKey(other)) + Number(other !== access);
  const accesses = handlers
    .flatMap((handler) => accessesBy(role, handler))
    .filter((other) => isSameLocation(other, access))
    .toSorted((first, second) => rankOf(first) - rankOf(second));
  const writes = accesses.filter(({ write }) => write !== undefined);
  const observers = accesses.filter((read) => !writes.some(({ span }) => contains(span, read.span)));
  const write = isCause ? access : writes[0];
  return write && { write, observers, isOnlyReported: observers.length > 0 && !observers.some(hasKey) };
}

function isSameLocation({ cell, write }: StateAccess, { cell: other }: StateAccess): boolean {
  const [key, otherKey] = [cell.keys[0], other.keys[0]];
  if (cell.field !== other.field) return false;
  if (key === undefined || otherKey === undefined) return true;
  return write === "append" || sameTerm(key, otherKey);
}
