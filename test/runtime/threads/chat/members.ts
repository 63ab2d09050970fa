/** A durable service with sinks and errors. */
import { channel } from "node:diagnostics_channel";
import { EventEmitter } from "node:events";
import { InvalidArgumentError } from "commander";
import { Ask, Durable, port, pure, Service, sink } from "riven";

/** Only the application reads its copy. */
export const heard: unknown[] = [];
export const printer = { hear: (line: unknown): void => void heard.push(line) };

const logger = (scope: string) => ({
  info: (line: unknown): void => printer.hear([scope, line]),
  child: (name: string) => logger(name),
});

export const log = sink(logger("top"));
export const audit = log.child("audit");
export const metrics = { joins: sink({ inc: (): void => printer.hear("join") }) };
const hidden = sink({ inc: (): void => printer.hear("hidden") });
/** The component has a copy of this. */
const channels = { joined: sink(channel("joined")) };

export function countHidden(): void {
  hidden.inc();
}

export class Banned extends Error {
  readonly #reason = "a secret";

  constructor(readonly member: { readonly tags: ReadonlySet<string> }) {
    super("banned");
  }

  get reason(): string {
    return this.#reason;
  }
}

const validate = pure((name: string): boolean => {
  if (name === "") throw new AggregateError([new InvalidArgumentError("empty")], "invalid");
  return true;
});

@Service({ borrows: ["swap"] })
export class Members extends EventEmitter<{ failed: [Error] }> {
  @Durable() private readonly members = new Map<string, { aliases: string[]; tags: Set<string> }>();
  private readonly own = log.child("field");
  private readonly mail = port<{ send(to: string): Promise<void> }>("mail");

  @Ask() join(name: string): void {
    const member = { aliases: [name], tags: new Set([name]) };
    this.members.set(name, member);
    metrics.joins.inc();
    audit.info(name);
    countHidden();
    channels.joined.publish(name);
  }

  @Ask() show(name: string): void {
    this.own.info(this.members.get(name));
  }

  @Ask() shout(name: string, loud: boolean): boolean {
    log.info(loud ? "!".repeat(9_000_000) : "!");
    return this.members.has(name);
  }

  @Ask() swap(name: string, other: string): void {
    const member = this.members.get(name);
    this.own.info("swap");
    if (member !== undefined) this.members.set(other, { aliases: [name], tags: new Set(member.tags) });
  }

  @Ask() clear(): void {
    log.info("clear");
    this.members.clear();
  }

  @Ask() ban(name: string): void {
    const member = this.members.get(name);
    if (member !== undefined) throw new RangeError(name, { cause: new Banned(member) });
  }

  @Ask() check(name: string): boolean {
    return validate(name) && this.members.has(name);
  }

  @Ask() complain(name: string): void {
    if (!this.members.has(name)) this.emit("failed", new RangeError(name, { cause: new TypeError("unknown") }));
  }

  @Ask() async greet(name: string): Promise<void> {
    if (this.members.has(name)) await this.mail.send(name);
  }
}
