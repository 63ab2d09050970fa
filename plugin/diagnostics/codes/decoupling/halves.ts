import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

/** Handlers that would be split together with the state that they use. */
export const halfCodes = {
  RVN215: {
    name: "stale-after-answer",
    severity: "error",
    group: "decoupling",
    title: "A message could overtake a change that its sender knows of already.",
    explanation:
      "One component forwards a change to another one and also tells somebody. Whoever is told may send a message because of it, and that message " +
      "may reach the other component before the change does: a subscriber whose subscription was confirmed misses what is published next. " +
      "The diagnostic names the way that leads from the message that leaves to the one that comes too early.",
    help: "Hold the messages back until the other component has applied the change (`hold: true` in the plan), or keep the two handlers in one component.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Reader {
          abstract subscribed(m: { topic: string }): void;
          abstract published(m: { readers: number }): void;
        }

        @Role()
        export class Broker {
          private readonly topics = new Map<string, Set<string>>();

          @On() subscribe(m: { topic: string }, from: Ref<Reader>): void {
            const readers = this.topics.get(m.topic) ?? new Set<string>();
            this.topics.set(m.topic, readers.add(from.id));
            from.subscribed(m);
          }

          @On() publish(m: { topic: string }, from: Ref<Reader>): void {
            from.published({ readers: this.topics.get(m.topic)?.size ?? 0 });
          }
        }
      `,
      wrong: { plan: `plan(Broker, { publisher: { moves: ["publish"] } })` },
      right: { plan: `plan(Broker, { publisher: { moves: ["publish"], hold: true } })` },
      run: { client: { request: `this.broker.subscribe({ topic: "news" });`, subscribed: `this.broker.publish(m);` } },
    }),
  },
  RVN216: {
    name: "halves-depend-on-each-other",
    severity: "error",
    group: "decoupling",
    title: "The part that stays and the part that moves would each need the other's state.",
    explanation:
      "A split sends information one way. If what stays looks at a field that goes, or what goes looks at one that stays, each would look at a field " +
      "of its own, which nobody there writes. A check in one component and the act that it protects in another one is of this kind.",
    help: "Move all that uses the field, or none of it. What is only passed on may be read into a variable before: it travels.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Customer {
          abstract sold(m: { sales: number }): void;
          abstract welcome(m: { visits: number }): void;
        }

        @Role()
        export class Shop {
          private visits = 0;
          private sales = 0;
          private readonly stock = new Map<string, number>([["pen", 1]]);

          @On() visit(_m: object, from: Ref<Customer>): void {
            this.visits += 1;
            from.welcome({ visits: this.visits });
          }

          @On() buy(m: { article: string }, from: Ref<Customer>): void {
            const left = this.stock.get(m.article) ?? 0;
            if (left > 0) {
              this.stock.set(m.article, left - 1);
              this.sales += 1;
            }
            from.sold({ sales: this.sales });
          }
        }
      `,
      wrong: { plan: `plan(Shop, { store: { moves: ["stock"] } })` },
      right: { plan: `plan(Shop, { store: { moves: ["buy"] } })` },
      run: { client: { request: `this.shop.buy({ article: "pen" });` } },
    }),
  },
  RVN226: {
    name: "nothing-stays-of-handler",
    severity: "error",
    group: "decoupling",
    title: "Everything that a handler does would move, and the plan does not name it.",
    explanation:
      "The plan moves a handler, and with it the state that it uses. Another handler does nothing but change that state: moved away, it would only " +
      "pass its messages on. That the other handler goes too is probably what is meant, and then the plan should say so.",
    help: "Name that handler in `moves` too, or name the field.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Reader {
          abstract subscribed(m: { topic: string }): void;
          abstract published(m: { readers: number }): void;
        }

        @Role()
        export class Broker {
          private readonly topics = new Map<string, Set<string>>();

          @On() subscribe(m: { topic: string }, from: Ref<Reader>): void {
            const readers = this.topics.get(m.topic) ?? new Set<string>();
            this.topics.set(m.topic, readers.add(from.id));
            from.subscribed(m);
          }

          @On() leave(m: { topic: string }, from: Ref<Reader>): void {
            this.topics.get(m.topic)?.delete(from.id);
          }

          @On() publish(m: { topic: string }, from: Ref<Reader>): void {
            from.published({ readers: this.topics.get(m.topic)?.size ?? 0 });
          }
        }
      `,
      wrong: { plan: `plan(Broker, { publisher: { moves: ["publish"], hold: true } })` },
      right: { plan: `plan(Broker, { publisher: { moves: ["publish", "leave"], hold: true } })` },
      run: {
        client: {
          request: `this.broker.subscribe({ topic: "news" });`,
          subscribed: `this.broker.leave(m); this.broker.publish(m);`,
        },
      },
    }),
  },
  RVN227: {
    name: "no-single-sequence",
    severity: "error",
    group: "decoupling",
    title: "A component would need an order among messages that have none.",
    explanation:
      "What one component forwards arrives in the order in which it was forwarded. From two components there is no common order: of two changes to " +
      "one entry either may come last. And where two components are waited for, one of them may know already what the other has yet to hear.",
    help: "Let everything that the component is told come from one component.",
    example: exampleOf({
      protocol: ts`
        @Role({ external: true })
        export abstract class Reader {
          abstract found(m: { title: string; inCatalogue: boolean }): void;
          abstract lent(m: { title: string; onShelf: boolean }): void;
        }

        @Role()
        export class Library {
          private bought = 0;
          private readonly catalogue = new Set<string>();
          private readonly shelf = new Set<string>();

          @On() buy(m: { title: string }): void {
            this.bought += 1;
            this.catalogue.add(m.title);
            this.shelf.add(m.title);
          }

          @On() find(m: { title: string }, from: Ref<Reader>): void {
            from.found({ title: m.title, inCatalogue: this.catalogue.has(m.title) });
          }

          @On() lend(m: { title: string }, from: Ref<Reader>): void {
            from.lent({ title: m.title, onShelf: this.shelf.has(m.title) });
          }
        }
      `,
      wrong: { plan: `plan(Library, { search: { moves: ["find"] }, desk: { moves: ["lend"] } })` },
      right: { plan: `plan(Library, { desk: { moves: ["find", "lend"] } })` },
      run: {
        client: {
          request: `if (n === 0) this.library.buy({ title: "Emma" }); else this.library.find({ title: "Emma" });`,
          found: `if (m.inCatalogue) this.library.lend({ title: m.title });`,
        },
      },
    }),
  },
} as const satisfies { readonly [code: `RVN2${number}`]: DiagnosticEntry };
