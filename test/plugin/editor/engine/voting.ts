/** A small protocol and its plan, as texts that a test can edit. */

export const VOTING = `/**
 * Voting: a client proposes a ballot, and the leader decides once every participant has voted.
 *
 * Each class is a role, and a method call on another role sends a message. The leader takes part in every exchange,
 * so it is the bottleneck.
 */
import { On, peers, Role, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string }): void;
}

@Role()
export class Leader {
  /** The ids of the participants that have voted, for each undecided ballot. */
  private readonly votes = new Map<string, Set<string>>();
  private readonly clients = peers(() => Client);
  private readonly participants = peers(() => Participant);

  @On() propose(m: { id: string }, from: Ref<Client>): void {
    for (const participant of this.participants) participant.vote({ id: m.id, client: from.id });
  }

  @On() voted(m: { id: string; client: string }, from: Ref<Participant>): void {
    const voters = this.votes.get(m.id) ?? new Set<string>();
    this.votes.set(m.id, voters.add(from.id));
    if (voters.size === this.participants.size) {
      this.votes.delete(m.id);
      this.clients.at(m.client).decided({ id: m.id });
    }
  }
}

@Role()
export class Participant {
  @On() vote(m: { id: string; client: string }, from: Ref<Leader>): void {
    from.voted({ id: m.id, client: m.client });
  }
}
`;

export const PLAN = `/** The plan describes how to scale out each role. Riven refuses a plan that it cannot show to be safe. */
import { plan } from "riven";
import { Leader, Participant } from "./protocol.ts";

export default [
  // Count votes in a separate component, partitioned three ways by ballot id.
  plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } }),
  plan(Participant, { main: { by: "id", into: 3 } }),
];
`;
