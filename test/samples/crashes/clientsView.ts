import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import type { ExternalEvent } from "../../../runtime/system/system.ts";

/** The time for which clients may receive nothing before the system is considered stuck. */
const PATIENCE_MILLISECONDS = 60_000;

/** The history of all clients in a run so far. */
export class ClientsView {
  readonly history: ExternalEvent[] = [];
  #received = 0;
  #waiting: { readonly until: number; readonly resolve: () => void } | undefined;

  /** Records a copy of an event, because a client may change its payload later. */
  record(event: ExternalEvent): void {
    this.history.push(decodePayload(encodePayload(event)) as ExternalEvent);
    if (event.kind === "received") this.#received++;
    if (this.#waiting !== undefined && this.#received >= this.#waiting.until) {
      this.#waiting.resolve();
      this.#waiting = undefined;
    }
  }

  /** Waits until clients have received the given number of further messages. @throws Error on timeout. */
  async received(messages: number): Promise<void> {
    let giveUp: NodeJS.Timeout | undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        this.#waiting = { until: this.#received + messages, resolve };
        giveUp = setTimeout(() => {
          reject(new Error(`the clients heard too little in ${PATIENCE_MILLISECONDS / 1000} seconds.`));
        }, PATIENCE_MILLISECONDS);
      });
    } finally {
      clearTimeout(giveUp);
    }
  }
}
