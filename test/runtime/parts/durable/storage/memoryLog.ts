import type { RecordKind } from "../../../../../runtime/parts/durable/storage/logRecord.ts";
import type { Storage } from "../../../../../runtime/host/interfaces/durablePart.ts";

/** The specification of a log with pieces. A crash keeps any prefix of its entries. */
export class MemoryLog implements Storage {
  readonly syncs: (() => void)[] = [];

  constructor(readonly entries: (readonly [RecordKind, Uint8Array])[] = []) {}

  recover(): readonly Uint8Array[] {
    let [records, draft]: [Uint8Array[], Uint8Array[]] = [[], []];
    for (const [kind, record] of this.entries) {
      if (kind === "snapshot" || kind === "first piece") draft = [];
      (kind === "changes" ? records : draft).push(record);
      if (kind === "snapshot" || kind === "last piece") records = draft;
    }
    return records;
  }

  append(record: Uint8Array): void {
    this.piece(record, "changes");
  }

  snapshot(record: Uint8Array): void {
    this.piece(record, "snapshot");
  }

  piece(record: Uint8Array, kind: RecordKind): void {
    this.entries.push([kind, record]);
  }

  sync(done: () => void): void {
    this.syncs.push(done);
  }
}
