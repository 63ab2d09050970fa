/** Tracks, for each fragment, whether its log records became stable or were lost in a crash. */
import type { DeployedInstance } from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import type { Durability, Fragment, Step } from "../trace/run.ts";

export class Ledger {
  /** The fragments of running processes that still have unsynced records or held messages. */
  readonly #open = new Map<DeployedInstance, Fragment[]>();

  /** Creates the durability record of a fragment that has just run. */
  open(step: Step): Durability {
    const { position, wroteRecord, appended, held } = step;
    const logsForwards = wroteRecord && step.logged.length > 0;
    return {
      position,
      wroteRecord,
      logsForwards,
      appended,
      held,
      stableAt: undefined,
      lost: false,
      undone: false,
      hasSent: false,
    };
  }

  watch(fragment: Fragment, stable: number, now: number): void {
    const { durability, instance } = fragment;
    if (durability.position !== undefined && durability.position <= stable) durability.stableAt = now;
    if (isOpen(durability)) entry(this.#open, instance, () => []).push(fragment);
  }

  /** Notes that the first `stable` records of an instance's log are stable. */
  settle(instance: DeployedInstance, stable: number, now: number): void {
    const open = this.#open.get(instance);
    if (open === undefined) return;
    for (const { durability } of open) {
      if (durability.position !== undefined && durability.position <= stable) durability.stableAt ??= now;
    }
    this.#open.set(
      instance,
      open.filter(({ durability }) => isOpen(durability)),
    );
  }

  /**
   * Notes that an instance crashed with `survivors` records in its log.
   *
   * @param undoesLostWork True if a fragment whose record was lost has no remaining effect, even on other instances.
   */
  close(instance: DeployedInstance, survivors: number, now: number, undoesLostWork: boolean): void {
    this.settle(instance, survivors, now);
    for (const { durability } of this.#open.get(instance) ?? []) {
      if (durability.position === undefined || durability.stableAt !== undefined) continue;
      durability.lost = true;
      durability.undone = undoesLostWork;
    }
    this.#open.delete(instance);
  }

  /** Notes that the run is quiescent. No crash excuses a message that is still held, so it counts as never sent. */
  finish(): void {
    for (const { durability } of [...this.#open.values()].flat()) durability.held = 0;
  }
}

function isOpen({ position, stableAt, held }: Durability): boolean {
  return held > 0 || (position !== undefined && stableAt === undefined);
}
