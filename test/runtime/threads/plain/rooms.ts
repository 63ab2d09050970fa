/** A plain service that uses all that crosses threads. It has no build, so a start proves it. */
import { pbkdf2, randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import { Ask, port, Service, sink } from "riven";

export class Money {
  constructor(readonly cents: number) {}

  plus(other: Money): Money {
    return new Money(this.cents + other.cents);
  }
}

export class Summary {
  size = 0;
}

export class Closed extends Error {
  constructor(readonly room: string) {
    super(`${room} is closed.`, { cause: new AggregateError([new RangeError("Too late.")], "Several.") });
  }
}

export interface Connection {
  send(text: string): void;
}

export interface Directory {
  nameOf(user: string): Promise<string>;
}

export interface Store {
  save(room: string): Promise<string>;
}

export const exported = sink({ lines: [] as unknown[], info: (line: unknown): void => void heard.push(line) });
const hidden = sink({ labels: (room: string) => ({ inc: (): void => void heard.push(`${room}++`) }) });
export const heard: unknown[] = [];

class Room {
  readonly seats: Connection[] = [];
  pot = new Money(0);
  timer: NodeJS.Timeout | undefined;

  constructor(readonly id: string) {}
}

export interface Board {
  readonly since: Date;
  readonly cells: Uint8Array;
}

@Service()
export class Rooms extends EventEmitter<{
  moved: [room: string, move: number];
  paid: [pot: Money];
  drawn: [board: Board, fresh: number[]];
}> {
  readonly #rooms = new Map<string, Room>();
  private readonly moves: { [room: string]: number } = {};
  private readonly tags = new Map<string, { names: string[]; seen: Set<string> }>();
  private readonly games = new Map<string, { players: { wins: number }[]; turn: { wins: number } }>();
  private readonly boards = new Map<string, Board>();
  private readonly store = port<Store>("store");

  constructor(private readonly directory: Directory) {
    super();
  }

  @Ask() open(id: string): void {
    this.#rooms.set(id, new Room(id));
  }

  @Ask() create(): string {
    const id = randomUUID();
    this.#rooms.set(id, new Room(id));
    return id;
  }

  @Ask() close(id: string): void {
    if (!this.#rooms.delete(id)) throw new Closed(id);
  }

  @Ask() move(id: string): number {
    const move = (this.moves[id] ?? 0) + 1;
    this.moves[id] = move;
    this.emit("moved", id, move);
    return move;
  }

  @Ask() async sit(id: string, user: string, connection: Connection): Promise<boolean> {
    const name = await this.directory.nameOf(user);
    const seats = this.#rooms.get(id)?.seats ?? [];
    const isNew = !seats.includes(connection);
    if (isNew) seats.push(connection);
    for (const seat of seats) sink(seat).send(`${name} sits`);
    return isNew;
  }

  @Ask() pay(id: string, price: Money): Money {
    const room = this.#rooms.get(id);
    if (room === undefined) throw new Closed(id);
    room.pot = room.pot.plus(price);
    this.emit("paid", room.pot);
    return room.pot;
  }

  @Ask() later(id: string, milliseconds: number, done: (saved: string) => void): void {
    setTimeout(() => void this.store.save(id).then(done).catch(console.error), milliseconds);
  }

  @Ask() tick(id: string): void {
    const room = this.#rooms.get(id);
    if (room !== undefined) room.timer = setInterval(() => room.seats.length, 5);
  }

  @Ask() failLater(id: string): void {
    setTimeout(() => {
      throw new Closed(id);
    });
  }

  @Ask() async defer(id: string): Promise<void> {
    await Promise.resolve();
    await Promise.resolve();
    this.moves[id] = 100;
  }

  @Ask() spin(milliseconds: number): boolean {
    const end = Date.now() + milliseconds;
    while (Date.now() < end);
    return true;
  }

  @Ask() note(id: string): void {
    exported.info({ id, error: new Closed(id) });
    hidden.labels(id).inc();
    console.log(`noted ${id}`);
  }

  @Ask() tag(id: string, name: string): { names: string[]; seen: Set<string> } {
    const found = this.tags.getOrInsert(id, { names: [], seen: new Set() });
    found.names.push(name);
    return found;
  }

  @Ask() async draw(id: string, show: (board: Board) => void | Promise<void>): Promise<Board> {
    const board = this.boards.getOrInsert(id, { since: new Date(0), cells: new Uint8Array(4) });
    this.emit("drawn", board, [1]);
    await show(board);
    return board;
  }

  @Ask() tagsOf(id: string): { names?: string[]; seen?: Set<string> }[] {
    return [{ ...this.tags.get(id) }];
  }

  /** Returns the mark that the group had before. */
  @Ask() mark(id: string, group: string, isLater = false): number | undefined {
    const groups: { [group: string]: { mark?: number } } = {};
    const found = (groups[group] ??= {});
    const { mark } = found;
    const write = (): void => void (found.mark = this.#rooms.get(id)?.seats.length ?? 0);
    if (isLater) queueMicrotask(write);
    else write();
    return mark;
  }

  @Ask() hash(id: string, done: (hash: string) => void): void {
    pbkdf2(id, "salt", 300_000, 8, "sha256", (_, hash) => sink(done)(hash.toString("hex")));
  }

  @Ask() async fetch(id: string, load: () => Promise<number>): Promise<void> {
    this.moves[id] = await load();
  }

  @Ask() async lock(id: string, work: () => void): Promise<number> {
    await Promise.all([Promise.resolve().then(work)]);
    return this.moves[id] ?? 0;
  }

  @Ask() run(id: string, work: () => void): void {
    this.moves[id] = 0;
    return work();
  }

  @Ask() announce(text: string): void {
    for (const room of this.#rooms.values()) for (const seat of room.seats) sink(seat).send(text);
  }

  @Ask() play(id: string): void {
    const player = { wins: 0 };
    this.games.set(id, { players: [{ wins: 0 }, player], turn: player });
  }

  @Ask() deal(id: string, players: number): { players: { id: string }[]; turn: { id: string }; summary: Summary } {
    const turn = { id };
    return { players: [...Array.from({ length: players }, () => ({ id })), turn], turn, summary: new Summary() };
  }

  @Ask() sumTurns(): number {
    return [...this.games.values()].reduce((sum, game) => sum + game.players.indexOf(game.turn), 0);
  }

  @Ask() lobby(): { id: string; seats: number }[] {
    return [...this.#rooms.values()].map((room) => ({ id: room.id, seats: room.seats.length }));
  }

  @Ask() summarise(id: string): Summary {
    const summary = new Summary();
    summary.size = this.#rooms.get(id)?.seats.length ?? -1;
    return summary;
  }

  @Ask() count(): number {
    return this.#rooms.size;
  }

  @Ask() busiest(limit: number): [string, number][] {
    return Object.entries(this.moves)
      .sort((a, b) => b[1] - a[1])
      .slice(0, limit);
  }

  @Ask() closeEmpty(): void {
    for (const [id, room] of this.#rooms) if (room.seats.length === 0) this.#rooms.delete(id);
  }
}
