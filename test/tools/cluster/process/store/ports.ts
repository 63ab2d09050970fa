import { EventEmitter } from "node:events";

export class TestMailer {
  send(how: string): Promise<boolean> {
    if (how === "stray-rejection") void Promise.reject(new Error("a forgotten promise of the driver"));
    if (how === "error-event")
      setTimeout(() => new EventEmitter().emit("error", new Error("idle connection lost")), 50);
    return Promise.resolve(true);
  }
}
