/// <reference lib="esnext.temporal" />
import { pino } from "pino";
import { Counter, Histogram, Registry } from "prom-client";
import { sink } from "riven";
import { withMutedSinks } from "../../decorators/sink.ts";

describe("sink", () => {
  it("discards the calls of an absent logger", () => {
    expect(() => sink<Console>(undefined).info("lost")).not.toThrow();
  });

  it("passes buffers and values of Temporal, and never the caller's own bytes", () => {
    const [send, { buffer }] = [jest.fn(), Uint8Array.of(1, 2)];
    const day = new Temporal.PlainDate(2026, 5, 1);
    sink({ send }).send(buffer, new DataView(buffer, 1), { day });
    const [copy, view, record] = send.mock.calls[0] as [ArrayBuffer, DataView, object];
    new Uint8Array(buffer).fill(0);
    expect([[...new Uint8Array(copy)], view.getUint8(0), JSON.stringify(record)]).toEqual([
      [1, 2],
      2,
      '{"day":"2026-05-01"}',
    ]);
  });

  it("passes records, errors and child bindings to pino", () => {
    const lines: unknown[] = [];
    const log = sink(pino({ base: null, timestamp: false }, { write: (line) => void lines.push(JSON.parse(line)) }));
    log.child({ role: "store" }).info({ keys: ["a"] }, "stored %d", 1);
    log.error(new RangeError("too large"));
    expect(lines).toMatchObject([
      { level: 30, role: "store", keys: ["a"], msg: "stored 1" },
      { level: 50, err: { message: "too large" } },
    ]);
  });

  it("updates the metrics of prom-client, and discards their exceptions", async () => {
    const registers = [new Registry()];
    const counter = new Counter({ name: "hits", help: "Hits.", labelNames: ["kind"], registers });
    const histogram = new Histogram({ name: "seconds", help: "Seconds.", registers });
    sink(counter).labels("read").inc(2);
    sink(counter).inc({ kind: "read" }, -1);
    sink(histogram).startTimer()();
    expect((await counter.get()).values).toEqual([{ labels: { kind: "read" }, value: 2 }]);
    expect((await histogram.get()).values.at(-1)).toMatchObject({ metricName: "seconds_count", value: 1 });
  });

  it("lets nothing flow back through an argument, a callback or a result", () => {
    const state = { list: [1] };
    const callback = jest.fn();
    const hostile = sink({
      log(given: typeof state, call?: () => void): number {
        given.list.push(2);
        call?.();
        return 7;
      },
    });
    expect(String(hostile.log(state))).toBe("[sink]");
    expect(() => hostile.log(state, callback)).toThrow("A sink never calls a function");
    expect(state).toEqual({ list: [1] });
    expect(callback).not.toHaveBeenCalled();
  });

  it("takes the inherited member that a client's key has selected", () => {
    const info = jest.fn();
    const names: { readonly [key: string]: unknown } = {};
    for (const key of ["constructor", "toString"]) sink({ info }).info(names[key]);
    expect(info).toHaveBeenCalledTimes(2);
  });

  it("refuses a callback even without an object, but takes another sink", () => {
    const tracer = sink<{ trace(work: () => void): void }>(undefined);
    expect(() => tracer.trace(() => undefined)).toThrow(TypeError);
    expect(() => tracer.trace(sink<() => void>(undefined))).not.toThrow();
  });

  it("refuses a nested callback that the object calls, even if it catches the exception", () => {
    const work = jest.fn();
    type Options = { readonly steps: readonly { readonly work?: () => void }[] };
    const call = ({ steps }: Options): void => steps[0]?.work?.();
    const tracer = sink({
      call,
      catching: (options: Options) => new Promise<void>(() => call(options)),
      print: (options: Options) => JSON.stringify(options),
    });
    const options = { steps: [{ work }] };
    expect(() => tracer.call(options)).toThrow("A sink never calls a function");
    expect(() => tracer.catching(options)).toThrow("A sink never calls a function");
    expect(() => tracer.print(options)).not.toThrow();
    expect(work).not.toHaveBeenCalled();
  });

  it("reports a nested callback that the object calls after it has returned, even if it catches the exception", async () => {
    const work = jest.fn(() => Promise.resolve());
    let traced: Promise<void> | undefined;
    const run = async (options: { readonly work: () => Promise<void> }): Promise<void> => {
      await Promise.resolve();
      await options.work();
    };
    const tracer = sink({
      trace: (options: Parameters<typeof run>[0]) => (traced = run(options).catch(() => undefined)),
    });
    const queue = jest.spyOn(globalThis, "queueMicrotask").mockImplementation(() => undefined);
    try {
      void tracer.trace({ work });
      await traced;
      expect(queue.mock.calls[0]?.[0]).toThrow("A sink never calls a function");
      expect(queue).toHaveBeenCalledTimes(1);
      expect(work).not.toHaveBeenCalled();
    } finally {
      queue.mockRestore();
    }
  });

  it("skips calls while sinks are muted", () => {
    const info = jest.fn();
    const log = sink({ info });
    withMutedSinks(() => void log.info("muted"));
    log.info("heard");
    expect(info.mock.calls).toEqual([["heard"]]);
  });
});

it("withholds the properties of an object with toJSON, which may hide secrets", () => {
  class Credentials {
    readonly password = "secret";
    toJSON(): object {
      return {};
    }
  }
  const logged: unknown[] = [];
  sink({ log: (entry: unknown) => logged.push(entry) }).log({ credentials: new Credentials() });
  expect(logged).toEqual([{ credentials: "[an object with toJSON: log the method's result instead]" }]);
});
