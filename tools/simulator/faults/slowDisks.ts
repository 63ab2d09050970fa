/** Slows down the syncs of some disks, so that many activations wait for one sync. */
import type { FaultProfile } from "./faultProfile.ts";
import type { SimulatedStorage } from "../host/simulatedStorage.ts";

interface Disk {
  readonly storage: SimulatedStorage<unknown>;
  /** The sync in progress: the log position at which it began, and the earliest step in which it may complete. */
  sync: { readonly from: number; readonly until: number } | undefined;
}

export class SlowDisks {
  readonly #faults: FaultProfile;
  readonly #disks: Disk[];
  slowSyncs = 0;

  constructor(faults: FaultProfile, storages: readonly SimulatedStorage<unknown>[]) {
    this.#faults = faults;
    this.#disks = storages
      .filter((storage) => storage.length > 0 && faults.slowsDisk())
      .map((storage) => ({ storage, sync: undefined }));
  }

  /** Updates which disks are busy in step `now`. */
  advance(now: number): void {
    for (const disk of this.#disks) {
      const { storage } = disk;
      if (storage.length === storage.stable) disk.sync = undefined;
      else if (disk.sync?.from !== storage.stable) disk.sync = this.#begin(storage.stable, now);
      storage.isBusy = disk.sync !== undefined && now < disk.sync.until;
    }
  }

  /** Lets all syncs in progress complete, and returns true if any disk was busy. */
  release(): boolean {
    const busy = this.#disks.filter(({ storage }) => storage.isBusy);
    for (const disk of busy) {
      disk.storage.isBusy = false;
      disk.sync = { from: disk.storage.stable, until: 0 };
    }
    return busy.length > 0;
  }

  #begin(from: number, now: number): Disk["sync"] {
    const steps = this.#faults.syncDuration();
    if (steps > 0) this.slowSyncs++;
    return { from, until: now + steps };
  }
}
