import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { NotSent, OutcomeUnknown, service, stop, stopped, type RunningService } from "riven/runtime";
import { Bank } from "./bank/services.ts";
import { Mail } from "./mail/mail.ts";

const BOXES = ["ada", "bob", "cy", "dee", "eve", "fay"];
const request = new AsyncLocalStorage<{ readonly name: string }>();

let folder: string;
let lines: string[];
let mail: RunningService<Mail>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "riven-mail-"));
  lines = [];
  mail = await service(Mail, { threads: 2, log: (line) => void lines.push(line) });
});

afterEach(async () => {
  await stop(mail);
  rmSync(folder, { recursive: true });
});

/** Returns the function that lets the thread of a box go on. */
function block(box: string): () => Promise<unknown> {
  const blocked = mail.block(box, join(folder, "go"));
  return () => (writeFileSync(join(folder, "go"), ""), blocked);
}

it("carries values of every size in calls, replies and the calls of handles", async () => {
  const arrays = [0, 100, 3000, 70_000, 3_000_000].map((length) => new Uint8Array(length).fill(length % 251));
  const sent: Uint8Array[] = [];
  const echoed = await Promise.all(arrays.map((bytes) => mail.echo(bytes, (copy) => void sent.push(copy))));
  sent.sort((a, b) => a.length - b.length);
  for (const copies of [echoed, sent])
    expect(copies.map((copy, index) => Buffer.compare(copy, arrays[index] as Uint8Array))).toEqual(arrays.map(() => 0));
});

it("gives every thread the long argument of a call that spans keys", async () => {
  const text = "é".repeat(100_000);
  await Promise.all([...BOXES.map((box) => mail.put(box, box)), mail.putInAll(text)]);
  expect(await Promise.all(BOXES.map((box) => mail.read(box)))).toEqual(BOXES.map((box) => [box, text]));
});

it("rejects only the call whose arguments or event are too large", async () => {
  await expect(mail.put("ada", "x".repeat(9_000_000))).rejects.toThrow(NotSent);
  await expect(mail.announce("x", 17_000_000)).rejects.toThrow("The arguments are too large");
  expect(await mail.put("ada", "short")).toBe(1);
});

it("skips a queued call whose deadline has passed", async () => {
  const release = block("ada");
  await expect(mail.putSoon("ada", "late")).rejects.toThrow(OutcomeUnknown);
  await release();
  expect(await mail.read("ada")).toEqual([]);
});

it("withdraws a call whose deadline passes while it waits for room, and keeps the order of the others", async () => {
  const release = block("ada");
  const flood = Array.from({ length: 20_000 }, () => mail.put("ada", "flood"));
  const last = [mail.putInAll("all"), mail.put("ada", "last")];
  await expect(mail.putSoon("ada", "late")).rejects.toThrow(NotSent);
  await Promise.all([release(), ...flood, ...last]);
  expect((await mail.read("ada")).slice(19_999)).toEqual(["flood", "all", "last"]);
});

describe("the async context of a call", () => {
  const LATER: { readonly [when: string]: () => Promise<void> } = {
    "a promise that nothing awaits": () => mail.announceLater("text", "microtask"),
    "a timer": () => mail.announceLater("text", "timer"),
    "the reply of a handle": () => mail.announceAfter(() => nextTurn("text")),
  };

  it.each(Object.entries(LATER))("is that of an event which %s emits after the reply", async (_, call) => {
    const seen = new Promise((resolve) => mail.once("sent", () => resolve(request.getStore()?.name)));
    await request.run({ name: "ada" }, call);
    expect(await seen).toBe("ada");
  });

  it.each(["a promise that nothing awaits", "the reply of a handle"])("is forgotten after %s", async (when) => {
    setFlagsFromString("--expose-gc");
    const collect = runInNewContext("gc") as () => void;
    const callInContext = (store = { name: "ada" }): readonly [WeakRef<object>, unknown] => [
      new WeakRef(store),
      request.run(store, LATER[when] as () => unknown),
    ];
    const store = await (async (): Promise<WeakRef<object>> => {
      const [weak, reply] = callInContext();
      await Promise.all([once(mail, "sent"), reply]);
      return weak;
    })();
    await Promise.all(BOXES.map((box) => mail.read(box)));
    await nextTurn();
    collect();
    expect(store.deref()).toBeUndefined();
  });
});

it("names the cause in pending and later calls after a thread has died", async () => {
  await expect(mail.exit(3)).rejects.toThrow(OutcomeUnknown);
  await expect(stopped(mail)).rejects.toThrow("Mail has stopped, because a thread exited with the code 3");
  await expect(mail.read("ada")).rejects.toThrow(/read was not sent: .*code 3/);
  expect(lines.at(-1)).toContain("code 3");
});

it("locks a data directory that it is given, and frees it when it stops", async () => {
  const options = { data: folder, threads: 1, log: (): void => undefined };
  const first = await service(Mail, options);
  await expect(service(Mail, options)).rejects.toThrow("Another run uses the data");
  await stop(first);
  await stop(await service(Mail, options));
});

it("does not start on durable data, which it would ignore", async () => {
  const options = { data: folder, threads: 1, log: (): void => undefined };
  const bank = await service(Bank, options);
  await bank.deposit("ada", 5);
  await stop(bank);
  await expect(service(Mail, options)).rejects.toThrow(/Bank/);
});
