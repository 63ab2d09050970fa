/**
 * Lets the accepted work of a process finish before its incarnation ends. Its peers keep new requests for the next
 * incarnation, and still send replies. Siblings that share its work drain with it, and report what they have left.
 */
import { setTimeout as elapse } from "node:timers/promises";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import type { DeployedRole } from "../../system/deployment.ts";
import { coordinationKind } from "../../wire/reservedHandlers.ts";
import type { RemainingWork } from "../transport/control.ts";
import { TICK_MILLISECONDS, type Link } from "../transport/link.ts";
import type { TcpRuntime } from "./tcpRuntime.ts";

/** The longest wait for other work, once no request is open. The traffic between the nodes of Paxos never ends. */
const TRAFFIC_MILLISECONDS = 2000;
const POLL_MILLISECONDS = 10;
/** One look could miss a request on its way from one sibling to another. */
const QUIET_POLLS = 4;

export class Drain {
  /** The siblings that have stopped cleanly during this incarnation. */
  readonly departed = new Set<string>();
  readonly #process: TcpRuntime;
  readonly #role: DeployedRole;
  readonly #stopsTogether: boolean;
  readonly #canWork: () => boolean;
  #finishing: Promise<void> | undefined;
  #isFollowing = false;

  /** @param canWork Tests whether the incarnation handles messages. */
  constructor(process: TcpRuntime, role: DeployedRole, stopsTogether: boolean, canWork: () => boolean) {
    this.#process = process;
    this.#role = role;
    this.#stopsTogether = stopsTogether;
    this.#canWork = canWork;
  }

  get isFinishing(): boolean {
    return this.#finishing !== undefined;
  }

  /** Accepts no more requests, and waits for the open ones for a limited time. */
  finish(): Promise<void> {
    return (this.#finishing ??= this.#lead());
  }

  /** Drains for as long as a sibling needs that. Call it after every status of a sibling, and when one disconnects. */
  onSibling(link: Link): void {
    if (link.hasLeft) this.departed.add(link.peer.name);
    if (!this.#isFollowing && this.#mustFollow(link)) void this.#follow();
  }

  async #lead(): Promise<void> {
    const { transport } = this.#process;
    const start = performance.now();
    let lastRequest = start;
    let quiet = 0;
    while (quiet < QUIET_POLLS && this.#canWork()) {
      const own = this.#announce(true);
      const partners = [...transport.links].filter((link) => this.#isPartner(link) && link.status?.serving === true);
      const all = [own, ...partners.map(({ status }) => status?.drain?.work)];
      const now = performance.now();
      if (all.includes("requests")) lastRequest = now;
      if (now > Math.min(start + DRAIN_MILLISECONDS, lastRequest + TRAFFIC_MILLISECONDS)) return;
      quiet = all.every((work) => work === "none") ? quiet + 1 : 0;
      await elapse(POLL_MILLISECONDS);
    }
  }

  async #follow(): Promise<void> {
    const { transport } = this.#process;
    const isNeeded = (): boolean => transport.neighbours.some(({ link }) => this.#mustFollow(link));
    this.#isFollowing = true;
    while (this.#finishing === undefined && this.#canWork() && isNeeded()) {
      this.#announce(false);
      await elapse(POLL_MILLISECONDS);
    }
    this.#isFollowing = false;
    if (this.#finishing === undefined) transport.flow.drain(undefined);
  }

  /** Partitions that share nothing keep serving. */
  #isPartner({ peer }: Link): boolean {
    return peer.kind === "sibling" && (this.#stopsTogether || this.#role.components.length > 1);
  }

  /** While a downstream sibling restarts, a new request would run its first half and lose the second. */
  #mustFollow(link: Link): boolean {
    if (!this.#isPartner(link)) return false;
    if (!link.hasLeft) return link.status?.drain?.isEnding === true;
    const mayReturnSoon = link.silentTicks * TICK_MILLISECONDS < DRAIN_MILLISECONDS;
    return mayReturnSoon && (this.#stopsTogether || this.#isDownstream(link));
  }

  #isDownstream({ peer }: Link): boolean {
    const { handlers, components } = this.#role;
    const targets = [...handlers.values()]
      .filter(({ internal, carries, name }) => internal && (carries ?? coordinationKind(name)) === undefined)
      .map(({ component }) => components[component]?.name)
      .filter((name) => this.#process.runtime.hosts.some(({ instance }) => instance.component !== name));
    return peer.instances.some(({ component }) => targets.includes(component));
  }

  #announce(isEnding: boolean): RemainingWork {
    const { runtime, transport } = this.#process;
    const partners = transport.neighbours.filter(({ link }) => this.#isPartner(link));
    // A handler that hands its tail off suspends only at the sibling.
    const elsewhere = partners.flatMap(({ link }) => link.status?.drain?.suspending ?? []);
    const work = this.#ownWork();
    transport.flow.drain({ isEnding, work, suspending: [...new Set([...runtime.open.names, ...elsewhere])].sort() });
    return work;
  }

  #ownWork(): RemainingWork {
    const { runtime, transport } = this.#process;
    const hasBacklog = transport.flow.admission.isOverloaded || transport.flow.budget.hasPostponed;
    if (hasBacklog || runtime.hasOpenRequests()) return "requests";
    // Until a peer has confirmed the drain, one of its requests may be on the way.
    const isBusy = (link: Link): boolean => link.makesProgress && !(link.hasDelivered && link.status?.heedsDrain);
    return runtime.depth + runtime.held > 0 || [...transport.links].some(isBusy) ? "traffic" : "none";
  }
}
