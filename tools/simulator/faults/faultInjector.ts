/** Crashes and obstacles of a run, their repair, and its healing. */
import {
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  printInstance,
  printLogical,
} from "../../../runtime/index.ts";
import type { Faults, Strike } from "./faults.ts";
import { Lateness } from "./delays.ts";
import type { Ledger } from "./ledger.ts";
import type { Incarnations } from "./incarnations.ts";
import type { Link, Network } from "../network.ts";
import { NetworkFaults, type NetworkFault } from "./networkFaults.ts";
import type { Restart, FaultCounts } from "../trace/run.ts";
import type { SimulatedStorage } from "../host/simulatedStorage.ts";
import type { Flaws } from "../options.ts";
import { SlowDisks } from "./slowDisks.ts";

/** The processes, as far as they die and are replaced. */
interface Processes {
  storageOf(instance: DeployedInstance): SimulatedStorage<unknown>;
  beginRestart(instance: DeployedInstance, incarnation: number): void;
  restart(instance: DeployedInstance, incarnation: number): void;
}

export interface FaultInjectorOptions {
  readonly deployment: Deployment;
  readonly faults: Faults;
  readonly stage: Processes;
  readonly network: Network;
  readonly incarnations: Incarnations;
  readonly ledger: Ledger;
  readonly flaws: Flaws;
  /** A node has begun its next incarnation. */
  readonly onComeback: (node: DeployedNode) => void;
}

/** How often in a row a process dies while it recovers. */
const MOST_RELAPSES = 3;

