/** Injects crashes and network faults into a run, repairs them, and finally heals the system. */
import type { DeployedInstance, DeployedNode, Deployment } from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import type { SimulatedCluster } from "../simulatedCluster.ts";
import type { FaultProfile, CrashScope } from "./faultProfile.ts";
import type { Ledger } from "./ledger.ts";
import type { Incarnations } from "./incarnations.ts";
import type { Link, Network } from "../network.ts";
import { NetworkFaults, type NetworkFault } from "./networkFaults.ts";
import { type Restart, type FaultCounts, NO_FAULTS } from "../trace/run.ts";
import type { SimulatedStorage } from "../host/simulatedStorage.ts";
import type { Interceptor } from "../interceptor.ts";
import { SlowDisks } from "./slowDisks.ts";

export interface FaultInjectorOptions {
  readonly deployment: Deployment;
  readonly faults: FaultProfile;
  readonly cluster: SimulatedCluster<unknown>;
  readonly network: Network;
  readonly incarnations: Incarnations;
  readonly ledger: Ledger;
  readonly interceptor: Interceptor;
  /** Called when a node begins its next incarnation. */
  readonly onRestart: (node: DeployedNode) => void;
}

/** The maximum number of consecutive crashes during one recovery. */
const MAX_RECOVERY_CRASHES = 3;

export class FaultInjector {
  readonly restarts: Restart[] = [];
  readonly #options: FaultInjectorOptions;
  readonly #networkFaults: NetworkFaults;
  readonly #slowDisks: SlowDisks;
  /** The step until which each link is stalled, by the numbers of its two nodes. */
  readonly #stalledUntil = new Map<string, number>();
  /** The instance and handler that sent a message in the previous step. */
  #lastSender: { readonly instance: DeployedInstance; readonly handler: string } | undefined;
  readonly #counts = { ...NO_FAULTS };

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
    const { deployment, faults, network, cluster } = options;
    this.#networkFaults = new NetworkFaults(deployment, faults, network);
    network.delayBy((link, now) => this.#endOfStall(link, now));
    const storages = deployment.instances.map((instance) => cluster.storageOf(instance));
    this.#slowDisks = new SlowDisks(faults, storages);
  }

  get isOver(): boolean {
    return this.#options.faults.isOver;
  }

  /** Decides whether timers may fire in this step although other events are enabled. */
  letTimersFire(): boolean {
    return this.isOver || this.#options.faults.letTimersFire();
  }

