import { OrderBook, type ICancelOrder, type IProcessOrder } from "nodejs-order-book";
import type { LimitOrderOptions, MarketOrderOptions } from "nodejs-order-book";
import { Ask, Service } from "riven";

const asRecord = (result?: IProcessOrder) => result && { ...result, err: result.err && { ...result.err } };

@Service({ isolated: ["books"] })
export class Exchange {
  private readonly books = new Map<string, OrderBook>();

  @Ask() open(symbol: string): void {
    this.books.set(symbol, new OrderBook());
  }

  @Ask() limit(symbol: string, order: LimitOrderOptions) {
    return asRecord(this.books.get(symbol)?.limit(order));
  }

  @Ask() market(symbol: string, order: MarketOrderOptions) {
    return asRecord(this.books.get(symbol)?.market(order));
  }

  @Ask() cancel(symbol: string, id: string): ICancelOrder | undefined {
    return this.books.get(symbol)?.cancel(id);
  }
}
