import { Ask, Service } from "riven";

interface Visit {
  readonly page: number;
  seenAt: number;
}

class Registry {
  private readonly visits = new Map<string, Visit>();

  note(user: string, page: number): void {
    this.visits.set(user, { page, seenAt: page });
  }

  expire(before: number): void {
    for (const [user, visit] of this.visits) if (visit.seenAt < before) this.visits.delete(user);
  }
}

class History {
  private readonly visits = new Map<number, Visit>();

  note(page: number): void {
    this.visits.set(page, { page, seenAt: page });
  }

  countSince(since: number): number {
    let count = 0;
    for (const visit of this.visits.values()) if (visit.seenAt >= since) count++;
    return count;
  }
}

/** Holds partitioned entries in a field and in a helper object, and further entries below one key. */
@Service({ by: "user", hosted: true })
export class Sessions {
  private readonly visits = new Map<string, Visit>();
  private readonly registry = new Registry();
  private readonly histories = new Map<string, History>();

  @Ask() visit(user: string, page: number): void {
    this.visits.set(user, { page, seenAt: page });
    this.registry.note(user, page);
  }

  @Ask() browse(user: string, page: number): void {
    let history = this.histories.get(user);
    if (history === undefined) this.histories.set(user, (history = new History()));
    history.note(page);
  }

  @Ask() expireVisits(before: number): void {
    for (const [user, visit] of this.visits) if (visit.seenAt < before) this.visits.delete(user);
  }

  @Ask() expireRegistry(before: number): void {
    this.registry.expire(before);
  }

  @Ask() countPages(user: string, since: number): number {
    return this.histories.get(user)?.countSince(since) ?? 0;
  }
}
