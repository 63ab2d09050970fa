/** Compares the time to encode and decode a payload with that of `structuredClone`. The two take short turns. */
import { writeFileSync } from "node:fs";
import { MessageCodec } from "../runtime/wire/codec/messageCodec.ts";
import { UNRESTRICTED } from "../runtime/wire/codec/payloadRules.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { median } from "../tools/performance/measure/statistics.ts";

const [WARM_TURNS, TURNS, TURN_MILLISECONDS] = [10, 15, 4];

function product(id: number): object {
  return {
    id,
    sku: `sku-${String(id)}`,
    name: `A product with the number ${String(id)}`,
    price: id * 1.25,
    tags: ["red", "large"],
    isSold: id % 2 === 0,
  };
}

function operation(id: number): object {
  const key = `key-${String(id)}`;
  if (id % 3 === 0) return { kind: "get", key };
  return id % 3 === 1 ? { kind: "put", key, value: { id, text: "some text" } } : { kind: "expire", key, seconds: id };
}

const listOf = (length: number, element: (index: number) => object): object[] =>
  Array.from({ length }, (_, index) => element(index));

/** Each is called with two numbers, so that no payload repeats its predecessor. */
const PAYLOADS: { readonly [name: string]: (n: number) => unknown } = {
  "a small message": (n) => ({ ballot: { n: 3, leader: "leader-0" }, slot: 70_000 + n, command: "put key" }),
  "records, 10 KB": () => ({ products: listOf(120, product) }),
  "records, 1 MB": () => ({ products: listOf(11_000, product) }),
  "members of a union, 100 KB": () => ({ operations: listOf(2_700, operation) }),
  "a table of records, 100 KB": () =>
    Object.fromEntries(listOf(1_000, product).map((row, id) => [`p${String(id)}`, row])),
  "ASCII text, 100 KB": (n) => ({ text: `${"some text ".repeat(10_000)}${String(n)}` }),
  "other text, 100 KB": (n) => ({ text: `${"żółty text ".repeat(7_000)}${String(n)}` }),
  "bytes, 100 KB": (n) => ({ bytes: new Uint8Array(100_000).fill(n) }),
};

/** Returns the microseconds of CPU time for one copy. */
function runTurn(copy: (payload: unknown) => unknown, payloads: readonly unknown[]): number {
  const [before, end] = [process.cpuUsage(), performance.now() + TURN_MILLISECONDS];
  let count = 0;
  for (let batch = 2; performance.now() < end; batch *= 2) for (let i = 0; i < batch; i++) copy(payloads[count++ % 2]);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

const rows = Object.entries(PAYLOADS).map(([payload, create]) => {
  // As in a server, the values have been received.
  const payloads = structuredClone([create(0), create(1)]);
  const codec = new MessageCodec();
  const turns = Array.from({ length: WARM_TURNS + TURNS }, () => ({
    own: runTurn((value) => codec.read(codec.write(value, UNRESTRICTED), false), payloads),
    clone: runTurn(structuredClone, payloads),
  })).slice(WARM_TURNS);
  const microseconds = median(turns.map(({ own }) => own));
  const ratio = median(turns.map(({ own, clone }) => own / clone));
  return { payload, microseconds: Number(microseconds.toPrecision(2)), ratio: Number(ratio.toPrecision(2)) };
});

console.table(rows);
const stored = { ...describeMachine("npm run bench -- codec"), rows };
writeFileSync("bench/results/codec.json", `${JSON.stringify(stored, undefined, 2)}\n`);
