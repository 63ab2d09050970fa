/** The service in the guide to testing. */
import { Ask, Service } from "riven";

@Service()
export class Sessions {
  private readonly users = new Set<string>();

  @Ask() open(user: string): void {
    this.users.add(user);
    setTimeout(() => this.users.delete(user), 60_000);
  }

  @Ask() has(user: string): boolean {
    return this.users.has(user);
  }
}
