/** A replicated key-value store. The role only connects the library in raft.ts to the network, the clock and the disk. */
import { Durable, Every, On, peers, Role, self, Stage, type Ref } from "riven";
import { INITIAL_STATE, Raft, type Entry, type Message } from "./raft.ts";

/** Reads a key or, with a value, replaces it. */
export type Request = Readonly<{ sequence: number; key: string; value: string | null }>;
type Command = Request & { readonly client: string };
/** `sequences` has each client's last write to the key, because a retry can put a write into the log twice. */
type Item = Readonly<{ value: string; sequences: Readonly<Record<string, number>> }>;

@Role({ external: true })
export abstract class Client {
  abstract done(m: { sequence: number; value: string | null }, from: Ref<Server>): void;
}

@Role()
export class Server {
  private readonly servers = peers(() => Server);
  private readonly clients = peers(() => Client);
  @Durable() private state = INITIAL_STATE;
  @Durable() private readonly log = new Map<number, Entry<Command>>();
  @Durable() private readonly store = new Map<string, Item>();
  private readonly raft = new Raft<Command>(
    self().id,
    this.servers.others.ids,
    { load: () => this.state, save: (state) => (this.state = state), log: () => this.log },
    () => Math.random(),
  );

  constructor() {
    this.raft.onMessage((to, message) => this.servers.at(to).receive({ message }));
    this.raft.onCommit((command) => this.apply(command, this.raft.isLeader));
  }

  @On() submit(m: Request, from: Ref<Client>): void {
    this.raft.propose({ ...m, client: from.id });
  }

  @On() receive(m: { message: Message<Command> }, from: Ref<Server>): void {
    this.raft.step(from.id, m.message);
  }

  @Every(100) tick(): void {
    this.raft.tick();
  }

  @Stage() private apply(command: Command, isLeader: boolean): void {
    const { client, sequence, key, value } = command;
    const old = this.store.get(key);
    if (value !== null && sequence > (old?.sequences[client] ?? -1))
      this.store.set(key, { value, sequences: { ...old?.sequences, [client]: sequence } });
    if (isLeader) this.clients.at(client).done({ sequence, value: value ?? old?.value ?? null });
  }
}
