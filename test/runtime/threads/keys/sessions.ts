import { EventEmitter } from "node:events";
import { Ask, Service } from "riven";

@Service()
export class Sessions extends EventEmitter {
  private readonly due = new Map<string, number>();
  private readonly notes: Record<string, string> = {};

  @Ask() open(id: string, due: number): void {
    this.due.set(id, due);
    this.emit("changed", `opened ${id}`);
  }

  @Ask() openAll(sessions: readonly { id: string; due: number }[]): number {
    for (const { id, due } of sessions) {
      this.due.set(id.toLowerCase(), due);
      this.emit("changed", `imported ${id}`);
    }
    return sessions.length;
  }

  @Ask() takeAll(ids: readonly string[]): (number | undefined)[] {
    return ids.map((id) => {
      const due = this.due.get(id);
      this.due.delete(id);
      return due;
    });
  }

  @Ask() note(id: string, text: string): void {
    this.notes[id] = text;
  }

  @Ask() ids(): string[] {
    return [...this.due.keys()];
  }

  @Ask() expire(now: number): string[] {
    if (now < 0) throw new RangeError("The time is negative.");
    const expired = [...this.due].filter(([, due]) => due < now).map(([id]) => id);
    for (const id of expired) {
      this.due.delete(id);
      this.emit("changed", `expired ${id}`);
    }
    return expired;
  }

  // oxlint-disable-next-line typescript/require-await
  @Ask() async closeAll(): Promise<number> {
    let count = 0;
    for (const id of Object.keys(this.notes)) this.emit("changed", `noted ${id}`);
    this.due.forEach((_, id) => {
      this.emit("changed", `closed ${id}`);
      count++;
    });
    this.due.clear();
    return count;
  }
}
