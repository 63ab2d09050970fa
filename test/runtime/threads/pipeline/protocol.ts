/** A producer that a timer drives, and a consumer that is far slower. */
import { createHash } from "node:crypto";
import { Every, On, Role, peer } from "riven";

const BURST = 2000;

@Role({ external: true })
export abstract class Client {
  abstract finished(m: { greatestLead: number }): void;
}

@Role()
export class Producer {
  private readonly consumer = peer(() => Consumer);
  private readonly client = peer(() => Client);
  private total = 0;
  private sent = 0;
  private confirmed = 0;
  private greatestLead = 0;

  @On() produce(m: { total: number }): void {
    this.total = m.total;
  }

  @Every(1) tick(): void {
    const end = Math.min(this.total, this.sent + BURST);
    while (this.sent < end) this.consumer.consume({ number: ++this.sent });
    this.greatestLead = Math.max(this.greatestLead, this.sent - this.confirmed);
  }

  @On() confirm(m: { number: number }): void {
    this.confirmed = m.number;
    if (m.number === this.total) this.client.finished({ greatestLead: this.greatestLead });
  }
}

@Role()
export class Consumer {
  private readonly producer = peer(() => Producer);
  private digest = "";

  @On() consume(m: { number: number }): void {
    for (let round = 0; round < 8; round++) this.digest = createHash("sha256").update(this.digest).digest("hex");
    if (m.number % 1000 === 0) this.producer.confirm(m);
  }
}
