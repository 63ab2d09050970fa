/** Hosts a role whose handlers run whatever a test gives them. */
import { After, Durable, Every, GrowSet, On, Role, Tally, timers, type Ref } from "../../../decorators/index.ts";
import type { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { createHost, type HostOptions } from "../../support/observedHost.ts";
import type { OwnershipError } from "../../../runtime/host/ownershipError.ts";
import type { RoleRoutes } from "../../../runtime/wire/routing/routingTable.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { messageTo } from "../../support/messages.ts";

export type Action = (node: Probe) => unknown;

let action: Action = () => undefined;

@Role({ external: true })
abstract class Asker {
  abstract answered(m: { value: unknown }): void;
}

class Idle extends Asker {
  request(): undefined {
    return undefined;
  }
  answered(): void {}
}

@Role()
export class Probe {
  @Durable() map = new Map<unknown, { n: number }>();
  @Durable() record: Record<string, Record<string, unknown>> = {};
  set = new Set<unknown>();
  array: number[] = [0, 0, 0, 0, 0, 0, 0, 0];
  /** The entries are distinct, but share one list. */
  slots = ((shared: string[]) => Array.from({ length: 8 }, () => ({ n: 0, shared })))([]);
  nested = new Map<string, Map<string, number>>();
  prefixed = new Map<string, number>();
  declared = new Map<string, number>();
  grown = new GrowSet<string>();
  votes = new Tally<string>();
  rack = { coats: new Map<string, number>(), hats: 0, label: "rack" };
  limit = 1;
  settings = { tags: ["a"], bytes: new Uint8Array(1), known: new Set(["a"]) };
  epoch = 0;
  members = new Map<string, { weight: number }>();
  ticks = 0;
  elsewhere = new Map<string, number>();
  readonly timers = timers<"due" | "other">();

  @On() keyed(_m: { key: unknown }, from: Ref<Asker>): void {
    from.answered({ value: "before" });
    from.answered({ value: action(this) });
  }

  @Every(1000) tick(): void {
    action(this);
  }

  @After("due") due(): void {}

  @After("other") other(): void {}
}

/** One incarnation of an instance of {@link Probe}, with everything that it has emitted. */
export class Stage {
  readonly answers: unknown[] = [];
  readonly failures: unknown[] = [];
  readonly violations: OwnershipError[] = [];
  readonly host: ComponentHost;
  readonly #from = { role: "Asker", id: "asker" };

  /** @param records The log, which a later stage may recover from. */
  constructor(
    routes?: RoleRoutes,
    options: Partial<HostOptions> & { readonly partition?: number; readonly checkOwnership?: boolean } = {},
    readonly records: Uint8Array[] = [],
  ) {
    const { partition = 0, checkOwnership = true } = options;
    const clients = { driver: Idle, nodes: ["asker"] };
    const definition = system({ name: "probe", roles: [instances(Probe, ["p"])], clients, checkOwnership });
    const rewritten = routes && { components: {}, routing: { roles: { Probe: routes } } };
    const deployment = deploy(definition, { rewritten });
    const instance = deployment.instances[partition];
    if (instance === undefined) throw new Error("There is no such partition.");
    this.host = createHost({
      deployment,
      instance,
      storage: () => ({
        recover: () => [...records],
        append: (record) => records.push(record),
        snapshot: (record) => records.splice(0, records.length, record),
        sync: (done) => done(),
      }),
      clock: { set: () => undefined, clear: () => undefined },
      emit: (sent) =>
        this.answers.push(...sent.map(({ payload }) => (decodePayload(payload) as { value: unknown }).value)),
      onFailure: ({ error }) => this.failures.push(error),
      onViolation: (error) => this.violations.push(error),
      onDeadLetter: ({ reason }) => this.failures.push(reason),
      ...options,
    });
  }

  /** Runs `act` in the handler of a message, and returns the answer, if one left. */
  ask(act: Action, key: unknown = ""): unknown {
    action = act;
    this.answers.length = 0;
    this.host.deliver(messageTo(this.host.instance, "keyed", this.#from, { key }));
    return this.answers.at(-1);
  }

  /** Runs `act` in the periodic timer. */
  tick(act: Action): void {
    action = act;
    this.host.fire("tick");
  }
}
