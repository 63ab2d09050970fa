import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** The order of messages, and what survives a crash: both belong to a node, and not to two of its components. */
export const orderAndCrashCodes = {
  RVN210: {
    name: "fifo-senders-apart",
    severity: "error",
    group: "decoupling",
    title: "Messages to a @Fifo handler would leave from different components.",
    explanation:
      "A `@Fifo` handler relies on the order in which one node sends to it. That order exists on one channel. Messages that leave from " +
      "several components, or that are forwarded to one before they leave, overtake each other.",
    help:
      "Keep everything that sends to the `@Fifo` handlers of a role in one component, and do not forward such sends; or let the receiver put the " +
      "messages in order itself.",
    example: exampleOf({
      plan: `plan(Primary, { shipper: { moves: ["put -> Replica.apply"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract applied(m: { entry: number; after: number }): void;
          }

          @Role()
          export class Primary {
            private entries = 0;
            private readonly replicas = peers(() => Replica);

            @On() put(_m: object, from: Ref<Client>): void {
              this.entries += 1;
              const entry = this.entries;
              for (const replica of this.replicas) replica.apply({ entry, client: from.id });
            }
          }

          @Role()
          export class Replica {
            private last = 0;
            private readonly clients = peers(() => Client);

            @On() @Fifo() apply(m: { entry: number; client: string }): void {
              this.clients.at(m.client).applied({ entry: m.entry, after: this.last });
              this.last = m.entry;
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Client {
            abstract applied(m: { entry: number; after: number }): void;
          }

          @Role()
          export class Primary {
            private entries = 0;
            private readonly replicas = peers(() => Replica);

            @On() put(_m: object, from: Ref<Client>): void {
              this.entries += 1;
              const entry = this.entries;
              for (const replica of this.replicas) replica.apply({ entry, client: from.id });
            }
          }

          @Role()
          export class Replica {
            private last = 0;
            private readonly clients = peers(() => Client);

            @On() apply(m: { entry: number; client: string }): void {
              this.clients.at(m.client).applied({ entry: m.entry, after: m.entry - 1 });
              this.last = Math.max(this.last, m.entry);
            }
          }
        `,
      },
      run: { client: { request: `this.primary.put({});` } },
    }),
  },
  RVN211: {
    name: "fifo-handlers-apart",
    severity: "error",
    group: "decoupling",
    title: "@Fifo handlers of one class would run in different components.",
    explanation:
      "The messages of one sender to the `@Fifo` handlers of a class are ordered among each other. When two of these handlers run in " +
      "two processes, nothing orders their messages.",
    help: "Move all `@Fifo` handlers of the class together, or drop `@Fifo` where the order does not matter.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Painter {
          abstract drawn(m: { strokes: number }): void;
          abstract shown(m: { title: string }): void;
          abstract visited(m: { visits: number }): void;
        }

        @Role()
        export class Screen {
          private title = "untitled";
          private strokes = 0;
          private visits = 0;

          @On() @Fifo() begin(m: { title: string }): void {
            this.title = m.title;
          }

          @On() @Fifo() draw(_m: object, from: Ref<Painter>): void {
            this.strokes += 1;
            from.drawn({ strokes: this.strokes });
          }

          @On() show(_m: object, from: Ref<Painter>): void {
            from.shown({ title: this.title });
          }

          @On() visit(_m: object, from: Ref<Painter>): void {
            this.visits += 1;
            from.visited({ visits: this.visits });
          }
        }
      `,
      wrong: { plan: `plan(Screen, { canvas: { moves: ["draw"] } })` },
      right: { plan: `plan(Screen, { canvas: { moves: ["begin", "draw", "show"] } })` },
      run: {
        client: {
          request: `this.screen.begin({ title: "Dawn" }); this.screen.draw({});`,
          drawn: `this.screen.show({});`,
        },
      },
    }),
  },
  RVN213: {
    name: "durability-apart",
    severity: "error",
    group: "decoupling",
    title: "A durable write would happen in another component than the answer that relies on it.",
    explanation:
      "No message of a handler leaves before what the handler wrote to `@Durable()` fields and journals is on stable storage. " +
      "Within a component the runtime sees to that. If the record is made in one component and the answer leaves from another one, a crash " +
      "between the two leaves somebody with a promise that the node does not remember: a participant that has voted yes comes back " +
      "without the record and aborts, while the coordinator commits.",
    help: "Keep the record and the answer in one component. Or hold messages back until the other component has written (`hold: true`).",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Coordinator {
          abstract voted(m: { id: string }): void;
        }

        @Role()
        export class Participant {
          @Durable() private readonly prepared = new Set<string>();

          @On() prepare(m: { id: string }, from: Ref<Coordinator>): void {
            this.prepared.add(m.id);
            from.voted({ id: m.id });
          }
        }
      `,
      wrong: { plan: `plan(Participant, { archive: { moves: ["prepared"] } })` },
      right: { plan: `plan(Participant, { main: { by: "id", into: 3 } })` },
      run: { client: { request: `this.participant.prepare({ id: "t" + n });` }, faults: true },
    }),
  },
  RVN214: {
    name: "recovery-apart",
    severity: "error",
    group: "decoupling",
    title: "A recovery handler would use state that belongs to another component.",
    explanation:
      "An `@OnRecover` handler goes through the state that has survived the crash. In a component of its own, or in one with only a part of that state, " +
      "it finds nothing where the other component has something: nothing is sent again, and no timer is armed again.",
    help: "Keep it together with the handlers of the state that it uses, or write a recovery handler for each part.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Customer {
          abstract remembered(m: { order: string }): void;
          abstract open(m: { visits: number }): void;
        }

        @Role()
        export class Shop {
          private visits = 0;
          @Durable() private readonly pending = new Map<string, string>();
          private readonly customers = peers(() => Customer);

          @On() visit(_m: object, from: Ref<Customer>): void {
            this.visits += 1;
            from.open({ visits: this.visits });
          }

          @On() order(m: { order: string }, from: Ref<Customer>): void {
            this.pending.set(m.order, from.id);
          }

          @OnRecover() resume(): void {
            for (const [order, customer] of this.pending) this.customers.at(customer).remembered({ order });
          }
        }
      `,
      wrong: { plan: `plan(Shop, { resumer: { moves: ["resume"] } })` },
      right: { plan: `plan(Shop, { orders: { moves: ["order", "resume"] } })` },
      run: { client: { request: `this.shop.order({ order: "o" + n });` }, faults: true },
    }),
  },
  RVN228: {
    name: "start-apart",
    severity: "error",
    group: "decoupling",
    title: "A start or recovery handler would be split.",
    explanation:
      "`@OnStart` and `@OnRecover` run before anything else in their node. What they forward arrives at another component at some time, perhaps after " +
      "messages that should have found it.",
    help: "Write one such handler for each component, and move each as a whole.",
    example: exampleOf({
      plan: `plan(House, { rooms: { moves: ["rooms", "enter"] } })`,
      wrong: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Guest {
            abstract entered(m: { known: boolean }): void;
            abstract counted(m: { guests: number }): void;
          }

          @Role()
          export class House {
            private guests = 0;
            private readonly rooms = new Set<string>();

            @OnStart() open(): void {
              this.guests = 1;
              this.rooms.add("lobby");
            }

            @On() enter(m: { room: string }, from: Ref<Guest>): void {
              from.entered({ known: this.rooms.has(m.room) });
            }

            @On() count(_m: object, from: Ref<Guest>): void {
              this.guests += 1;
              from.counted({ guests: this.guests });
            }
          }
        `,
      },
      right: {
        protocol: ts`
          @Role({ external: true })
          export abstract class Guest {
            abstract entered(m: { known: boolean }): void;
            abstract counted(m: { guests: number }): void;
          }

          @Role()
          export class House {
            private guests = 0;
            private readonly rooms = new Set<string>();

            @OnStart() greet(): void {
              this.guests = 1;
            }

            @OnStart() open(): void {
              this.rooms.add("lobby");
            }

            @On() enter(m: { room: string }, from: Ref<Guest>): void {
              from.entered({ known: this.rooms.has(m.room) });
            }

            @On() count(_m: object, from: Ref<Guest>): void {
              this.guests += 1;
              from.counted({ guests: this.guests });
            }
          }
        `,
      },
      run: { client: { request: `this.house.enter({ room: "lobby" });` } },
    }),
  },
  RVN240: {
    name: "fifo-handler-parked",
    severity: "error",
    group: "decoupling",
    title: "Messages to a @Fifo handler would be parked.",
    explanation:
      "A component that receives its state in any order parks a message until the entry that its handler needs has arrived. A parked " +
      "message looks like a slow one. A message to a `@Fifo` handler cannot be slower than the later ordered messages of its sender, " +
      "so parking it would reorder them.",
    help:
      "Remove `@Fifo` from the handler if its order does not matter. Or add `hold: true` to the component: its state then arrives " +
      "before any reply leaves, and no message is parked.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Buyer {
          abstract receipt(m: { number: number }): void;
          abstract shipped(m: { order: string }): void;
        }

        @Role()
        export class Shop {
          private payments = 0;
          private readonly paid = new Set<string>();

          @On() pay(m: { order: string }, from: Ref<Buyer>): void {
            this.payments += 1;
            from.receipt({ number: this.payments });
            this.paid.add(m.order);
          }

          @On() @Fifo() ship(m: { order: string }, from: Ref<Buyer>): void {
            if (this.paid.has(m.order)) from.shipped({ order: m.order });
          }
        }
      `,
      wrong: { plan: `plan(Shop, { shipping: { moves: ["paid", "ship"] } })` },
      right: { plan: `plan(Shop, { shipping: { moves: ["paid", "ship"], hold: true } })` },
      run: { client: { request: `this.shop.pay({ order: "o" });`, receipt: `this.shop.ship({ order: "o" });` } },
    }),
  },
} as const satisfies { readonly [code: `RVN2${number}`]: DiagnosticEntry };
