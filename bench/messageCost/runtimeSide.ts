/** Runs one role of the echo system on the runtime. */
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { deploy } from "../../runtime/system/deployment.ts";
import { LoopbackEnd } from "./loopbackEnd.ts";
import { createPing, echoSystem } from "./echoSystem.ts";
import type { Side } from "./side.ts";

export class RuntimeSide implements Side {
  readonly #deployment = deploy(echoSystem);
  readonly #end: LoopbackEnd;
  #dropping = false;

  constructor(role: "Server" | "Receiver") {
    const of = (name: string) => this.#deployment.instances.filter((instance) => instance.role === name);
    this.#end = new LoopbackEnd(
      this.#deployment,
      of(role),
      of(role === "Server" ? "Receiver" : "Server"),
      () => !this.#dropping,
    );
  }

  get returned(): number {
    return this.#end.runtime.counters.activations;
  }

  listen(): Promise<number> {
    return this.#end.listen();
  }

  connect(port: number): Promise<void> {
    return this.#end.connect(port);
  }

  serve(count: number): void {
    this.#dropping = false;
    const [host] = this.#end.runtime.hosts;
    const [starter] = this.#deployment.roles.get("Starter")?.nodes ?? [];
    if (host === undefined || starter === undefined) throw new Error("This process does not host the sender.");
    for (let n = 0; n < count; n++)
      host.deliver({ handler: "serve", from: starter, payload: encodePayload(createPing(n)) });
  }

  drop(): void {
    this.#dropping = true;
  }
}
