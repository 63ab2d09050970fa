import { On, Role, peers, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string; number: number }): void;
}

@Role()
export class Leader {
  private readonly votes = new Map<string, Set<string>>();
  private readonly clients = peers(() => Client);
  private readonly participants = peers(() => Participant);
  private decisions = 0;

  @On() propose(m: { id: string }, from: Ref<Client>): void {
    for (const participant of this.participants) participant.vote({ id: m.id, client: from.id });
  }

  @On() voted(m: { id: string; client: string }, from: Ref<Participant>): void {
    const voters = this.votes.get(m.id) ?? new Set<string>();
    this.votes.set(m.id, voters.add(from.id));
    if (voters.size === this.participants.size) {
      this.votes.delete(m.id);
      // This shared counter prevents partitioning by id. Remove it to clear the error.
      this.decisions += 1;
      this.clients.at(m.client).decided({ id: m.id, number: this.decisions });
    }
  }
}

@Role()
export class Participant {
  @On() vote(m: { id: string; client: string }, from: Ref<Leader>): void {
    from.voted(m);
  }
}
