/** A plain service whose values are hard to copy. */
/// <reference lib="esnext.temporal" />
import assert from "node:assert";
import { EventEmitter } from "node:events";
import { Ask, pure, Service } from "riven";
import { z } from "zod";

export interface Player {
  name: string;
  score: number;
}

export interface Team {
  captain: Player;
  players: Player[];
}

export interface Archive {
  load(name: string): Promise<Team>;
  save(team: Team, verdict: object): Promise<void>;
}

export const NOT_FOUND = Object.freeze({ error: "not found" });
export const TIERS = { gold: { perks: ["lounge"] }, basic: { perks: [] } };
const NO_NAMES: readonly string[] = [];

export class Denied {
  constructor(public reason: string) {}
}

export class Signup {
  name = "";
}

export class Tally {
  wins = 0;

  get points(): number {
    return 3 * this.wins;
  }

  win(): this {
    this.wins++;
    return this;
  }
}

export const Expired = class extends Error {};
export const Errors = { Full: class extends RangeError {} };

export class Banned extends Error {
  readonly #days: number;

  constructor(days: number) {
    super("banned");
    this.#days = days;
  }

  get days(): number {
    return this.#days;
  }
}

const NAME = z.object({ name: z.string().min(3) });
export const parse = pure((name: string) => NAME.parse({ name }).name);

const STEPS: Record<"north" | "south", { by: number }> = { north: { by: 1 }, south: { by: -1 } };

@Service()
export class League extends EventEmitter<{ entered: [captain: Player, players: Player[], verdict: object] }> {
  private readonly teams = new Map<string, Team>();
  private readonly places = new Map<string, number>();
  private readonly tallies = new Map<string, Tally>();
  private readonly days = new Map<string, Temporal.PlainDate>();
  private readonly tiers = new Map<string, { tier: { perks: string[] }; vector: number[]; home: URL }>();

  constructor(private readonly ranks: Record<string, number> = {}) {
    super();
  }

  @Ask() hasRank(name: string): boolean {
    return name in this.ranks;
  }

  @Ask() enter(name: string, captain: Player, players: Player[]): void {
    this.teams.set(name, { captain, players });
  }

  @Ask() goal(name: string): number | undefined {
    const team = this.teams.get(name);
    for (const player of team?.players ?? []) player.score++;
    return team?.captain.score;
  }

  @Ask() announce(name: string): void {
    const captain = { name, score: 0 };
    this.emit("entered", captain, [captain], NOT_FOUND);
  }

  @Ask() async restore(name: string, archive: Archive): Promise<void> {
    await archive.save(await archive.load(name), new Denied(name));
  }

  @Ask() find(name: string): { error: string } | Team {
    return this.teams.get(name) ?? NOT_FOUND;
  }

  @Ask() namesOf(name: string): readonly string[] {
    return this.teams.get(name)?.players.map((player) => player.name) ?? NO_NAMES;
  }

  @Ask() promote(name: string): { tier: { perks: string[] }; vector: number[]; home: URL } {
    const vector = Array.from({ length: 100 }, (_, index) => index / 2);
    return this.tiers.getOrInsert(name, { tier: TIERS.gold, vector, home: new URL("https://example.org/?a=1") });
  }

  @Ask() login(name: string): Denied | { token: string } {
    return this.teams.has(name) ? { token: name } : new Denied("unknown");
  }

  @Ask() win(name: string): Tally {
    return this.tallies.getOrInsert(name, new Tally()).win();
  }

  @Ask() confirm(signup: Signup): { signup: unknown } {
    return { signup };
  }

  @Ask() season(name: string): RegExpMatchArray | null {
    return /(?<year>\d{4})/.exec(name);
  }

  @Ask() roles(name: string): Partial<Record<string, string[]>> {
    return Object.groupBy([name], () => "member");
  }

  @Ask() echo(value: unknown): unknown {
    return value;
  }

  @Ask() fail(kind: string): void {
    if (kind === "expression") throw new Expired(kind);
    if (kind === "member") throw new Errors.Full(kind);
    if (kind === "private") throw new Banned(3);
    if (kind === "dom") atob("*");
    if (kind === "zod") parse("x");
    assert.notEqual(kind, "assert");
    // oxlint-disable-next-line typescript/only-throw-error -- the case under test
    throw kind === "constant" ? NOT_FOUND : kind;
  }

  @Ask() drive(robot: string, heading: "north" | "south"): number | undefined {
    try {
      this.places.set(robot, (this.places.get(robot) ?? 0) + STEPS[heading].by);
    } catch {
      return undefined;
    }
    return this.places.get(robot);
  }

  @Ask() book(name: string, day: Temporal.PlainDate): void {
    this.days.set(name, day);
  }

  @Ask() allDays(): Temporal.PlainDate[] {
    return [...this.days.values()].reverse();
  }
}