export class FaultInjector {
  readonly comebacks: Restart[] = [];
  readonly #options: FaultInjectorOptions;
  readonly #networkFaults: NetworkFaults;
  readonly #slowDisks: SlowDisks;
  readonly #lateness: Lateness;
  /** Who has sent something in the last step, and from which handler. */
  #spoke: { readonly instance: DeployedInstance; readonly handler: string } | undefined;
  /** How many whole records there were where a flawed reader may have found more. */
  readonly #whole = new Map<DeployedInstance, number>();
  #crashes = 0;
  #replacements = 0;
  #losses = 0;
  #tornWrites = 0;

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
    const { deployment, faults, network, stage } = options;
    this.#networkFaults = new NetworkFaults(deployment, faults, network);
    this.#lateness = new Lateness(faults, network);
    this.#slowDisks = new SlowDisks(faults, deployment.instances, (instance) => stage.storageOf(instance));
  }

  get areOver(): boolean {
    return this.#options.faults.areOver;
  }

  /** Whether timers can fire in this step although something else can happen. */
  letTimersFire(): boolean {
    return this.areOver || this.#options.faults.letTimersFire();
  }

  get counts(): FaultCounts {
    return {
      crashes: this.#crashes,
      comebacks: this.comebacks.length,
      replacements: this.#replacements,
      losses: this.#losses,
      tornWrites: this.#tornWrites,
      slowSyncs: this.#slowDisks.slowSyncs,
      ...this.#networkFaults.counts,
    };
  }

  /** Something that an instance has sent to others has left. */
  noteSent(instance: DeployedInstance, handler: string): void {
    this.#spoke = { instance, handler };
  }

  /** What goes wrong, or is repaired, before the next step. */
  strike(now: number): readonly string[] {
    const { faults, incarnations, network } = this.#options;
    const spoke = this.#spoke;
    this.#spoke = undefined;
    network.advance(now);
    if (!faults.areOnAt(now)) return [];
    this.#slowDisks.turn(now);
    const events: string[] = [];
    const { mortal } = incarnations;
    if (spoke !== undefined && mortal.includes(spoke.instance.node) && faults.killsAfter(spoke.handler)) {
      const parts = this.#struck(faults.pick(["node", "instance"]), this.#alive(spoke.instance.node));
      for (const instance of parts) events.push(this.#crash(instance, now));
    } else if (mortal.length > 0 && faults.happens("crashes")) {
      for (const instance of this.#victims(mortal)) events.push(this.#crash(instance, now));
    }
    events.push(...this.#networkFaults.strike());
    const broken = [...incarnations.dead, ...this.#networkFaults.standing];
    if (broken.length > 0 && faults.repairs()) events.push(this.#repair(faults.pick(broken), now));
    return events;
  }

  /** Whether a message does not arrive: it is lost, or nobody is there, or who is there does not take it. */
  losesMessage(link: Link, refused: boolean): boolean {
    const { faults, incarnations } = this.#options;
    const cannotArrive = !incarnations.isUp(link.destination) || refused || this.#networkFaults.loses(link);
    const lost = cannotArrive || faults.happens("losses");
    if (lost) this.#losses++;
    return lost;
  }

  /**
   * Nothing else can happen: slow disks get done, and if there are none everything is repaired, and some day the faults end.
   * Gives false when they have.
   */
  heal(now: number): boolean {
    const { faults, incarnations, network } = this.#options;
    if (faults.areOver) return false;
    if (this.#slowDisks.release()) return true;
    if (faults.pause()) network.hurry();
    this.#networkFaults.clear();
    for (const { node } of incarnations.dead) this.#bringBack(node, now);
    return true;
  }

  /** Everything is repaired for good. */
  end(now: number): void {
    while (this.heal(now));
  }

  #victims(mortal: readonly DeployedNode[]): readonly DeployedInstance[] {
    const { faults } = this.#options;
    const strike = faults.strike();
    if (strike === "everything") return mortal.flatMap((node) => this.#alive(node));
    const exposed = faults.aims ? mortal.filter((node) => this.#alive(node).some((one) => this.#hasUnsynced(one))) : [];
    return this.#struck(strike, this.#alive(faults.pick(exposed.length > 0 ? exposed : mortal)));
  }

  #struck(strike: Exclude<Strike, "everything">, parts: readonly DeployedInstance[]): readonly DeployedInstance[] {
    const { faults } = this.#options;
    switch (strike) {
      case "node":
        return parts;
      case "instance":
        return [faults.pick(parts)];
      case "some":
        return faults.pickSome(parts);
    }
  }

  #alive(node: DeployedNode): readonly DeployedInstance[] {
    const { incarnations } = this.#options;
    return incarnations.partsOf(node).filter((instance) => incarnations.isUp(instance));
  }

  #hasUnsynced(instance: DeployedInstance): boolean {
    const { length, stable } = this.#options.stage.storageOf(instance);
    return length > stable;
  }

  #crash(instance: DeployedInstance, now: number): string {
    const { incarnations, ledger, flaws } = this.#options;
    const storage = this.#tear(instance);
    if (flaws.forgetful?.(instance) === true) storage.truncate(0);
    if (flaws.losesStable === true) storage.truncate(Math.max(1, storage.length - 1));
    const leavesNothing = incarnations.restartsAlone(instance) || incarnations.keepsNothingElse(instance);
    ledger.close(instance, storage.length, now, leavesNothing);
    incarnations.bury(instance);
    this.#lateness.detain(instance, now);
    this.#crashes++;
    return `${printInstance(instance)} dies with ${String(storage.length)} records`;
  }

  /** A process dies, and with it what its disk has not taken. */
  #tear(instance: DeployedInstance): SimulatedStorage<unknown> {
    const { faults, stage, flaws } = this.#options;
    const storage = stage.storageOf(instance);
    const left = storage.stable + faults.upTo(storage.length - storage.stable);
    const tear = faults.tear(storage.bytesAfter(left));
    if (tear !== undefined) this.#tornWrites++;
    storage.crash(left, tear, flaws.trustsTornRecords);
    this.#whole.set(instance, left);
    return storage;
  }

  #repair(broken: DeployedInstance | NetworkFault, now: number): string {
    if (!("node" in broken)) {
      this.#networkFaults.remove(broken);
      return "a link is clean again";
    }
    this.#bringBack(broken.node, now);
    return `${printLogical(broken.node)} is up again`;
  }

  /**
   * Those that died are replaced. When one of them had volatile state all of the node goes back to what is durable: the
   * others die too, and it begins its next incarnation.
   */
  #bringBack(node: DeployedNode, now: number): void {
    const { incarnations, onComeback } = this.#options;
    const parts = incarnations.partsOf(node);
    const dead = parts.filter((instance) => !incarnations.isUp(instance));
    if (dead.length === 0) return;
    if (dead.every((instance) => incarnations.restartsAlone(instance))) {
      this.#replacements += dead.length;
      for (const instance of dead) this.#replace(instance);
      return;
    }
    for (const instance of parts) if (incarnations.isUp(instance)) this.#crash(instance, now);
    this.comebacks.push({ node, ended: incarnations.incarnationOf(node), at: now });
    incarnations.comeBack(node);
    onComeback(node);
    if (this.#options.flaws.swapsLogs === true) this.#swapLogs(parts);
    for (const instance of parts) this.#replace(instance);
    for (const instance of parts) incarnations.noteStart(instance);
  }

  /** What a flawed machinery does that mistakes one partition for another. */
  #swapLogs(parts: readonly DeployedInstance[]): void {
    const { stage } = this.#options;
    const [first, second] = parts.filter(({ partition, component }, _, all) =>
      all.some((other) => other.component === component && other.partition === partition + (partition === 0 ? 1 : -1)),
    );
    if (first !== undefined && second !== undefined) stage.storageOf(first).exchange(stage.storageOf(second));
  }

  #replace(instance: DeployedInstance): void {
    const { stage, incarnations, faults } = this.#options;
    const incarnation = incarnations.incarnationOf(instance.node);
    try {
      for (let relapses = 0; relapses < MOST_RELAPSES && faults.relapses(); relapses++) {
        stage.beginRestart(instance, incarnation);
        this.#tear(instance);
        this.#crashes++;
      }
      stage.restart(instance, incarnation);
    } catch (error) {
      // A flawed reader has taken a part of a record for the record, and it makes no sense.
      if (this.#options.flaws.trustsTornRecords !== true) throw error;
      stage.storageOf(instance).truncate(this.#whole.get(instance) ?? 0);
      stage.restart(instance, incarnation);
    }
    incarnations.raise(instance);
  }
}
