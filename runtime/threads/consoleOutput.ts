/**
 * Passes what a worker prints to the application. A call of the console is made again there, on whatever console the
 * application has by then, such as a logger's or a test runner's.
 */
import { format } from "node:util";
import { isSimpleData } from "../system/isSimpleData.ts";
import { LEAD_BYTES, MESSAGE_BYTES } from "./backlogs.ts";
import type { OutputWindow } from "./outputWindow.ts";

/** Their arguments can be formatted in advance. The worker's console turns any other call into one of these. */
const PRINTING = ["log", "info", "debug", "warn", "error", "group", "groupCollapsed", "groupEnd"] as const;
const INSPECTING = ["dir", "table", "assert"] as const;

type Method = (typeof PRINTING | typeof INSPECTING)[number];
type Printer = (...values: readonly unknown[]) => void;

type Printed =
  | { readonly stream: "stdout" | "stderr"; readonly chunk: string | Uint8Array }
  | { readonly method: Method; readonly values: readonly unknown[] };

export interface ConsoleOutput {
  readonly kind: "output";
  readonly printed: Printed;
  readonly charge: number;
}

/** In a worker. Node's own way is asynchronous and unbounded, and `process.exit` after a call would lose that call's lines. */
export function forwardOutput(window: OutputWindow, post: (output: ConsoleOutput) => void): void {
  const send = (printed: Printed, size: number): void => {
    const charge = size + MESSAGE_BYTES;
    post({ kind: "output", printed, charge });
    window.post(charge);
    window.wait(LEAD_BYTES);
  };
  for (const stream of ["stdout", "stderr"] as const) {
    process[stream]._writev = (chunks, done) => {
      for (const { chunk } of chunks as readonly { chunk: string | Uint8Array }[])
        send({ stream, chunk }, chunk.length);
      done();
    };
  }
  const forward = (method: Method, otherwise: Printer): void => {
    const print: Printer = (...values) => {
      const copies = copiesOf(values);
      if (copies === undefined) otherwise(...values);
      else send({ method, values: copies }, sizeOf(copies));
    };
    Reflect.set(console, method, print);
  };
  for (const method of INSPECTING) forward(method, console[method] as Printer);
  for (const method of PRINTING)
    forward(method, (...values) => {
      const line = format(...values);
      send({ method, values: [line] }, line.length);
    });
}

/** In the application. */
export function printOutput(window: OutputWindow, { printed, charge }: ConsoleOutput): void {
  window.take(charge);
  if ("stream" in printed) process[printed.stream].write(printed.chunk);
  else (globalThis.console[printed.method] as Printer | undefined)?.(...printed.values);
}

/** Returns undefined if a copy might print differently. */
function copiesOf(values: readonly unknown[]): readonly unknown[] | undefined {
  if (!isSimpleData(values) || sizeOf(values) > LARGEST_COPY) return undefined;
  try {
    return values.some((value) => typeof value === "object") ? structuredClone(values) : values;
  } catch {
    // A view of the state is a proxy.
    return undefined;
  }
}

/** The console abbreviates larger data, so its text is cheaper to send. */
const LARGEST_COPY = 64 * 1024;

/** A Buffer would arrive without its class, so bytes count as too large. */
function sizeOf(value: unknown): number {
  if (typeof value === "string") return value.length;
  if (typeof value !== "object" || value === null) return 8;
  return ArrayBuffer.isView(value)
    ? Infinity
    : Object.values(value).reduce<number>((sum, part) => sum + sizeOf(part), 8);
}
