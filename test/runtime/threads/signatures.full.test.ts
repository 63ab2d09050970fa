import { service, stop, type RunningService } from "riven/runtime";
import { Shop } from "./signatures/shop.ts";

class Prices {
  lookUps = 0;

  find(sku: string): Promise<number> {
    this.lookUps++;
    return Promise.resolve(sku.length);
  }
}

const [prices, info] = [new Prices(), jest.fn()];
const dependencies = { stores: { prices }, log: { info }, limits: { most: 2, home: new URL("https://example.org") } };
let shop: RunningService<Shop>;

beforeAll(async () => void (shop = await service(Shop, { args: [dependencies], threads: 2, log: () => undefined })));
afterAll(() => stop(shop));

it("calls the handles in a record, whose state may change, and copies its data", async () => {
  expect([await shop.add("ada", "tea", "milk", "rum"), await shop.add("bob")]).toEqual([[3, 4], []]);
  expect([prices.lookUps, info.mock.calls]).toEqual([2, [["ada at example.org"], ["bob at example.org"]]]);
});

it("reads the keys that a rest parameter names", async () => {
  await shop.add("cy", "tea");
  expect([await shop.sizes("eve", "cy"), await shop.sizes()]).toEqual([[undefined, 1], []]);
});

it("takes an optional handle in the options of a method, and a default before a rest parameter", async () => {
  const onPaid = jest.fn(() => Promise.resolve());
  expect(await shop.pay({ user: "dee" })).toEqual(["none", []]);
  expect(await shop.pay({ user: "dee", onPaid }, undefined, 1, 2)).toEqual(["none", [1, 2]]);
  expect(onPaid.mock.calls).toEqual([[0]]);
});

it("calls a function of a record on that record", async () => {
  const payers: string[] = [];
  const options = {
    user: "fay",
    onPaid(): Promise<void> {
      payers.push(this.user);
      return Promise.resolve();
    },
  };
  await shop.pay(options);
  expect(payers).toEqual(["fay"]);
});

it("refuses a getter beside a handle", async () => {
  const options = Object.defineProperty({ user: "dee", onPaid: jest.fn() }, "late", { get: () => 1, enumerable: true });
  await expect(shop.pay(options)).rejects.toThrow(/late is a getter/);
});

it("stops after a change of the data in the record", async () => {
  const limits = { ...dependencies.limits };
  const other = await service(Shop, { args: [{ ...dependencies, limits }], threads: 1, log: () => undefined });
  limits.most = 9;
  await expect(other.add("ada")).rejects.toThrow(/dependencies\.limits\.most has changed/);
});
