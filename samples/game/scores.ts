/** A player scores in many rooms, so no room's thread can own a score. The application keeps them all. */
import { sink } from "riven";
import type { Db } from "./db.ts";

class Scores {
  private points = new Map<string, number>();

  async load(db: Db): Promise<void> {
    this.points = new Map(await db.loadScores());
  }

  async save(db: Db): Promise<void> {
    await db.saveScores([...this.points]);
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

export const scores = new Scores();

/** The rooms score through this. Its calls run in the application, whichever thread makes them. */
export const scoring = sink(scores);
