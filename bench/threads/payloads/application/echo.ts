import { Ask, Service } from "riven";

export interface Row {
  readonly id: number;
  readonly name: string;
  readonly email: string;
  readonly score: number;
  readonly active: boolean;
  readonly tags: readonly string[];
}

/** The methods do almost nothing, so that their price is that of the call. */
@Service({ by: "key" })
export class Echo {
  private readonly counts = new Map<string, number>();

  @Ask() rows(key: string, rows: Row[]): Row[] {
    const count = this.count(key);
    return rows.map(({ id, name, email, score, active, tags }) => ({
      id,
      name,
      email,
      score: score + count,
      active,
      tags,
    }));
  }

  @Ask() text(key: string, text: string): string {
    return this.count(key) > 0 ? text : "";
  }

  @Ask() bytes(key: string, bytes: Uint8Array): Uint8Array {
    this.count(key);
    return bytes;
  }

  private count(key: string): number {
    const count = (this.counts.get(key) ?? 0) + 1;
    this.counts.set(key, count);
    return count;
  }
}
