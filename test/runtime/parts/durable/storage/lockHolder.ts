/** A program that locks a directory, prints a line, and waits to be killed. */
import { lockDirectory } from "../../../../../runtime/parts/durable/storage/directoryLock.ts";

void lockDirectory(process.argv[2] ?? "").then(() => {
  process.stdout.write("locked\n");
  process.stdin.resume();
});
