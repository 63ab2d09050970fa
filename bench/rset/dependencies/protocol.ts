/**
 * A replicated set whose replicas store elements by hash and report how many earlier elements had the same hash, as in
 * the key-value store sample. The replicas' work is to encrypt these reports.
 */
import { Durable, On, peers, Role, self, type Ref } from "riven";
import { seal, type Cipher } from "../cipher.ts";
import { hash } from "../hash.ts";
import { receiptLabel, type Receipt } from "../receipts.ts";

@Role({ external: true })
export abstract class Client {
  /** All replicas have the element. Each receipt gives the number of earlier elements with its hash. */
  abstract inserted(m: { id: string; receipts: readonly Receipt[] }): void;
  abstract found(m: { id: string; element: string; present: boolean }): void;
}

@Role()
export class Leader {
  private readonly clients = peers(() => Client);
  private readonly replicas = peers(() => Replica);
  /** The receipts of the replicas that have stored the element of a request, for each request in flight. */
  private readonly stored = new Map<string, Map<string, Uint8Array>>();

  @On() insert(m: { id: string; element: string }, from: Ref<Client>): void {
    for (const replica of this.replicas) replica.store({ id: m.id, element: m.element, client: from.id });
  }

  @On() acked(m: { id: string; client: string; sealed: Uint8Array }, from: Ref<Replica>): void {
    const stored = this.stored.get(m.id) ?? new Map<string, Uint8Array>();
    this.stored.set(m.id, stored.set(from.id, m.sealed));
    if (stored.size < this.replicas.size) return;
    this.stored.delete(m.id);
    const receipts = [...stored].map(([replica, sealed]) => ({ replica, sealed }));
    this.clients.at(m.client).inserted({ id: m.id, receipts });
  }
}

@Role()
export class Replica {
  private readonly self = self();
  /** Maps a hash and an element to the number of earlier elements with that hash. */
  @Durable() private readonly table = new Map<string, Map<string, number>>();

  constructor(private readonly cipher: Cipher) {}

  @On() store(m: { id: string; element: string; client: string }, from: Ref<Leader>): void {
    const elements = this.table.get(hash(m.element)) ?? new Map<string, number>();
    this.table.set(hash(m.element), elements);
    const collisions = elements.get(m.element) ?? elements.size;
    elements.set(m.element, collisions);
    const sealed = seal(this.cipher, receiptLabel(this.self.id, m.id), String(collisions));
    from.acked({ id: m.id, client: m.client, sealed });
  }

  @On() find(m: { id: string; element: string }, from: Ref<Client>): void {
    const present = this.table.get(hash(m.element))?.has(m.element) ?? false;
    from.found({ id: m.id, element: m.element, present });
  }
}
