/** One counter in several styles. Each command is one message to it and one message back. */
import { Ask, On, peer, Role, type Ref } from "../../decorators/index.ts";
import { instances, system, type SystemDefinition } from "../../runtime/index.ts";

interface Command {
  readonly key: string;
}

@Role({ external: true })
abstract class Caller {
  abstract counted(m: { count: number }): void;
}

@Role()
class Counter {
  private readonly counts = new Map<string, number>();
  private readonly timers = new Map<string, NodeJS.Timeout>();
  private wake: (() => void) | undefined;

  @On() synchronous(m: Command, from: Ref<Caller>): void {
    from.counted(this.count(m));
  }

  @On() clock(m: Command, from: Ref<Caller>): void {
    if (Date.now() > 0) from.counted(this.count(m));
  }

  @On() async await(m: Command, from: Ref<Caller>): Promise<void> {
    from.counted(await Promise.resolve(this.count(m)));
  }

  @On() timer(m: Command, from: Ref<Caller>): void {
    clearTimeout(this.timers.get(m.key));
    this.timers.set(
      m.key,
      setTimeout(() => this.counts.delete(m.key), 1e9),
    );
    from.counted(this.count(m));
  }

  /** Each command resumes its predecessor. */
  @On() async suspension(m: Command, from: Ref<Caller>): Promise<void> {
    this.wake?.();
    await new Promise<void>((resolve) => (this.wake = resolve));
    from.counted(this.count(m));
  }

  @Ask() ask(m: Command): { count: number } {
    return this.count(m);
  }

  private count({ key }: Command): { count: number } {
    const count = (this.counts.get(key) ?? 0) + 1;
    this.counts.set(key, count);
    return { count };
  }
}

export const STYLES = ["synchronous", "clock", "await", "timer", "suspension", "ask"] as const;

export function systemOf(style: (typeof STYLES)[number]): SystemDefinition {
  class Driver extends Caller {
    private readonly counter = peer(() => Counter);

    request(n: number): string | Promise<unknown> {
      return this.counter[style]({ key: String(n % 64) }) ?? "command";
    }

    counted(): string {
      return "command";
    }
  }
  return system({ name: style, roles: [instances(Counter, 1)], clients: { driver: Driver } });
}
