/** Reaches a port on every path that a call can take. */
import { After, Ask, Durable, Every, On, OnStart, Role, peer, port, sink, timers, type Ref } from "riven";

interface Audit {
  note(path: string, tenant: string): Promise<void>;
}

/** The test replaces `write` on the application's thread. */
export const printer = { write: (_line: string): void => undefined };
export const output = sink(printer);

@Role({ external: true, asks: ["confirm"] })
export abstract class Client {
  abstract confirm(m: { tenant: string }): Promise<void>;
  abstract changed(m: { tenant: string }): void;
}

@Role()
export class Shop {
  private readonly audit = port<Audit>("audit");
  private readonly archive = peer(() => Archive);
  @Durable() private readonly visits = new Map<string, number>();

  @Ask() async visit(m: { tenant: string }, from: Ref<Client>): Promise<void> {
    this.visits.set(m.tenant, (this.visits.get(m.tenant) ?? 0) + 1);
    output.write(m.tenant);
    await this.audit.note("at once", m.tenant);
    await this.audit.note("after an await", m.tenant);
    await from.confirm(m);
    from.changed(m);
    this.archive.store({ path: "through a message", tenant: m.tenant });
    setTimeout(() => void this.audit.note("from a timeout", m.tenant), 1);
  }

  @Ask() move(m: { tenant: string; to: string }): void {
    this.visits.set(m.to, this.visits.get(m.tenant) ?? 0);
    this.archive.store({ path: "from a loan", tenant: m.tenant });
  }

  @Ask() reset(m: { tenant: string }): void {
    this.visits.clear();
    this.archive.store({ path: "from a round", tenant: m.tenant });
  }
}

@Role()
export class Archive {
  private readonly audit = port<Audit>("audit");
  private readonly timers = timers<"reminder">();
  private queue: Promise<void> = Promise.resolve();
  private isDue = false;

  @OnStart() begin(): void {
    void this.audit.note("at the start", "none");
  }

  @Every(1) tick(): void {
    if (this.isDue) void this.audit.note("periodically", "none");
    this.isDue = false;
  }

  /** The work of one tenant resumes that of the next. */
  @On() store(m: { path: string; tenant: string }): void {
    this.queue = this.queue.then(() => this.audit.note(m.path, m.tenant));
  }

  @On() remind(m: { tenant: string }): void {
    this.isDue = true;
    this.timers.reminder.set(1, m.tenant);
  }

  @After("reminder") reminded(tenant: string): void {
    void this.audit.note("from a named timer", tenant);
  }
}
