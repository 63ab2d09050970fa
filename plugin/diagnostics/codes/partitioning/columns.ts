import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Messages and the columns that they would be routed by. */
export const columnCodes = {
  RVN304: {
    name: "other-key",
    severity: "error",
    group: "partitioning",
    title: "Messages would be routed by another key than the state is kept under.",
    explanation:
      "Messages that concern one entry have to meet on one partition. Routed by something else they are scattered: the votes for one " +
      "ballot never meet when they are routed by the voter.",
    help: "Partition by the column that the state is kept under.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Voter {
          abstract counted(m: { ballot: string; votes: number }): void;
        }

        @Role()
        export class Station {
          private readonly votes = new Map<string, number>();

          @On() vote(m: { ballot: string; name: string }, from: Ref<Voter>): void {
            const votes = (this.votes.get(m.ballot) ?? 0) + 1;
            this.votes.set(m.ballot, votes);
            from.counted({ ballot: m.ballot, votes });
          }
        }
      `,
      wrong: { plan: `plan(Station, { main: { by: "name", into: 2 } })` },
      right: { plan: `plan(Station, { main: { by: "ballot", into: 2 } })` },
      run: { client: { request: `this.station.vote({ ballot: "b", name: ["ann", "bob", "cat"][n % 3] });` } },
    }),
  },
  RVN305: {
    name: "missing-key-column",
    severity: "error",
    group: "partitioning",
    title: "A message does not carry the column that it would have to be routed by.",
    explanation:
      "The sender of a message computes its partition, from what is in the message. A handler that touches spread state can therefore " +
      "only be called with the key.",
    help: "Add the column to the message and let its senders fill it. It must agree with what the state is kept under.",
    example: exampleOf({
      plan: `plan(Store, { main: { by: "key", into: 2 } })`,
      wrong: {
        protocol: store({
          pending: "Map<number, string>()",
          on: "m.seq",
          saved: "seq: number",
          forward: "{ seq: m.seq }",
        }),
      },
      right: {
        protocol: store({
          pending: "Map<string, string>()",
          on: "m.key",
          saved: "key: string; seq: number",
          forward: "{ key: m.key, seq: m.seq }",
        }),
      },
      run: { client: { request: `this.store.write({ key: "abcd"[n % 4], seq: n });` } },
    }),
  },
  RVN307: {
    name: "key-from-state",
    severity: "error",
    group: "partitioning",
    title: "The key of the state is itself read from state.",
    explanation:
      "Which entry is meant turns out only after the message has arrived, on a partition that was chosen without knowing it.",
    help: "Let the message carry the key.",
    example: exampleOf({
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Worker {
            abstract progress(m: { steps: number }): void;
          }

          @Role()
          export class Foreman {
            private readonly jobs = new Map<string, string>();
            private readonly steps = new Map<string, number>();

            @On() report(m: { worker: string }, from: Ref<Worker>): void {
              const job = this.jobs.get(m.worker) ?? "sweeping";
              const steps = (this.steps.get(job) ?? 0) + 1;
              this.steps.set(job, steps);
              from.progress({ steps });
            }

            @On() assign(m: { worker: string; job: string }): void {
              this.jobs.set(m.worker, m.job);
            }
          }
        `,
        plan: `plan(Foreman, { main: { by: "worker", into: 2 } })`,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Worker {
            abstract progress(m: { steps: number }): void;
          }

          @Role()
          export class Foreman {
            private readonly steps = new Map<string, number>();

            @On() report(m: { worker: string; job: string }, from: Ref<Worker>): void {
              const steps = (this.steps.get(m.job) ?? 0) + 1;
              this.steps.set(m.job, steps);
              from.progress({ steps });
            }
          }
        `,
        plan: `plan(Foreman, { main: { by: "job", into: 2 } })`,
      },
      run: {
        client: { request: `this.foreman.report({ worker: ["ann", "bob", "cat"][n % 3] });` },
        rightClient: { request: `this.foreman.report({ worker: "ann", job: ["sweeping", "baking"][n % 2] });` },
      },
    }),
  },
  RVN310: {
    name: "not-a-key",
    severity: "error",
    group: "partitioning",
    title: "The key column has a type that cannot be a key.",
    explanation:
      "Keys are strings, numbers, bigints and booleans. Objects that look alike are different objects once they have travelled, so they are not equal.",
    help: "Partition by a column inside it.",
    scenario: {
      participants: ["customer-1", "shop"],
      steps: [
        { at: "customer-1", notes: ['looks for the partition of { id: "a" }', "throws: an object is no key"] },
        { from: "customer-1", to: "shop", message: 'add({ order: { id: "a" } }), which never leaves' },
      ],
      outcome: "As it is written, the protocol answers with placed({ articles: 1 }).",
    },
    notShown:
      "No run shows what comes of it, because no message gets as far as a partition: an object chooses none, and the sender throws.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Customer {
          abstract placed(m: { articles: number }): void;
        }

        @Role()
        export class Shop {
          private readonly articles = new Map<string, number>();

          @On() add(m: { order: { id: string } }, from: Ref<Customer>): void {
            const articles = (this.articles.get(m.order.id) ?? 0) + 1;
            this.articles.set(m.order.id, articles);
            from.placed({ articles });
          }
        }
      `,
      wrong: { plan: `plan(Shop, { main: { by: "order", into: 2 } })` },
      right: { plan: `plan(Shop, { main: { by: "order.id", into: 2 } })` },
    }),
  },
  RVN311: {
    name: "optional-key",
    severity: "error",
    group: "partitioning",
    title: "The key column may be missing.",
    explanation:
      "A message without its key cannot be routed. That the column is always there has to follow from its type.",
    help: "Make the column required, or handle messages without it elsewhere.",
    example: exampleOf({
      plan: `plan(Shop, { main: { by: "group", into: 2 } })`,
      wrong: { protocol: groups("group?: string", `m.group ?? "none"`) },
      right: { protocol: groups("group: string", "m.group") },
      run: {
        client: { request: `this.shop.enter(n % 2 === 0 ? {} : { group: "none" });` },
        rightClient: { request: `this.shop.enter({ group: "none" });` },
      },
    }),
  },
  RVN316: {
    name: "nothing-to-spread-by",
    severity: "error",
    group: "partitioning",
    title: "The component has no message that could be routed by a key.",
    explanation: "Everything would go to the first partition, and the others would be idle.",
    help: "Leave out `into`, or add a column that says what a message is about.",
    scenario: {
      participants: ["clock, partition 0", "listener-1", "clock, partition 1"],
      steps: [
        { at: "clock, partition 0", notes: ["timer tick", "sets ticks to 1"] },
        { from: "clock, partition 0", to: "listener-1", message: "time({ ticks: 1 })" },
        { at: "clock, partition 1", notes: ["never has anything to do"] },
      ],
      outcome: "One process does all the work, as before.",
    },
    notShown:
      "No run shows anything wrong: the example does what it did before, in two processes, of which one has nothing to do.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Listener {
          abstract time(m: { ticks: number }): void;
        }

        @Role()
        export class Clock {
          private ticks = 0;
          private readonly listeners = peers(() => Listener);

          @Every(1000) tick(): void {
            this.ticks += 1;
            for (const listener of this.listeners) listener.time({ ticks: this.ticks });
          }
        }
      `,
      wrong: { plan: `plan(Clock, { main: { into: 2 } })` },
      right: { plan: `plan(Clock, { main: {} })` },
    }),
  },
} as const satisfies { readonly [code: `RVN3${number}`]: DiagnosticEntry };

/** Writes go to a disk, which acknowledges them. */
function store(differs: {
  readonly pending: string;
  readonly on: string;
  readonly saved: string;
  readonly forward: string;
}): string {
  return ts`
    @Role({ external: true })
    export abstract class Client {
      abstract stored(m: { seq: number }): void;
    }

    @Role()
    export class Store {
      private readonly pending = new ${differs.pending};
      private readonly clients = peers(() => Client);
      private readonly disks = peers(() => Disk);

      @On() write(m: { key: string; seq: number }, from: Ref<Client>): void {
        this.pending.set(${differs.on}, from.id);
        for (const disk of this.disks) disk.save(${differs.forward});
      }

      @On() saved(m: { ${differs.saved} }): void {
        const client = this.pending.get(${differs.on});
        if (client !== undefined) this.clients.at(client).stored({ seq: m.seq });
      }
    }

    @Role()
    export class Disk {
      @On() save(m: { ${differs.saved} }, from: Ref<Store>): void {
        from.saved(m);
      }
    }
  `;
}

function groups(column: string, group: string): string {
  return ts`
    @Role({ external: true })
    export abstract class Guest {
      abstract seated(m: { guests: number }): void;
    }

    @Role()
    export class Shop {
      private readonly guests = new Map<string, number>();

      @On() enter(m: { ${column} }, from: Ref<Guest>): void {
        const group = ${group};
        const guests = (this.guests.get(group) ?? 0) + 1;
        this.guests.set(group, guests);
        from.seated({ guests });
      }
    }
  `;
}
