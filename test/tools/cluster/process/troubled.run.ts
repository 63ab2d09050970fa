/** The store, with a mailer that also prints a lot, or leaks descriptors. */
import { closeSync, openSync } from "node:fs";
import { devNull } from "node:os";
import { TestMailer } from "./store/ports.ts";
import store from "./store/run.ts";

const leaked: number[] = [];

class TroubledMailer extends TestMailer {
  override send(how: string): Promise<boolean> {
    if (how === "print") {
      for (let line = 0; line < 1000; line++) console.error("x".repeat(10_000));
      return Promise.resolve(process.stderr.writableLength < 2 * 1024 * 1024);
    }
    if (how === "release") for (const descriptor of leaked.splice(0)) closeSync(descriptor);
    try {
      while (how === "leak") leaked.push(openSync(devNull, "r"));
    } catch {
      // None is left.
    }
    return super.send(how);
  }
}

export default { ...store, ports: { mailer: () => new TroubledMailer() } };
