/** Both ends of a wait that a handler hands to another component. See plugin/rules/decoupling/handOff.ts. */
import type { HostWaits } from "../kernel/parts/asyncPart.ts";
import type { DeployedWait } from "../kernel/system/deployment.ts";
import type { Outcome } from "../kernel/system/replies.ts";
import { decodePayload } from "../kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../kernel/wire/codec/payloadEncoder.ts";
import type { Continuations } from "./continuations.ts";
import { HostedPromise } from "./hostedPromise.ts";
import { flattenOutcome, restoreOutcome, type Returned } from "./returnedOutcomes.ts";

/** A helper may have a few callers, each with its own size of a quorum. */
const REMEMBERED = 8;

export class Waits implements HostWaits {
  readonly #host: Continuations;
  readonly #pending = new Map<string, (payload: Uint8Array) => void>();
  /** The latest deciding values with which each wait has suspended. */
  readonly #suspending = new Map<DeployedWait, readonly (readonly unknown[])[]>();

  constructor(host: Continuations) {
    this.#host = host;
  }

  begin(
    wait: DeployedWait,
    locals: unknown,
    runHere: (locals: unknown) => unknown,
    forward: (id: string) => void,
  ): unknown {
    const deciding = wait.deciding.map((name): unknown => Reflect.get(locals as object, name));
    const known = this.#suspending.get(wait) ?? [];
    if (known.some((values) => values.every((value, i) => Object.is(value, deciding[i]))))
      return this.#handOff(wait, forward);
    // A wait for no replies, as in a cluster of one node, lets the handler go on before any other message.
    const promise = runHere(locals);
    this.#host.onCommit(() => {
      if (promise instanceof HostedPromise && HostedPromise.stateOf(promise) === "pending")
        this.#suspending.set(wait, [deciding, ...(this.#suspending.get(wait) ?? [])].slice(0, REMEMBERED));
    });
    return promise;
  }

  #handOff({ shapes, errors }: DeployedWait, forward: (id: string) => void): HostedPromise {
    const id = this.#host.inputs.name("origin");
    forward(id);
    const { promise, resolve, reject } = HostedPromise.withResolvers();
    this.#pending.set(id, (payload) => {
      const outcome = restoreOutcome(decodePayload(payload, shapes.reading) as Returned, errors);
      if ("error" in outcome) reject(outcome.error);
      else resolve(outcome.value);
    });
    this.#host.onRollback(() => this.#pending.delete(id));
    return promise;
  }

  serve({ shapes, errors }: DeployedWait, promise: unknown, send: (encode: () => Uint8Array) => void): void {
    const end = (outcome: Outcome): void =>
      send(() => {
        if (!this.#host.hasResumed) throw new Error("It has not suspended, although the rewrite relies on that.");
        return encodePayload(flattenOutcome(outcome, errors), shapes.writing);
      });
    const served = HostedPromise.resolve(promise).then(
      (value: unknown) => end({ value }),
      (error: unknown) => end({ error }),
    );
    this.#host.openUntil(() => HostedPromise.stateOf(served) !== "pending");
  }

  end(id: string, payload: Uint8Array): void {
    this.#pending.get(id)?.(payload);
    this.#pending.delete(id);
  }
}
