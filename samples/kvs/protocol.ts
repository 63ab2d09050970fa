/**
 * A verifiably replicated key-value store. Every storage node stores each value under its hash and returns a signed
 * receipt. Values whose hashes collide share a key, so the receipt states how many earlier values had that hash. A
 * value is certified when all receipts agree. If two differ, concurrent values reached the storage nodes in different
 * orders, and the leader notifies the clients.
 */
import { Durable, Invariant, On, peers, Role, self, type Ref, type Snapshot } from "riven";
import { digest, sign, verify, type PublicKeys } from "./signatures.ts";

/** A storage node's signed statement of how many earlier values had the same hash. */
export interface Receipt {
  readonly storage: string;
  readonly collisions: number;
  readonly signature: Uint8Array;
}

/** The number of hexadecimal SHA-256 digits in a hash, out of 64. It is small so that hashes collide. */
export const DIGITS = 2;

/** The texts that the leader and the storage nodes sign. The encoding is unambiguous. */
export const orderText = (value: string, client: string): string => JSON.stringify(["store", value, client]);
export const receiptText = (value: string, collisions: number): string => JSON.stringify(["stored", value, collisions]);

@Role({ external: true })
export abstract class Client {
  /** All storage nodes have the value and report the same collision count. The receipts prove it. */
  abstract certified(m: { value: string; collisions: number; receipts: readonly Receipt[] }): void;
  /** All storage nodes have the value, but the receipts prove that their collision counts differ. */
  abstract disputed(m: { value: string; receipts: readonly Receipt[] }): void;
  /** Two storage nodes disagree about a value. Every client receives this message. */
  abstract inconsistent(m: { value: string }): void;
  /** The reply to `find`. `collisions` is absent if the value is not stored. */
  abstract found(m: { id: string; value: string; collisions?: number | undefined }): void;
}

@Role()
export class Leader {
  private readonly self = self();
  private readonly clients = peers(() => Client);
  private readonly storages = peers(() => Storage);

  /** The receipts and waiting clients of each value that still lacks a receipt. */
  private readonly puts = new Map<string, { readonly receipts: Map<string, Receipt>; readonly clients: Set<string> }>();
  /** The collision counts that storage nodes have reported for each value. */
  private readonly numbers = new Map<string, Set<number>>();
  /** The values already reported as inconsistent. */
  private readonly reported = new Set<string>();

  constructor(
    private readonly secret: string,
    private readonly storageKeys: PublicKeys,
  ) {}

  @On() put(m: { value: string }, from: Ref<Client>): void {
    const signature = sign(this.secret, this.self.id, orderText(m.value, from.id));
    for (const storage of this.storages) storage.store({ value: m.value, client: from.id, signature });
  }

  @On() stored(
    m: { value: string; client: string; collisions: number; signature: Uint8Array },
    from: Ref<Storage>,
  ): void {
    if (!verify(this.storageKeys[from.id], receiptText(m.value, m.collisions), m.signature)) return;

    const numbers = this.numbers.get(m.value) ?? new Set<number>();
    this.numbers.set(m.value, numbers);
    numbers.add(m.collisions);
    if (numbers.size > 1 && !this.reported.has(m.value)) {
      this.reported.add(m.value);
      for (const client of this.clients) client.inconsistent({ value: m.value });
    }

    const put = this.puts.get(m.value) ?? { receipts: new Map<string, Receipt>(), clients: new Set<string>() };
    this.puts.set(m.value, put);
    put.clients.add(m.client);
    put.receipts.set(from.id, { storage: from.id, collisions: m.collisions, signature: m.signature });
    if (put.receipts.size < this.storages.size) return;
    this.puts.delete(m.value);
    const receipts = [...put.receipts.values()];
    const agreed = receipts.every(({ collisions }) => collisions === m.collisions);
    for (const client of put.clients) {
      if (agreed) this.clients.at(client).certified({ value: m.value, collisions: m.collisions, receipts });
      else this.clients.at(client).disputed({ value: m.value, receipts });
    }
  }
}

@Role()
export class Storage {
  private readonly self = self();

  /** Maps a hash and a value to the number of earlier values with that hash. */
  @Durable() private readonly table = new Map<string, Map<string, number>>();

  constructor(
    private readonly secret: string,
    private readonly leaderKeys: PublicKeys,
  ) {}

  @On() store(m: { value: string; client: string; signature: Uint8Array }, from: Ref<Leader>): void {
    if (!verify(this.leaderKeys[from.id], orderText(m.value, m.client), m.signature)) return;
    const hash = digest(m.value, DIGITS);
    const values = this.table.get(hash) ?? new Map<string, number>();
    this.table.set(hash, values);
    const collisions = values.get(m.value) ?? values.size;
    values.set(m.value, collisions);
    const signature = sign(this.secret, this.self.id, receiptText(m.value, collisions));
    from.stored({ value: m.value, client: m.client, collisions, signature });
  }

  @On() find(m: { id: string; value: string }, from: Ref<Client>): void {
    const values = this.table.get(digest(m.value, DIGITS));
    from.found({ id: m.id, value: m.value, collisions: values?.get(m.value) });
  }

  /** The values of a hash are numbered 0, 1, 2 and so on, in order of arrival. */
  @Invariant() static collisionsAreCounted(nodes: Snapshot): boolean {
    return nodes
      .all(Storage)
      .every(({ table }) =>
        [...table.values()].every((values) => [...values.values()].every((number, i) => number === i)),
      );
  }
}
