/** A durable service with events and handles. */
import { EventEmitter } from "node:events";
import { Ask, Durable, Every, Service, sink } from "riven";

export interface Connection {
  send(text: string): void;
}

export interface Archive {
  store(room: string, lines: number): Promise<{ readonly url: string }>;
}

interface ChatEvents {
  said: [room: string, line: { readonly number: number; readonly text: string }];
  open: [room: string];
  read: [lines: string[]];
}

@Service()
export class Chat extends EventEmitter<ChatEvents> {
  @Durable() private readonly lines = new Map<string, string[]>();
  private readonly members = new Map<string, Set<Connection>>();

  constructor(private readonly archive: Archive) {
    super();
  }

  @Ask() join(room: string, connection: Connection): void {
    this.members.set(room, (this.members.get(room) ?? new Set<Connection>()).add(connection));
  }

  @Ask() leave(room: string, connection: Connection): boolean {
    return this.members.get(room)?.delete(connection) ?? false;
  }

  @Ask() say(room: string, text: string): number {
    const lines = this.lines.get(room) ?? [];
    const number = lines.push(text);
    this.lines.set(room, lines);
    this.emit("said", room, { number, text });
    for (const connection of this.members.get(room) ?? []) sink(connection).send(text);
    return number;
  }

  @Ask() history(room: string, each: (text: string) => void): void {
    for (const text of this.lines.get(room) ?? []) sink(each)(text);
  }

  @Ask() read(room: string): { all: string[]; again: string[]; last: string[] } {
    const all = this.lines.get(room) ?? [];
    this.emit("read", all);
    return { all, again: all, last: all.slice(-1) };
  }

  @Ask() async save(room: string): Promise<string> {
    const { url } = await this.archive.store(room, this.lines.get(room)?.length ?? 0);
    return url;
  }
}

/** Its timer runs on every partition. */
@Service()
export class Lobby extends EventEmitter<Pick<ChatEvents, "open">> {
  @Durable() private readonly rooms = new Set<string>();

  @Ask() open(room: string): void {
    this.rooms.add(room);
  }

  @Every(20) announce(): void {
    for (const room of this.rooms) this.emit("open", room);
  }
}
