/**
 * The host imports no optional part. The entry that the linker generates imports those that the compiler has named.
 *
 * A class with `count = 0` and `@On() add() { this.count++; }` links only `analysed`. One with `@Durable() count` needs `durable`
 * and `membrane`.
 */
import { printInstance, type InstanceAddress } from "../../wire/address.ts";
import type * as assumptions from "../checkAssumedState.ts";
import type { OwnershipCheck } from "../ownershipCheck.ts";
import type { plainState } from "../plainState.ts";
import type { drawTestsOf } from "../scope/drawnKeys.ts";
import type { requireLoader } from "../scope/requireLoader.ts";
import type { AsyncPart } from "./asyncPart.ts";
import type { CoordinationPart } from "./coordinationPart.ts";
import type { DurablePart } from "./durablePart.ts";
import type { MembranePart } from "./membranePart.ts";
import type { ServicePart } from "./servicePart.ts";
import type { TimersPart } from "./timersPart.ts";

/** The checks of ownership and of the assumed state, and the host's replacements for the globals that loaders bind. */
export interface AnalysedPart extends Readonly<typeof assumptions> {
  readonly globals: object;
  readonly OwnershipCheck: typeof OwnershipCheck;
  readonly plainState: typeof plainState;
  readonly requireLoader: typeof requireLoader;
  readonly drawTestsOf: typeof drawTestsOf;
}

export interface Parts {
  readonly analysed?: AnalysedPart;
  readonly timers?: TimersPart;
  readonly async?: AsyncPart;
  readonly membrane?: MembranePart;
  readonly durable?: DurablePart;
  readonly coordination?: CoordinationPart;
  readonly service?: ServicePart;
}

export function missingPart(name: keyof Parts, instance: InstanceAddress): Error {
  return new Error(
    `${printInstance(instance)} needs the runtime's ${name} part, which is not linked, because the build found no use ` +
      "for it. Build it again: riven build.",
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
