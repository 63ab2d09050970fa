import { setTimeout as elapse } from "node:timers/promises";
import { HeldSignals } from "../heldSignals.ts";
import type { ChildHandle } from "./childHandle.ts";
import type { Command, ChildCommands, ResultOf } from "./ipc.ts";

/** The processes of one run. The first failure of any member fails the group. Removing a member is not a failure. */
export class ProcessGroup {
  /** Keyed by process name. */
  readonly #members = new Map<string, ChildHandle>();
  readonly #failure: Promise<never>;
  #reportFailure: (error: Error) => void = () => undefined;
  readonly #signals = new HeldSignals((signal) => {
    this.interrupt(signal);
  });
  /** True after a failure, when the remaining members cannot complete barrier rounds. */
  #broken = false;

  constructor() {
    this.#failure = new Promise((_, reject) => {
      this.#reportFailure = reject;
    });
    this.#failure.catch(() => undefined); // avoids an unhandled rejection while no caller is waiting
    process.on("exit", this.#killAll);
  }

  add(member: ChildHandle): void {
    this.#members.set(member.plan.name, member);
  }

  get members(): readonly ChildHandle[] {
    return [...this.#members.values()];
  }

  /** Kills processes deliberately, and resolves when they have exited. */
  async remove(names: readonly string[]): Promise<void> {
    const removed = names.flatMap((name) => this.#members.get(name) ?? []);
    for (const { plan } of removed) this.#members.delete(plan.name);
    await Promise.all(removed.map((member) => member.kill()));
  }

  /** Fails the run. Only the first error is reported, because later ones are its consequences. */
  fail(error: Error): void {
    this.#broken = true;
    this.#reportFailure(error);
  }

  /** Waits for `seconds` or until `sooner` resolves, or rejects if the run fails first. */
  async elapse(seconds: number, ...sooner: readonly Promise<unknown>[]): Promise<void> {
    const end = new AbortController();
    try {
      await this.unlessFailed(Promise.race([elapse(seconds * 1000, undefined, { signal: end.signal }), ...sooner]));
    } finally {
      end.abort();
    }
  }

  /** Has some members execute a command, and returns the results of those that have one. */
  async call<C extends Command>(
    members: readonly ChildHandle[],
    command: C,
    ...args: Parameters<ChildCommands[C]>
  ): Promise<NonNullable<ResultOf<C>>[]> {
    const results = await this.unlessFailed(Promise.all(members.map((member) => member.call(command, ...args))));
    return results.filter((result) => result !== undefined) as NonNullable<ResultOf<C>>[];
  }

  /** Waits for `work`, or rejects if the run fails first. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return Promise.race([this.#failure, work]);
  }

  /**
   * Lets all processes complete their barrier rounds, stops them, and then raises any deferred signal.
   *
   * @param cleanUp Runs before that signal terminates this process.
   */
  async stop(cleanUp?: () => void): Promise<void> {
    try {
      if (!this.#broken) await Promise.all(this.members.map((member) => member.settle()));
      await Promise.all(this.members.map((member) => member.stop()));
    } finally {
      cleanUp?.();
      process.off("exit", this.#killAll);
      this.#signals.release();
    }
  }

  /** Ends the run cleanly, because this process or a member has received a signal. */
  interrupt(signal: NodeJS.Signals): void {
    this.#reportFailure(new Error(`The run was interrupted by ${signal}; its processes are stopped.`));
  }

  readonly #killAll = (): void => {
    for (const member of this.members) void member.kill();
  };
}
