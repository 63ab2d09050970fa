import { gzipSync } from "node:zlib";
import { decodeFiles, encodeFiles } from "../../../docs/playground/page/session/link.ts";

const pack = (value: unknown): string => gzipSync(JSON.stringify(value)).toString("base64url");
const files = { "protocol.ts": "// é 😀 \ud800 \0 &#=%\r\n".repeat(500), "riven.plan.ts": "" };
const huge = { "protocol.ts": " ".repeat(5_000_000) };

it("restores any text from a short link that needs no escaping", async () => {
  const text = await encodeFiles(files);
  expect(text).toMatch(/^[\w-]{1,300}$/);
  expect(await decodeFiles(text)).toEqual(files);
});

it.each([
  ["an empty link", "", "damaged"],
  ["other characters", "%<>", "damaged"],
  ["a truncated link", pack(files).slice(0, -4), "damaged"],
  ["a compression bomb", pack(huge), "more than 256 kB"],
  ["null", pack(null), "files of a protocol"],
  ["a missing protocol", pack({ "run.ts": "" }), "files of a protocol"],
  ["a text that is no string", pack({ "protocol.ts": [] }), "files of a protocol"],
  ["a path", pack({ ...files, "../index.ts": "" }), "files of a protocol"],
  ["a configuration", pack({ ...files, "tsconfig.json": "{}" }), "files of a protocol"],
  [
    "many files",
    pack({ ...files, ...Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`f${i}.ts`, ""])) }),
    "files of a protocol",
  ],
])("refuses %s", async (_, text, reason) => {
  await expect(decodeFiles(text)).rejects.toThrow(reason);
});

it("writes no link that it would refuse", async () => {
  await expect(encodeFiles(huge)).rejects.toThrow("more than 256 kB");
});
