/**
 * Voting: a client proposes a ballot, and the leader asks every participant and decides when all have voted. This is
 * the building block of atomic commitment and consensus, and the smallest protocol with a bottleneck: the leader
 * handles two messages for each participant and two for the client.
 */
import { On, peers, Role, type Ref } from "riven";

export interface Ballot {
  readonly id: string;
  readonly payload: Uint8Array;
}

@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string }): void;
}

@Role()
export class Leader {
  /** The participants that have voted, for each ballot in flight. */
  private readonly votes = new Map<string, Set<string>>();
  private readonly clients = peers(() => Client);
  private readonly participants = peers(() => Participant);

  @On() propose(m: Ballot, from: Ref<Client>): void {
    for (const participant of this.participants) {
      participant.vote({ ...m, client: from.id });
    }
  }

  @On() voted(m: { id: string; client: string }, from: Ref<Participant>): void {
    const voters = this.votes.get(m.id) ?? new Set<string>();
    this.votes.set(m.id, voters.add(from.id));
    if (voters.size === this.participants.size) {
      this.votes.delete(m.id); // every participant has voted
      this.clients.at(m.client).decided({ id: m.id });
    }
  }
}

@Role()
export class Participant {
  @On() vote(m: Ballot & { client: string }, from: Ref<Leader>): void {
    from.voted({ id: m.id, client: m.client });
  }
}
