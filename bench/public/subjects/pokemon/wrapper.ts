import { EventEmitter } from "node:events";
import showdown, { type Battle } from "pokemon-showdown";
import { Ask, Service } from "riven";

export type Seed = `${number},${string}`;

@Service({ isolated: ["battles"] })
export class Battles extends EventEmitter<{ output: [id: string, type: string, data: string | string[]] }> {
  private readonly battles = new Map<string, Battle>();

  @Ask() start(id: string, seed: Seed, p1: { name: string; seed: Seed }, p2: { name: string; seed: Seed }): void {
    const send = (type: string, data: string | string[]): void => void this.emit("output", id, type, data);
    const battle = new showdown.Battle({ formatid: showdown.toID("gen9randombattle"), seed, p1, p2, send });
    this.battles.set(id, battle);
    battle.sendUpdates();
  }

  @Ask() choose(id: string, side: "p1" | "p2", choice: string): boolean {
    const battle = this.battles.get(id);
    if (battle === undefined) return false;
    const isAccepted = battle.choose(side, choice);
    battle.sendUpdates();
    if (battle.ended) this.battles.delete(id);
    return isAccepted;
  }
}
