/**
 * Keeps a process whose directory is an old copy from serving, by comparing its history with what its peers remember.
 */
import { setTimeout as elapse } from "node:timers/promises";
import type { ClusterFile, ClusterProcess } from "../cluster/clusterFile.ts";
import { findAgeProblem, TESTIMONY, type Testimony } from "../cluster/history.ts";
import { findMismatch } from "../../schema/findMismatch.ts";
import type { ClusterAccess } from "../transport/clusterAccess.ts";
import type { Connection } from "../transport/connection.ts";
import { refuse, type Witness } from "../transport/handshake.ts";
import type { Log } from "../../wire/log.ts";
import { isCertifiedFor, sendCommand } from "./operator.ts";
import { testimonyOf, type ProcessDirectory } from "./processDirectory.ts";

interface Options {
  readonly access: ClusterAccess;
  readonly name: string;
  readonly directory: ProcessDirectory;
  readonly log: Log;
  /** Stops the process. */
  readonly onFailure: (error: Error) => void;
}

/** The longest that a silent peer delays a start. */
const PATIENCE_MILLISECONDS = 2000;
const RETRY_MILLISECONDS = 250;

export class PeerWitness implements Witness {
  /** The latest version of the cluster file. */
  file: ClusterFile;
  readonly #options: Options;
  #failure: Error | undefined;
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
    this.file = options.access.file;
  }

  testify(peer: string): Testimony {
    const { record } = this.#options.directory;
    return record === undefined ? { incarnation: 0 } : testimonyOf(record, peer);
  }

  hear(peer: string, testimony: Testimony): string | undefined {
    const { name, directory } = this.#options;
    if (!this.#withstands(peer, testimony)) return `the data directory of ${name} is an old copy`;
    const own = this.testify(peer);
    const problem = findAgeProblem(testimony, own, name);
    if (problem !== undefined) return `the data directory of ${peer} is an old copy: ${problem}`;
    const { incarnation, lineage } = testimony;
    if (incarnation === own.recalls?.incarnation) return undefined;
    try {
      directory.update({ seen: { ...directory.record?.seen, [peer]: { incarnation, mark: lineage?.at(-1) } } });
      return undefined;
    } catch (error) {
      this.#fail(error as Error);
      return "the storage has failed";
    }
  }

  /**
   * Asks the reachable processes about this one, and then calls `serve`. If a peer that has refused the directory
   * before does not answer, it keeps asking in the background.
   *
   * @throws Error when the directory is an old copy.
   */
  async confirm(serve: () => Promise<void>): Promise<void> {
    const { name, directory, log } = this.#options;
    const peers = this.file.processes.filter((process) => process.name !== name);
    const signal = AbortSignal.timeout(PATIENCE_MILLISECONDS);
    const answered = await Promise.all(peers.map((peer) => this.#ask(peer, signal)));
    if (this.#failure !== undefined) throw this.#failure;
    const refuser = peers.find((peer, index) => peer.name === directory.record?.refusedBy && answered[index] === false);
    const proceed = async (): Promise<void> => {
      if (this.#isClosed) return;
      if (directory.record?.refusedBy !== undefined) directory.update({ refusedBy: undefined });
      await serve();
    };
    if (refuser === undefined) return proceed();
    log(`This process waits for ${refuser.name}, which has refused the directory ${directory.path} as an old copy.`);
    const wait = async (): Promise<void> => {
      while (!this.#isClosed && !(await this.#ask(refuser))) await elapse(RETRY_MILLISECONDS);
    };
    void wait()
      .then(proceed)
      .catch((error: unknown) => this.#fail(error as Error));
  }

  /** Answers the question of a starting peer, whose testimony may in turn expose this process. */
  answer(connection: Connection, question: object): void {
    const { from, testimony } = question as { readonly from?: unknown; readonly testimony: Testimony };
    const peer = this.file.processes.find(({ name }) => name === from);
    if (peer === undefined || !isCertifiedFor(connection, peer) || findMismatch(TESTIMONY, testimony) !== undefined)
      refuse(connection, "only a process of the cluster may ask that");
    if (this.#options.directory.record?.admitted !== true) connection.writeJson({ refused: "it has no history yet" });
    else {
      connection.writeJson(this.testify(peer.name));
      this.#withstands(peer.name, testimony);
    }
    connection.end("answered");
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Returns false if the peer does not answer. */
  async #ask(peer: ClusterProcess, signal?: AbortSignal): Promise<boolean> {
    const { access, name } = this.#options;
    const question = { from: name, testimony: { ...this.testify(peer.name), lineage: undefined } };
    const answer = await sendCommand(access, peer, question, signal).catch(() => undefined);
    if (findMismatch(TESTIMONY, answer) !== undefined) return false;
    this.#withstands(peer.name, answer as Testimony);
    return true;
  }

  /** Stops this process, and returns false, if a peer's testimony shows that its directory is an old copy. */
  #withstands(peer: string, testimony: Testimony): boolean {
    const { name, directory } = this.#options;
    const problem = findAgeProblem(this.testify(peer), testimony, peer);
    if (problem === undefined) return true;
    this.#fail(
      new Error(
        `The data directory ${directory.path} is an old copy: ${problem}. Start ${name} on its current directory, or ` +
          `run riven restore, or empty this one and run riven admit ${name}. ` +
          "To keep the old state beside the newer, run riven migrate --accept-data-loss.",
      ),
    );
    try {
      if (directory.record?.refusedBy === undefined) directory.update({ refusedBy: peer });
    } catch {
      // The process is stopping already, and the peer will refuse it again.
    }
    return false;
  }

  #fail(error: Error): void {
    this.#options.onFailure((this.#failure ??= error));
  }
}
