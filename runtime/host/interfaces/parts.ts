/**
 * The host imports no optional part. The creator of a host passes those that its system needs.
 *
 * A class with `count = 0` and `@On() add() { this.count++; }` loads none. One with `@Durable() count` needs `durable`
 * and `membrane`, and fails to start with a clear error if a stale build has left them out.
 */
import { printInstance, type InstanceAddress } from "../../wire/address.ts";
import type { AsyncPart } from "./asyncPart.ts";
import type { CoordinationPart } from "./coordinationPart.ts";
import type { DurablePart } from "./durablePart.ts";
import type { MembranePart } from "./membranePart.ts";

export interface Parts {
  readonly async?: AsyncPart;
  readonly membrane?: MembranePart;
  readonly durable?: DurablePart;
  readonly coordination?: CoordinationPart;
}

const FEATURES = {
  async: "promises, timers or requests",
  membrane: "a log or loans",
  durable: "durable state",
  coordination: "channels or barriers",
};

export function missingPart(name: keyof Parts, instance: InstanceAddress): Error {
  return new Error(
    `${printInstance(instance)} uses ${FEATURES[name]}, but the runtime's ${name} part is not loaded, because the ` +
      "build found no such use. Build it again: riven build.",
  );
}

export function requirePart<Name extends keyof Parts>(
  parts: Parts,
  name: Name,
  instance: InstanceAddress,
): NonNullable<Parts[Name]> {
  const part = parts[name];
  if (part === undefined) throw missingPart(name, instance);
  return part;
}
