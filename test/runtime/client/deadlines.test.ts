import { CallTable } from "../../../runtime/client/callTable.ts";
import { Deadlines } from "../../../runtime/client/deadlines.ts";
import type { PendingCall } from "../../../runtime/client/pendingCall.ts";

let calls: CallTable<PendingCall>;
let deadlines: Deadlines<PendingCall>;
/** The deadline of each expired call, and the time at which it expired. */
let expired: (readonly [deadline: number, time: number])[];
/** The time for which the event loop has been blocked. It passes for the clock, but fires no timer. */
let blocked: number;

beforeEach(() => {
  jest.useFakeTimers({ now: 0, doNotFake: ["performance"] });
  jest.spyOn(performance, "now").mockImplementation(() => Date.now() + blocked);
  [calls, expired, blocked] = [new CallTable(), [], 0];
  deadlines = new Deadlines(calls, (call) => {
    expired.push([call.deadline, performance.now()]);
    settle(call);
  });
});

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

function begin(deadline: number): PendingCall {
  const call = { id: calls.nextId(), deadline, due: performance.now() + deadline } as PendingCall;
  calls.add(call);
  deadlines.add(call);
  return call;
}

function settle(call: PendingCall): void {
  calls.delete(call);
  deadlines.delete(call);
}

it("ends each call at its deadline, whenever it began relative to the review", () => {
  for (const deadline of [500, 20, Infinity]) begin(deadline);
  jest.advanceTimersByTime(99);
  begin(101);
  jest.advanceTimersByTime(2);
  begin(102);
  jest.runAllTimers();
  expect(expired).toEqual([
    [20, 20],
    [101, 200],
    [102, 203],
    [500, 500],
  ]);
});

it("ends the overdue calls in the order of their deadlines when the review is late, and delays no other", () => {
  for (const deadline of [1000, 300, 150]) begin(deadline);
  blocked = 400;
  jest.advanceTimersByTime(101);
  expect(expired.map(([deadline]) => deadline)).toEqual([150, 300]);
  jest.runAllTimers();
  expect(expired.slice(2)).toEqual([[1000, 1000]]);
});

it("does not end a call that is answered between a late review and its timer", () => {
  const call = begin(150);
  blocked = 400;
  setTimeout(() => settle(call), 100);
  jest.runAllTimers();
  expect(expired).toEqual([]);
});

it("leaves no timer once all calls are answered", () => {
  for (const call of [begin(500), begin(10_000)]) settle(call);
  expect(jest.getTimerCount()).toBe(0);
});
