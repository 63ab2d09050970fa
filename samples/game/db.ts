import { existsSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

export interface Profile {
  id: string;
  name: string;
  speed: number;
}

/** Stands in for a database. It stays in the application, and the threads call it through a handle. */
export class Db {
  constructor(private readonly file: string) {}

  async findProfile(id: string): Promise<Profile | undefined> {
    await sleep(2);
    return id.startsWith("u") ? { id, name: `Player ${id.slice(1)}`, speed: 3 } : undefined;
  }

  async loadScores(): Promise<[string, number][]> {
    return existsSync(this.file) ? (JSON.parse(await readFile(this.file, "utf8")) as [string, number][]) : [];
  }

  async saveScores(scores: [string, number][]): Promise<void> {
    await writeFile(`${this.file}.tmp`, JSON.stringify(scores));
    await rename(`${this.file}.tmp`, this.file);
  }
}
