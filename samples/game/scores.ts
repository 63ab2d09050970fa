/** A player scores in many rooms, so no room's thread can own a score. The application keeps them all. */
import type { Db } from "./db.ts";

export class Scores {
  private points = new Map<string, number>();

  constructor(private readonly db: Db) {}

  async load(): Promise<void> {
    this.points = new Map(await this.db.loadScores());
  }

  async save(): Promise<void> {
    await this.db.saveScores([...this.points]);
  }

  add(user: string): void {
    this.points.set(user, (this.points.get(user) ?? 0) + 1);
  }

  leaderboard(limit = 10): { user: string; score: number }[] {
    return [...this.points]
      .sort((a, b) => b[1] - a[1])
      .slice(0, limit)
      .map(([user, score]) => ({ user, score }));
  }
}
