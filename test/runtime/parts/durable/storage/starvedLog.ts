/** A program that takes every free file descriptor before each write to a log, and then reports its success. */
import { openSync, writeSync } from "node:fs";
import { devNull } from "node:os";
import { FileLog } from "../../../../../runtime/parts/durable/storage/fileLog.ts";

function takeAll(): void {
  try {
    for (;;) openSync(devNull, "r");
  } catch {
    // None is left.
  }
}

async function write(directory: string): Promise<void> {
  const log = new FileLog(directory, { segmentBytes: 1, onFailure: ({ message }) => void writeSync(1, message) });
  log.recover();
  for (let round = 0; round < 20; round++) {
    takeAll();
    log.append(Uint8Array.of(round));
    if (round % 5 === 0) log.snapshot(Uint8Array.of(round), { keepEarlier: false });
    await new Promise<void>((resolve) => log.sync(resolve));
  }
  await log.close();
  writeSync(1, "written");
}

void write(process.argv[2] ?? "");
