/** A store whose answers show the configuration and the secret with which it runs. */
import { Ask, Durable, Role } from "riven";

@Role({ external: true })
export abstract class Client {}

@Role()
export class Store {
  @Durable() private readonly values = new Map<string, number>();

  constructor(
    private readonly motto: string,
    private readonly password: string,
  ) {}

  @Ask() put(m: { key: string; value: number }): void {
    this.values.set(m.key, m.value);
  }

  @Ask() get(m: { key: string; password: string }): { value: number; motto: string; isAdmitted: boolean } {
    return { value: this.values.get(m.key) ?? -1, motto: this.motto, isAdmitted: m.password === this.password };
  }
}
