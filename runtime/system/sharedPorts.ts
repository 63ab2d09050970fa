/** The objects behind ports. The instances of a node share them, as the methods of the plain class do. */
import { printLogical, type LogicalAddress } from "../wire/address.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import { describeError } from "./errors.ts";
import type { Ports } from "./system.ts";

/** @throws Error when one of the ports has no factory. */
export function requireFactories(names: readonly string[], factories: Ports | undefined): void {
  const missing = names.find((name) => typeof factories?.[name] !== "function");
  if (missing === undefined) return;
  throw new Error(
    `The port ${missing} has no factory. Pass ports: { ${missing}: () => … } to service(), start() or system().`,
  );
}

export class SharedPorts {
  /** By a description of the node and the port. */
  readonly created = new Map<string, Promise<object>>();

  constructor(
    private readonly factories: Ports | undefined,
    private readonly log: (line: string) => void,
  ) {}

  get({ role, id }: LogicalAddress, port: string): Promise<object> {
    const subject = `${printLogical({ role, id })}: the port ${port}`;
    const known = this.created.get(subject);
    if (known !== undefined) return known;
    // The activation that has made the request may still be running, and would capture the factory's timers.
    // The object serves all requests, so it must not keep the context of the first.
    const create = (): object => this.factories?.[port]?.({ role, id }) ?? {};
    const created = inEmptyContext(() => Promise.resolve().then(create));
    this.created.set(subject, created);
    // The database may only be down for now, so the next call tries again.
    created.catch((error: unknown) => {
      this.created.delete(subject);
      this.log(`${subject} could not be created: ${describeError(error).message}`);
    });
    return created;
  }
}
