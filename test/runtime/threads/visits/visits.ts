/** The smallest service that is worth partitioning. */
import { Ask, Service } from "riven";

@Service()
export class Visits {
  private readonly counts = new Map<string, number>();

  @Ask() count(page: string): number {
    const count = (this.counts.get(page) ?? 0) + 1;
    this.counts.set(page, count);
    return count;
  }
}
