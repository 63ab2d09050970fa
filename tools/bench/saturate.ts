/** Drives a system to its own saturation: more and more commands in flight, until something that matters no longer gets better. */

export interface Search {
  /** Commands in flight to begin with, and at most. */
  readonly from: number;
  readonly most: number;
}

interface Point {
  readonly latency: { readonly p50Microseconds: number };
  /** Why it says nothing; null when it does. */
  readonly discarded: string | null;
}

/** Less than this is not better. */
const GAIN = 1.05;
/** Beyond this a system does not get busier, but sick: its own timeouts begin to send everything again. */
const LONGEST_MEDIAN_MICROSECONDS = 1_000_000;
/** With twice as many in flight, a system that is that slow already would be beyond it. */
const LAST_MEDIAN_MICROSECONDS = 600_000;
/** So many steps without a gain are the end: a shared machine is often slower for the time of two. */
const FLAT_STEPS = 3;
/** While no step counts, more are tried: with few commands in flight, many processes wake up for every single message. */
const FUTILE_STEPS = 4;

/**
 * @param measure Measures with so many commands in flight.
 * @param worth What is to get as high as it can.
 * @param hasRoom Whether the system had time left in a step: then any gain over that one counts, however small.
 * @returns the fewest commands in flight with which it was; undefined when no step counted. One in which commands take too long
 *   ends the search: those after it would be no better. When it is the first one, the search begins again with fewer.
 */
export async function saturate<P extends Point>(
  measure: (inflight: number) => Promise<P>,
  worth: (point: P) => number,
  { from, most }: Search,
  hasRoom: (point: P) => boolean = () => false,
): Promise<{ readonly inflight: number; readonly point: P } | undefined> {
  let best: { readonly inflight: number; readonly point: P } | undefined;
  for (let inflight = from, flat = 0, before = 0; inflight <= most; inflight *= 2) {
    const point = await measure(inflight);
    if (point.latency.p50Microseconds > LONGEST_MEDIAN_MICROSECONDS) {
      if (inflight > from || from < 2) break;
      return saturate(measure, worth, { from: Math.floor(from / 2), most }, hasRoom);
    }
    const gain = best !== undefined && hasRoom(best.point) ? 1 : GAIN;
    if (point.discarded === null && (best === undefined || worth(point) > worth(best.point) * gain)) {
      best = { inflight, point };
      flat = 0;
    } else {
      flat += 1;
      if (flat === (best === undefined ? FUTILE_STEPS : FLAT_STEPS)) break;
    }
    // The step before has to say so too: one slow window may be the machine's doing.
    if (best !== undefined && Math.min(point.latency.p50Microseconds, 2 * before) > LAST_MEDIAN_MICROSECONDS) break;
    before = point.latency.p50Microseconds;
  }
  return best;
}
