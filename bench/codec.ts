/**
 * Measures encoding and decoding of a message. Property names are sent on the wire, so a variant with one-letter names
 * approximates a codec that omits them. `npm run bench -- codec` prints the table and writes bench/results/codec.json.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { Encoder } from "cbor-x";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { decodeMessage, DecodingSite } from "../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload, EncodingSite } from "../runtime/wire/codec/payloadEncoder.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 15);
const MESSAGES = 20_000;

interface Codec {
  readonly name: string;
  /** Creates the n-th message: a client command as a Multi-Paxos replica receives it. */
  readonly message: (n: number) => unknown;
  readonly encode: (message: unknown) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => unknown;
}

interface Sample {
  readonly codec: string;
  readonly encodeMicroseconds: number;
  readonly decodeMicroseconds: number;
  readonly bytes: number;
}

const named = (n: number): unknown => ({
  slot: n,
  value: {
    client: `client-${String(n % 64)}`,
    sequence: n >> 6,
    answered: n >> 7,
    operation: { kind: "put", key: `key-${String(n % 100)}`, value: "sixteen bytes..." },
  },
});
const withLetters = (n: number): unknown => ({
  a: n,
  b: {
    c: `client-${String(n % 64)}`,
    d: n >> 6,
    e: n >> 7,
    f: { g: "put", h: `key-${String(n % 100)}`, i: "sixteen bytes..." },
  },
});

function runtimeCodec(name: string, message: Codec["message"]): Codec {
  const writing = new EncodingSite();
  const reading = new DecodingSite();
  return {
    name,
    message,
    encode: (payload) => encodePayload(payload, writing),
    decode: (bytes) => decodeMessage(bytes, reading),
  };
}

const general = new Encoder({ useRecords: true, structures: [] });
const codecs: readonly Codec[] = [
  runtimeCodec("runtime", named),
  runtimeCodec("one letter for each name", withLetters),
  {
    name: "cbor-x, records",
    message: named,
    encode: (message) => general.encode(message),
    decode: (bytes) => general.decode(bytes) as unknown,
  },
  {
    name: "JSON",
    message: named,
    encode: (message) => Buffer.from(JSON.stringify(message)),
    decode: (bytes) => JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()) as unknown,
  },
];

function measure({ name, message, encode, decode }: Codec): Sample {
  const messages = Array.from({ length: MESSAGES }, (_, n) => message(n));
  const begun = performance.now();
  const encoded = messages.map(encode);
  const between = performance.now();
  for (const bytes of encoded) decode(bytes);
  const ended = performance.now();
  return {
    codec: name,
    encodeMicroseconds: ((between - begun) * 1000) / MESSAGES,
    decodeMicroseconds: ((ended - between) * 1000) / MESSAGES,
    bytes: encoded.reduce((sum, { length }) => sum + length, 0) / MESSAGES,
  };
}

for (let round = 0; round < 5; round++) for (const codec of codecs) measure(codec); // JIT warm-up
const samples: Sample[] = [];
for (let round = 0; round < ROUNDS; round++) for (const codec of codecs) samples.push(measure(codec));
const rows = codecs.map(({ name }) => {
  const of = (metric: "encodeMicroseconds" | "decodeMicroseconds" | "bytes"): number =>
    median(samples.filter(({ codec }) => codec === name).map((sample) => sample[metric]));
  return { codec: name, encode: of("encodeMicroseconds"), decode: of("decodeMicroseconds"), bytes: of("bytes") };
});
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "microseconds to encode and to decode a message",
  ...describeMachine("npm run bench -- codec"),
  rounds: ROUNDS,
  messages: MESSAGES,
  rows,
  samples,
};
writeFileSync(new URL("codec.json", folder), `${JSON.stringify(result, null, 2)}\n`);
for (const { codec, encode, decode, bytes } of rows) {
  process.stdout.write(
    `${codec.padEnd(26)} encode ${encode.toFixed(2)} µs  decode ${decode.toFixed(2)} µs  ${bytes.toFixed(0)} bytes\n`,
  );
}