  get counts(): FaultCounts {
    const { slowSyncs } = this.#slowDisks;
    return { ...this.#counts, ...this.#networkFaults.counts, restarts: this.restarts.length, slowSyncs };
  }

  noteSent(instance: DeployedInstance, handler: string): void {
    this.#lastSender = { instance, handler };
  }

  /** Injects and repairs faults before a step. */
  inject(now: number): void {
    const { faults, incarnations, network } = this.#options;
    const lastSender = this.#lastSender;
    this.#lastSender = undefined;
    network.advance(now);
    if (!faults.isActiveAt(now)) return;
    this.#slowDisks.advance(now);
    const { crashable } = incarnations;
    if (
      lastSender !== undefined &&
      crashable.includes(lastSender.instance.node) &&
      faults.crashesAfter(lastSender.handler)
    ) {
      const instances = this.#selectVictims(faults.pick(["node", "instance"]), this.#alive(lastSender.instance.node));
      for (const instance of instances) this.#crash(instance, now);
    } else if (crashable.length > 0 && faults.happens("crashes")) {
      for (const instance of this.#victims(crashable)) this.#crash(instance, now);
    }
    this.#networkFaults.inject();
    const broken = [...incarnations.dead, ...this.#networkFaults.active];
    if (broken.length > 0 && faults.repairs()) this.#repair(faults.pick(broken), now);
  }

  /** Decides whether a message is lost: its destination is down, it is `refused`, or the network drops it. */
  losesMessage(link: Link, refused: boolean): boolean {
    const { faults, incarnations } = this.#options;
    const cannotArrive = !incarnations.isUp(link.destination) || refused || this.#networkFaults.loses(link);
    const lost = cannotArrive || faults.happens("losses");
    if (lost) this.#counts.losses++;
    return lost;
  }

  /**
   * Makes progress when no other event is enabled. Completes slow syncs if there are any, and otherwise repairs every
   * fault. After a bounded number of such repairs, no further faults occur.
   *
   * @returns false if the faults had already ended.
   */
  heal(now: number): boolean {
    const { faults, incarnations, network } = this.#options;
    if (faults.isOver) return false;
    if (this.#slowDisks.release()) return true;
    if (faults.endPeriod()) network.clearDelays();
    this.#networkFaults.clear();
    for (const instance of incarnations.dead) this.#repair(instance, now);
    return true;
  }

  /** Repairs every fault and injects no more. */
  end(now: number): void {
    while (this.heal(now));
  }

  /** A long delay loses no message, but exposes a protocol that depends on timing. */
  #endOfStall({ origin, destination }: Link, now: number): number {
    const { faults } = this.#options;
    if (!faults.isActive) return 0;
    const link = `${String(origin.node.number)} ${String(destination.node.number)}`;
    return entry(this.#stalledUntil, link, () => now + faults.linkStall());
  }

  #victims(crashable: readonly DeployedNode[]): readonly DeployedInstance[] {
    const { faults } = this.#options;
    const scope = faults.crashScope();
    if (scope === "everything") return crashable.flatMap((node) => this.#alive(node));
    const exposed = faults.targetsUnsynced
      ? crashable.filter((node) => this.#alive(node).some((one) => this.#hasUnsynced(one)))
      : [];
    return this.#selectVictims(scope, this.#alive(faults.pick(exposed.length > 0 ? exposed : crashable)));
  }

  #selectVictims(
    scope: Exclude<CrashScope, "everything">,
    instances: readonly DeployedInstance[],
  ): readonly DeployedInstance[] {
    const { faults } = this.#options;
    switch (scope) {
      case "node":
        return instances;
      case "instance":
        return [faults.pick(instances)];
      case "some":
        return faults.pickSome(instances);
    }
  }

  #alive(node: DeployedNode): readonly DeployedInstance[] {
    const { incarnations } = this.#options;
    return incarnations.instancesOf(node).filter((instance) => incarnations.isUp(instance));
  }

  #hasUnsynced(instance: DeployedInstance): boolean {
    const { length, stable } = this.#options.cluster.storageOf(instance);
    return length > stable;
  }

  #crash(instance: DeployedInstance, now: number): void {
    const { cluster, incarnations, ledger, interceptor, faults, network } = this.#options;
    const storage = cluster.storageOf(instance);
    interceptor.crash({ instance, storage }, () => this.#tear(storage));
    const undoesLostWork = incarnations.restartsAlone(instance) || incarnations.isFullyLogged(instance);
    ledger.close(instance, storage.length, now, undoesLostWork);
    incarnations.markDown(instance);
    // Packets that arrive long after the crash expose a protocol that forgets what it has sent.
    const steps = faults.delayAfterCrash();
    if (steps > 0) network.delayFrom(instance, now + steps);
    this.#counts.crashes++;
  }

  /** Discards a suffix of the unsynced records, and may tear the first of them. */
  #tear(storage: SimulatedStorage<unknown>): void {
    const { faults } = this.#options;
    const survivors = storage.stable + faults.upTo(storage.length - storage.stable);
    const tear = faults.tear(storage.bytesAfter(survivors));
    if (tear !== undefined) this.#counts.tornWrites++;
    storage.crash(survivors, tear);
  }

  #repair(broken: DeployedInstance | NetworkFault, now: number): void {
    if (!("node" in broken)) this.#networkFaults.remove(broken);
    else if (this.#options.incarnations.losesStateAlone(broken)) this.#restartPartition(broken, now);
    else this.#restartNode(broken.node, now);
  }

  #restartPartition(partition: DeployedInstance, now: number): void {
    const { incarnations } = this.#options;
    if (incarnations.isUp(partition)) return;
    const node = incarnations.separate(partition);
    this.restarts.push({ node, partition, ended: incarnations.incarnationOf(node), at: now });
    incarnations.advance(node);
    this.#replace(partition);
    incarnations.noteStart(partition);
  }

  /**
   * Replaces the crashed instances of a node. If one of them had volatile state, the whole node must return to its
   * durable state: its other instances crash too, and it begins its next incarnation.
   */
  #restartNode(node: DeployedNode, now: number): void {
    const { incarnations, onRestart } = this.#options;
    const instances = incarnations.instancesOf(node);
    const dead = instances.filter(
      (instance) => !incarnations.isUp(instance) && !incarnations.losesStateAlone(instance),
    );
    if (dead.length === 0) return;
    if (dead.every((instance) => incarnations.restartsAlone(instance))) {
      this.#counts.replacements += dead.length;
      for (const instance of dead) this.#replace(instance);
      return;
    }
    for (const instance of instances) if (incarnations.isUp(instance)) this.#crash(instance, now);
    this.restarts.push({ node, ended: incarnations.incarnationOf(node), at: now });
    incarnations.advance(node);
    onRestart(node);
    for (const instance of instances) this.#replace(instance);
    for (const instance of instances) incarnations.noteStart(instance);
  }

  #replace(instance: DeployedInstance): void {
    const { cluster, incarnations, faults } = this.#options;
    const incarnation = incarnations.incarnationOf(incarnations.shards.get(instance) ?? instance.node);
    for (let attempts = 0; attempts < MAX_RECOVERY_CRASHES && faults.crashesInRecovery(); attempts++) {
      cluster.beginRestart(instance, incarnation);
      this.#tear(cluster.storageOf(instance));
      this.#counts.crashes++;
    }
    cluster.restart(instance, incarnation);
    incarnations.markUp(instance);
  }
}
