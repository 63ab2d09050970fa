/** The example that `riven init` writes: a small protocol with a bottleneck, and a plan that removes it. */
import { specifierOf, type ImportEnding } from "../../../plugin/internal.ts";

export interface ExampleFile {
  readonly name: string;
  readonly text: string;
  /** A short description for the command's output. */
  readonly description: string;
}

/** @param ending The extension that the project uses in relative imports. */
export function exampleFiles(ending: ImportEnding, extension: ".ts" | ".mts" = ".ts"): readonly ExampleFile[] {
  const protocol = JSON.stringify(specifierOf(`protocol${extension}`, ".", ending));
  return [
    { name: `protocol${extension}`, text: PROTOCOL, description: "an example protocol" },
    { name: `riven.plan${extension}`, text: PLAN.replace("PROTOCOL", protocol), description: "its scaling plan" },
    { name: `run${extension}`, text: RUN.replace("PROTOCOL", protocol), description: "its nodes and clients" },
  ];
}

const PROTOCOL = `/**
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

const PLAN = `/** The plan describes how to scale out each role. Riven refuses a plan that it cannot show to be safe. */
import { plan } from "riven";
import { Leader, Participant } from PROTOCOL;

export default [
  // Count votes in a separate component, partitioned three ways by ballot id.
  plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } }),
  plan(Participant, { main: { by: "id", into: 3 } }),
];
`;

const RUN = `/** The nodes and clients that riven run and riven verify use. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Leader, Participant } from PROTOCOL;

class Proposer extends Client {
  private readonly self = self();
  private readonly leader = peer(() => Leader);

  /** Starts this client's n-th operation and returns its id. The operation completes when a handler returns that id. */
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
