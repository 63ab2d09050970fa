/**
 * The replicated set without replicas. The leader raises its ballot if a request carries a higher one, and replies with
 * the highest so far. The leader's work is to decrypt requests and encrypt replies.
 */
import { Durable, On, Role, type Ref } from "riven";
import { seal, unseal, type Cipher } from "../cipher.ts";

@Role({ external: true })
export abstract class Client {
  /** `sealed` is the element, and `ballot` in decimal. */
  abstract inserted(m: { id: string; ballot: number; sealed: Uint8Array }): void;
}

@Role()
export class Leader {
  @Durable() private ballot = 0;

  constructor(private readonly cipher: Cipher) {}

  @On() insert(m: { id: string; ballot: number; sealed: Uint8Array }, from: Ref<Client>): void {
    const element = unseal(this.cipher, `request ${m.id}`, m.sealed);
    if (element === undefined) return;
    if (m.ballot > this.ballot) this.ballot = m.ballot;
    const ballot = this.ballot;
    from.inserted({ id: m.id, ballot, sealed: seal(this.cipher, `answer ${m.id}`, `${element} ${String(ballot)}`) });
  }
}
