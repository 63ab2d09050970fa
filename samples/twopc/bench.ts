/** The two-phase commit benchmark: every transaction has 16 bytes of work per participant, and commits. */
import { peer, peers, self } from "riven";
import { system } from "riven/runtime";
import { Client, Coordinator, Participant } from "./protocol.ts";
import asTested from "./run.ts";

const WORK = new Uint8Array(16);

class Committer extends Client {
  private readonly self = self();
  private readonly coordinator = peer(() => Coordinator);
  private readonly participants = peers(() => Participant);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    const work = this.participants.ids.map((participant) => [participant, WORK] as const);
    this.coordinator.begin({ id, work: Object.fromEntries(work) });
    return id;
  }

  decided(m: { id: string }): string {
    return m.id;
  }

  applied(): undefined {
    return undefined;
  }
}

export default system({ ...asTested, clients: { driver: Committer } });
