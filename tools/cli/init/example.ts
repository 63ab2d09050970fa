/** The protocol that `riven init` leaves in a project: small, with a bottleneck, and a plan that takes it away. */
import { specifierOf, type ImportEnding } from "../../../plugin/internal.ts";

export interface ExampleFile {
  readonly name: string;
  readonly text: string;
  /** What it is, for people. */
  readonly what: string;
}

/** @param ending What relative imports of the project end with. */
export function exampleFiles(ending: ImportEnding, extension: ".ts" | ".mts" = ".ts"): readonly ExampleFile[] {
  const protocol = JSON.stringify(specifierOf(`protocol${extension}`, ".", ending));
  return [
    { name: `protocol${extension}`, text: PROTOCOL, what: "an example" },
    { name: `riven.plan${extension}`, text: PLAN.replace("PROTOCOL", protocol), what: "what runs where" },
    { name: `run${extension}`, text: RUN.replace("PROTOCOL", protocol), what: "a system to try it with" },
  ];
}

const PROTOCOL = `/**
 * Voting: a client proposes, the leader asks every participant, and decides when all of them have voted. Each class is a
 * node; what it calls on another one is a message. The leader handles every message, so it is what fills up first.
 */
import { On, peers, Role, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string }): void;
}

@Role()
export class Leader {
  /** Who has voted, for each ballot that is not decided. */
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

const PLAN = `/** What should run where. Riven finds out whether that is safe, and refuses what is not. */
import { plan } from "riven";
import { Leader, Participant } from PROTOCOL;

export default [
  // Votes are counted apart from proposals, and spread over three processes by ballot.
  plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } }),
  plan(Participant, { main: { by: "id", into: 3 } }),
];
`;

const RUN = `/** A system to run and to verify: which nodes there are, and clients that use them. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Leader, Participant } from PROTOCOL;

class Proposer extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);

  /** The n-th operation of this client. It is complete when a handler returns its id. */
  request(n: number): string {
    const id = \`\${this.self.id}:\${String(n)}\`;
    this.leader.propose({ id });
    return id;
  }

  decided(m: { id: string }): string {
    return m.id;
  }
}

export default system({
  name: "voting",
  roles: [instances(Leader, 1), instances(Participant, 3)],
  clients: { driver: Proposer },
});
`;
