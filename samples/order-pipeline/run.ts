/** The pipeline system: one node per service, and customers that order the same few articles. */
import { peer, self } from "riven";
import { instances, runWhenExecuted, system, type ExternalEvent } from "riven/runtime";
import { Customer, Inventory, Orders, Payments, Shipping } from "./protocol.ts";

const ARTICLES = ["pen", "ink"];

/** An operation is a delivery of stock, or an order, which completes when it ships or is rejected. */
class Shopper extends Customer {
  private readonly self = self();
  private readonly orders = peer(() => Orders);
  private readonly inventory = peer(() => Inventory);
  private readonly payments = peer(() => Payments);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    const sku = ARTICLES[n % ARTICLES.length] ?? "";
    if (n % 4 < ARTICLES.length) this.inventory.restock({ delivery: id, sku, quantity: 2 });
    else this.orders.place({ order: id, sku, quantity: 1 + (n % 3), cents: 100 + n });
    return id;
  }

  /** The customer cannot afford every fifth order. */
  payable(m: { order: string; cents: number }): undefined {
    this.payments.consent({ order: m.order, ok: m.cents % 5 !== 3 });
    return undefined;
  }

  rejected(m: { order: string }): string {
    return m.order;
  }

  confirmed(): undefined {
    return undefined;
  }

  shipped(m: { order: string }): string {
    return m.order;
  }

  restocked(m: { delivery: string }): string {
    return m.delivery;
  }

  refused(m: { id: string }): string {
    return m.id;
  }

  bestseller(): undefined {
    return undefined;
  }
}

interface Message {
  readonly order: string;
  readonly delivery: string;
  readonly sku: string;
  readonly quantity: number;
  readonly why: string;
  readonly ok: boolean;
}

/** Returns the messages with the given name that clients sent or received. */
function messages(history: readonly ExternalEvent[], kind: ExternalEvent["kind"], name: string): readonly Message[] {
  return history
    .filter((event) => event.kind === kind && event.message === name)
    .map(({ payload }) => payload as Message);
}

/** Tests that shipments of an article never exceed its deliveries up to that time. */
function stockSuffices(history: readonly ExternalEvent[]): boolean {
  const left = new Map<string, number>();
  return history.every(({ kind, message, payload }) => {
    const { sku, quantity } = payload as Message;
    if (kind === "sent" && message === "restock") left.set(sku, (left.get(sku) ?? 0) + quantity);
    if (kind === "received" && message === "shipped") left.set(sku, (left.get(sku) ?? 0) - quantity);
    return (left.get(sku) ?? 0) >= 0;
  });
}

/**
 * Tests that payment is requested only for reserved goods: the orders that get an article never exceed its deliveries.
 * Orders that time out are ignored, because they release their goods before any client is notified.
 */
function payableIsReserved(history: readonly ExternalEvent[]): boolean {
  const placed = new Map(messages(history, "sent", "place").map((order) => [order.order, order]));
  const confirmed = new Set(messages(history, "received", "confirmed").map(({ order }) => order));
  const left = new Map<string, number>();
  return history.every(({ kind, message, payload }) => {
    const { order, sku, quantity } = payload as Message;
    if (kind === "sent" && message === "restock") left.set(sku, (left.get(sku) ?? 0) + quantity);
    if (kind !== "received" || message !== "payable" || !confirmed.delete(order)) return true;
    const { sku: article = "", quantity: pieces = 0 } = placed.get(order) ?? {};
    left.set(article, (left.get(article) ?? 0) - pieces);
    return (left.get(article) ?? 0) >= 0;
  });
}

export default runWhenExecuted(
  import.meta.url,
  system({
    name: "order-pipeline",
    roles: [
      instances(Orders, ["orders"]),
      instances(Inventory, ["inventory"]),
      instances(Payments, ["payments"]),
      instances(Shipping, ["shipping"]),
    ],
    clients: { driver: Shopper },
    simulation: { operations: 6 },
    invariants: [
      { name: "stock is never negative", holds: stockSuffices },
      { name: "payment is requested only for reserved goods", holds: payableIsReserved },
      {
        name: "only paid orders ship, and none ships twice",
        holds: (history) => {
          const paid = new Set(messages(history, "sent", "consent").flatMap(({ order, ok }) => (ok ? [order] : [])));
          const shipped = messages(history, "received", "shipped").map(({ order }) => order);
          return new Set(shipped).size === shipped.length && shipped.every((order) => paid.has(order));
        },
      },
      {
        name: "an order that was rejected does not ship",
        holds: (history) => {
          const rejected = new Set(messages(history, "received", "rejected").map(({ order }) => order));
          return messages(history, "received", "shipped").every(({ order }) => !rejected.has(order));
        },
      },
    ],
  }),
);
