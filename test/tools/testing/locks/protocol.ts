/** The role in the guides to testing and debugging. */
import { After, Ask, peer, Role, timers } from "riven";

@Role({ external: true })
export abstract class Client {}

@Role({ external: true, asks: ["expired"] })
export abstract class Webhook {
  abstract expired(m: { key: string }): Promise<boolean>;
}

@Role()
export class Locks {
  private readonly held = new Set<string>();
  private readonly timers = timers<"expire">();
  private readonly webhook = peer(() => Webhook);

  constructor(private readonly ttl: number) {}

  @Ask() acquire({ key }: { key: string }): boolean {
    if (key === "") throw new RangeError("The key is empty.");
    if (this.held.has(key)) return false;
    this.held.add(key);
    this.timers.expire.set(this.ttl, key);
    return true;
  }

  @After("expire") expire(key: string): void {
    const release = (): boolean => this.held.delete(key);
    this.webhook.expired({ key }).then(release, release);
  }
}
