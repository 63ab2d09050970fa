import { createHistogram, type RecordableHistogram } from "node:perf_hooks";

/** Longer latencies are clamped to this value. */
const LONGEST_MICROSECONDS = 60_000_000;

/** The commands that completed in one window. */
export interface LoadMeasurement {
  readonly seconds: number;
  readonly commands: number;
  readonly commandsPerSecond: number;
  readonly latency: LatencySummary;
  /** The longest time in which no command completed. */
  readonly longestPauseSeconds: number;
}

/** The median, 99th percentile and maximum latency of completed commands. */
export interface LatencySummary {
  readonly p50Microseconds: number;
  readonly p99Microseconds: number;
  readonly maxMicroseconds: number;
}

/** Counts commands and their latencies, from {@link begin} to {@link end}. */
export class LoadMeter {
  #histogram: RecordableHistogram | undefined;
  #begun = 0;
  #last = 0;
  #longestPause = 0;

  /** Discards the warm-up measurements and begins the window. */
  begin(): void {
    this.#histogram = createHistogram({ highest: LONGEST_MICROSECONDS });
    this.#begun = performance.now();
    this.#last = this.#begun;
    this.#longestPause = 0;
  }

  /** Records the latency of a completed command. */
  record(milliseconds: number): void {
    this.#pauseEnds(performance.now());
    this.#histogram?.record(Math.min(Math.max(1, Math.round(milliseconds * 1000)), LONGEST_MICROSECONDS));
  }

  /**
   * Ends the window.
   *
   * @throws Error when no window has begun.
   */
  end(): LoadMeasurement {
    const histogram = this.#histogram;
    if (histogram === undefined) throw new Error("The measurement was ended before it began.");
    this.#histogram = undefined;
    const now = performance.now();
    this.#pauseEnds(now);
    const seconds = (now - this.#begun) / 1000;
    return {
      seconds,
      longestPauseSeconds: this.#longestPause / 1000,
      commands: histogram.count,
      commandsPerSecond: histogram.count / seconds,
      latency: {
        p50Microseconds: histogram.percentile(50),
        p99Microseconds: histogram.percentile(99),
        maxMicroseconds: histogram.max,
      },
    };
  }

  #pauseEnds(now: number): void {
    if (now - this.#last > this.#longestPause) this.#longestPause = now - this.#last;
    this.#last = now;
  }
}
