/**
 * Keeps a starting process from serving beside a sibling with other values. Refusing their link is not enough for
 * partitions without volatile state, which run alone: each would sign with the secret of its own environment.
 */
import { setTimeout as elapse } from "node:timers/promises";
import { findDifference, type StartingValue } from "../../state/constants/digests.ts";
import type { Log } from "../../wire/log.ts";
import type { NodeShape } from "../cluster/agreement.ts";
import type { ClusterProcess } from "../cluster/clusterFile.ts";
import { keyedValues } from "../cluster/siblings.ts";
import type { ClusterAccess } from "../transport/clusterAccess.ts";
import type { Connection } from "../transport/connection.ts";
import { refuse } from "../transport/handshake.ts";
import { isCertifiedFor, sendCommand } from "./operator.ts";

interface Options {
  readonly access: ClusterAccess;
  readonly self: ClusterProcess;
  readonly log: Log;
}

/** The longest that a silent sibling delays a start. */
const PATIENCE_MILLISECONDS = 2000;
const RETRY_MILLISECONDS = 500;

export class SiblingGate {
  /** Resolves when no reachable sibling differs. */
  readonly opened: Promise<void>;
  readonly #options: Options;
  #open = (): void => undefined;
  #values: readonly StartingValue[] = [];
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
    this.opened = new Promise((resolve) => (this.#open = resolve));
  }

  /** The process must listen already, so that of two that start together, at least one sees the other. */
  compare(values: readonly StartingValue[], { processes, volatile }: NodeShape): void {
    const { access, self } = this.#options;
    this.#values = values;
    const siblings = access.file.processes.filter(({ name }) => name !== self.name && processes.includes(name));
    if (volatile.length > 0) this.#open();
    else void Promise.all(siblings.map((sibling) => this.#awaitEqual(sibling))).then(this.#open);
  }

  async answer(connection: Connection): Promise<void> {
    if (!isCertifiedFor(connection, this.#options.self)) refuse(connection, "only a sibling may ask that");
    const values = (await connection.readJson()) as readonly StartingValue[];
    const difference = findDifference(keyedValues(this.#values, connection.secret), values);
    connection.writeJson({ difference });
    connection.end("answered");
  }

  close(): void {
    this.#isClosed = true;
  }

  async #awaitEqual(sibling: ClusterProcess): Promise<void> {
    for (let attempts = 0; !this.#isClosed; attempts++) {
      const answer = await this.#ask(sibling).catch(() => ({}));
      if (!("difference" in answer)) return;
      if (attempts === 0)
        this.#options.log(`This process does not serve while ${sibling.name} differs in ${String(answer.difference)}.`);
      await elapse(RETRY_MILLISECONDS);
    }
  }

  #ask(sibling: ClusterProcess): Promise<object> {
    const signal = AbortSignal.timeout(PATIENCE_MILLISECONDS);
    return sendCommand(this.#options.access, sibling, { compares: true }, signal, ({ secret }) =>
      keyedValues(this.#values, secret),
    );
  }
}
