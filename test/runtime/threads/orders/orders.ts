/** One class that calls the application in every way, as a plain and as a hosted service. */
import { EventEmitter } from "node:events";
import { Ask, port, Service, sink } from "riven";

export interface Database {
  run(sql: string): void;
  insert(row: Row): Promise<void>;
}

export interface Row {
  readonly name: string;
  id?: number;
}

export interface Log {
  info(line: string): void;
}

export class Desk extends EventEmitter<{ line: [order: string, line: number] }> {
  private readonly totals = new Map<string, number>();
  private readonly watchers = new Map<string, Set<Log>>();
  private readonly rows = port<{ insert(row: Row): Promise<void> }>("rows");
  private readonly log: Log;

  constructor(log: Log) {
    super();
    this.log = sink(log);
  }

  @Ask() async place(order: string, total: number, db: Database): Promise<void> {
    // oxlint-disable-next-line typescript/await-thenable, typescript/no-confusing-void-expression -- a thread must wait
    await db.run(order);
    this.totals.set(order, total);
  }

  @Ask() note(order: string, total: number, db: Database): void {
    sink(db).run(order);
    this.log.info(order);
    this.totals.set(order, total);
  }

  @Ask() total(order: string): number | undefined {
    return this.totals.get(order);
  }

  /** Adds a watcher, or removes one that was there. */
  @Ask() toggle(order: string, watcher: Log): void {
    const watchers = this.watchers.get(order) ?? new Set<Log>();
    this.watchers.set(order, watchers);
    if (!watchers.delete(sink(watcher))) watchers.add(sink(watcher));
    for (const each of watchers) each.info(order);
  }

  @Ask() async create(order: string, db?: Database): Promise<number | undefined> {
    const row: Row = { name: order };
    await (db === undefined ? this.rows.insert(row) : db.insert(row));
    return row.id;
  }

  @Ask() list(order: string, lines: number): boolean {
    for (let line = 0; line < lines; line++) this.emit("line", order, line);
    return this.totals.has(order);
  }

  /** Emits for ever, and counts the events in the total. */
  @Ask() flood(order: string): void {
    const burst = (): void => {
      for (let line = 0; line < 100; line++) this.emit("line", order, this.totals.get(order) ?? 0);
      this.totals.set(order, (this.totals.get(order) ?? 0) + 100);
    };
    setInterval(burst, 1);
  }

  @Ask() print(order: string): void {
    console.warn("order %s", order, { isOpen: true });
    console.error(new Map([[order, 1]]));
  }
}

@Service()
export class Orders extends Desk {}

@Service({ hosted: true })
export class HostedOrders extends Desk {}
