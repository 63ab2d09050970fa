/** Finds the saturation point of a system by doubling the number of commands in flight. */

export interface Search {
  /** The initial number of commands in flight. */
  readonly from: number;
  readonly max: number;
}

interface Point {
  readonly latency: { readonly p50Microseconds: number };
  /** The reason that the point is invalid, or null if it is valid. */
  readonly discarded: string | null;
}

/** The smallest ratio that counts as an improvement. */
const GAIN = 1.05;
/** Beyond this latency, the protocol's own timeouts trigger retransmissions. */
const LONGEST_MEDIAN_MICROSECONDS = 1_000_000;
/** From this latency, doubling the load would exceed the bound above. */
const LAST_MEDIAN_MICROSECONDS = 600_000;
/** The search ends after this many steps without a gain. A shared machine is often slow for two steps. */
const FLAT_STEPS = 3;
/** More steps are allowed until one is valid, because at a low load many processes wake up for every message. */
const FUTILE_STEPS = 4;

/**
 * Doubles the load until the score stops improving or the latency is too high. If the first load is already too high,
 * restarts from half of it.
 *
 * @param score The value to maximize.
 * @param hasRoom Tests whether a point was unsaturated. Any gain over such a point counts, however small.
 * @returns the lowest load that reached the best score, or undefined if no point was valid.
 */
export async function saturate<P extends Point>(
  measure: (inflight: number) => Promise<P>,
  score: (point: P) => number,
  { from, max }: Search,
  hasRoom: (point: P) => boolean = () => false,
): Promise<{ readonly inflight: number; readonly point: P } | undefined> {
  let best: { readonly inflight: number; readonly point: P } | undefined;
  for (let inflight = from, flat = 0, before = 0; inflight <= max; inflight *= 2) {
    const point = await measure(inflight);
    if (point.latency.p50Microseconds > LONGEST_MEDIAN_MICROSECONDS) {
      if (inflight > from || from < 2) break;
      return saturate(measure, score, { from: Math.floor(from / 2), max }, hasRoom);
    }
    const gain = best !== undefined && hasRoom(best.point) ? 1 : GAIN;
    if (point.discarded === null && (best === undefined || score(point) > score(best.point) * gain)) {
      best = { inflight, point };
      flat = 0;
    } else {
      flat += 1;
      if (flat === (best === undefined ? FUTILE_STEPS : FLAT_STEPS)) break;
    }
    // The previous step must agree, because one slow window may be machine noise.
    if (best !== undefined && Math.min(point.latency.p50Microseconds, 2 * before) > LAST_MEDIAN_MICROSECONDS) break;
    before = point.latency.p50Microseconds;
  }
  return best;
}
