/** Three servers, and clients that write and read two keys, and repeat a request until it is answered. */
import { Every, peers, self, type Ref } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { keyValueMap, linearizable, type EventMeaning, type KeyValueInput, type KeyValueOutput } from "riven/testing";
import { Client, Server, type Request } from "./protocol.ts";

class User extends Client {
  private readonly self = self();
  private readonly servers = peers(() => Server);
  private readonly pending = new Map<number, Request>();
  private leader: string | undefined;

  request(sequence: number): string {
    const key = `key ${String(sequence % 2)}`;
    const request = { sequence, key, value: sequence % 3 === 0 ? `${this.self.id}:${String(sequence)}` : null };
    this.pending.set(sequence, request);
    if (this.leader !== undefined) this.servers.at(this.leader).submit(request);
    return String(sequence);
  }

  /** Only the leader accepts a request, and it may have changed. */
  @Every(500) retry(): void {
    for (const request of this.pending.values()) for (const server of this.servers) server.submit(request);
  }

  done(m: { sequence: number }, from: Ref<Server>): string {
    this.leader = from.id;
    this.pending.delete(m.sequence);
    return String(m.sequence);
  }
}

function meaningOf({ message, payload }: ExternalEvent): EventMeaning<KeyValueInput, KeyValueOutput> {
  const { sequence, key, value } = payload as Request;
  if (message === "done") return { answers: String(sequence), output: value };
  return { calls: String(sequence), input: value === null ? { f: "get", key } : { f: "put", key, value } };
}

export default system({
  name: "raft-library",
  roles: [instances(Server, 3)],
  clients: { driver: User },
  invariants: [linearizable(keyValueMap(), meaningOf)],
  // Shorter runs rarely read a key after a crash or a repeated write has affected it.
  simulation: { faults: true, operations: 12 },
});
