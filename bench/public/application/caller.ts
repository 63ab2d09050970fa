import { IN_FLIGHT_PER_KEY } from "./messages.ts";
import type { Target } from "./open.ts";
import type { Script, Step } from "./script.ts";
import { Socket, type Listener } from "./socket.ts";

/** Makes the calls of one key, a few at a time. */
export class Caller {
  readonly key: string;
  readonly steps: readonly Step[];
  calls = 0;

  constructor({ key, steps }: Script, listener: Listener) {
    const revive = (value: unknown): unknown => {
      // Deserialized bytes are views of the whole file, all of which `postMessage` would copy.
      if (value instanceof Uint8Array) return new Uint8Array(value);
      const isSocket = typeof value === "object" && value !== null && "socket" in value;
      return isSocket ? new Socket(key, value.socket as number, listener) : value;
    };
    this.key = key;
    this.steps = steps.map(({ method, args, isAwaited = false }) => ({ method, args: args.map(revive), isAwaited }));
  }

  /** Continues where the last run has stopped, and resolves when no call is in flight. */
  async run(target: Target, calls: number, onReply?: (reply: unknown) => void): Promise<void> {
    const inFlight: unknown[] = [];
    for (const end = this.calls + calls; this.calls < end;) {
      const { method, args, isAwaited } = this.steps[this.calls++ % this.steps.length] as Step;
      inFlight.push(target.call(method, args));
      const limit = isAwaited === true ? 1 : IN_FLIGHT_PER_KEY;
      while (inFlight.length >= limit) {
        const reply = await inFlight.shift();
        onReply?.(reply);
      }
    }
    for (const call of inFlight) {
      const reply = await call;
      onReply?.(reply);
    }
  }
}
