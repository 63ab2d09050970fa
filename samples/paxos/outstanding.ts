/** Tracks a client's unanswered commands and the proposer that it believes to be the leader. */
import type { Peers } from "riven";
import type { Operation, Proposer } from "./protocol.ts";

type Proposers = Peers<Proposer>;

/** The number of redirects that a command follows immediately. After that it waits for the next operation. */
const REDIRECTIONS = 8;

/** A command is late after twice the usual wait plus this many operations, a margin for small windows. */
const SLACK = 8;

interface Waiting {
  readonly operation: Operation;
  /** The client's operation count when it last sent the command other than after a redirect. */
  sentAt: number;
  redirections: number;
}

export class Outstanding {
  private readonly commands = new Map<number, Waiting>();
  /** No command is late before the operation count reaches this value. */
  private nextLook = 0;
  /** The index of the presumed leader among the proposers. */
  private target = 0;
  /** True if a command was answered since then, so a leader exists and late commands were merely lost. */
  private isServed = false;
  /** The number of operations issued. */
  private issued = 0;
  /** A high estimate of the operations issued while a command waits. It substitutes for a clock. */
  private usual: number | undefined;

  issue(proposers: Proposers, sequence: number, operation: Operation): void {
    this.issued = sequence;
    this.retry(proposers);
    this.commands.set(sequence, { operation, sentAt: sequence, redirections: 0 });
    this.send(proposers, sequence);
  }

  answered(sequence: number): void {
    const command = this.commands.get(sequence);
    if (command === undefined) return;
    this.usual = Math.max(this.issued - command.sentAt, (this.usual ?? 0) - 1);
    this.isServed = true;
    this.commands.delete(sequence);
  }

  /** @param leader The proposer to try instead, or undefined if it is unknown. */
  redirect(proposers: Proposers, sequence: number, leader: string | undefined): void {
    const command = this.commands.get(sequence);
    if (command === undefined || command.redirections >= REDIRECTIONS) return;
    command.redirections += 1;
    this.turnTo((leader === undefined ? this.target + 1 : proposers.ids.indexOf(leader)) % proposers.size);
    this.send(proposers, sequence);
  }

  /** Retries late commands. If no command is being answered, switches to another proposer. */
  private retry(proposers: Proposers): void {
    if (this.issued < this.nextLook) return;
    const usual = this.usual ?? this.commands.size;
    this.nextLook = this.issued + usual;
    const late = [...this.commands].filter(([, { sentAt }]) => this.issued - sentAt > 2 * usual + SLACK);
    if (late.length === 0) return;
    if (!this.isServed) this.turnTo((this.target + 1) % proposers.size);
    this.isServed = false;
    for (const [sequence, command] of late) {
      command.sentAt = this.issued;
      command.redirections = 0;
      this.send(proposers, sequence);
    }
  }

  private turnTo(target: number): void {
    if (target === this.target) return;
    this.target = target;
    this.isServed = false;
  }

  private send(proposers: Proposers, sequence: number): void {
    const command = this.commands.get(sequence);
    const proposer = proposers.ids[this.target];
    if (command === undefined || proposer === undefined) return;
    const [answered = sequence] = this.commands.keys(); // commands are issued in order
    proposers.at(proposer).request({ sequence, answered, operation: command.operation });
  }
}
