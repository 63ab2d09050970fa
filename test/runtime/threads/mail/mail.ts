/** A plain service for the limits of its threads. It has no build, so a start proves it. */
import { EventEmitter } from "node:events";
import { Ask, Service, sink } from "riven";

@Service({ isolated: ["boxes"] })
export class Mail extends EventEmitter<{ sent: [text: string] }> {
  private readonly boxes = new Map<string, string[]>();

  @Ask() put(box: string, text: string): number {
    return this.boxes.getOrInsert(box, []).push(text);
  }

  @Ask({ deadline: 20 }) putSoon(box: string, text: string): number {
    return this.put(box, text);
  }

  @Ask() putInAll(text: string): void {
    for (const texts of this.boxes.values()) texts.push(text);
  }

  @Ask() read(box: string): string[] {
    return [...(this.boxes.get(box) ?? [])];
  }

  @Ask() echo(bytes: Uint8Array, send: (bytes: Uint8Array) => void): Uint8Array {
    sink(send)(bytes.slice());
    return bytes;
  }

  /** Occupies the thread until a file exists. */
  @Ask() block(box: string, file: string): number {
    while (!process.getBuiltinModule("node:fs").existsSync(file));
    return this.boxes.get(box)?.length ?? 0;
  }

  @Ask() announce(text: string, times: number): void {
    this.emit("sent", text.repeat(times));
  }

  @Ask() announceLater(text: string, when: "microtask" | "timer"): void {
    const announce = (): void => void this.emit("sent", text);
    if (when === "timer") setTimeout(announce, 1);
    else void Promise.resolve().then(announce);
  }

  @Ask() announceAfter(load: () => Promise<string>): void {
    load().then((text) => this.emit("sent", text), console.error);
  }

  @Ask() exit(code: number): void {
    process.exit(code);
  }
}
