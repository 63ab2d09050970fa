/** Assigns and deletes properties and elements, and appends each change to the undo log. */
import { isBound } from "../../decorators/binding.ts";
import { compiledActivation, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { indexOf, TrackedArray } from "../state/trackedArray.ts";
import { Overwritten, TrackedRecord, type RawRecord } from "../state/trackedRecord.ts";
import { walkReferences } from "../state/walkReferences.ts";

/** Stands for the target of an assignment, so that one rewrite covers `=`, `+=`, `++`, `??=` and destructuring. */
class Reference {
  constructor(
    private readonly holder: RawRecord,
    private readonly key: string,
  ) {}

  get value(): unknown {
    return this.holder[this.key];
  }

  set value(next: unknown) {
    const { holder, key } = this;
    const { tracker } = compiledActivation;
    // A write that fails is repeated without the log, and so throws the engine's own error.
    if (tracker === undefined || !needsLog(holder) || !assign(holder, key, next, tracker)) holder[key] = next;
  }
}

/** Replaces `holder[key]` as the target of an assignment. */
export function property(holder: RawRecord, key: string): Reference {
  return new Reference(holder, key);
}

/** Replaces `delete holder[key]`. */
export function removeProperty(holder: RawRecord, key: string): boolean {
  const { tracker } = compiledActivation;
  if (tracker !== undefined && needsLog(holder) && !ArrayBuffer.isView(holder)) {
    const name = nameOf(key);
    const isDeleted = isElement(holder, name)
      ? new TrackedArray(holder, tracker, undefined).deleteProperty(holder, name)
      : new TrackedRecord(holder, tracker, undefined).deleteProperty(holder, name);
    if (isDeleted) return true;
  }
  // oxlint-disable-next-line typescript/no-dynamic-delete
  return delete holder[key];
}

/** Views log their own writes, and so do the fields of a component, which is bound. */
function needsLog(holder: unknown): holder is object {
  return typeof holder === "object" && holder !== null && !isView(holder) && !isBound(holder);
}

/**
 * Saves every byte array of the state that a write to `written` may change. The compiler refuses such writes, so only
 * a wrong type leads here.
 */
export function saveBytes(written: ArrayBufferView, tracker: StateTracker): void {
  tracker.lendBytes(written instanceof Uint8Array ? written : NO_BYTES);
  walkState(
    tracker,
    (value) => value instanceof Uint8Array && value.buffer === written.buffer && tracker.lendBytes(value),
  );
}

const NO_BYTES = new Uint8Array(0);

/** Performs and logs an assignment. Returns false if the caller still has to perform it. */
function assign(holder: RawRecord, key: unknown, next: unknown, tracker: StateTracker): boolean {
  if (ArrayBuffer.isView(holder)) {
    saveBytes(holder, tracker);
    return false;
  }
  const name = nameOf(key);
  // The traps refuse any other property of an array in the state, which the write-ahead log could not hold.
  if (Array.isArray(holder) && (isElement(holder, name) || name === "length" || isInState(holder, tracker)))
    return new TrackedArray(holder, tracker, undefined).set(holder, name, next);
  if (!Object.hasOwn(holder, name))
    return new TrackedRecord(holder, tracker, undefined).set(holder, name, next, holder);
  const previous = holder[name];
  holder[name] = tracker.adopt(next, holder, name);
  if (!Object.is(previous, next)) tracker.record(new Overwritten(holder, name, previous));
  return true;
}

function nameOf(key: unknown): string {
  return typeof key === "string" ? key : String(key);
}

function isElement(holder: object, name: string): holder is unknown[] {
  return Array.isArray(holder) && indexOf(name) >= 0;
}

/** Searches the whole state, which is acceptable only because no sensible handler gives an array a named property. */
function isInState(container: object, tracker: StateTracker): boolean {
  let isFound = false;
  walkState(tracker, (value) => (isFound ||= value === container));
  return isFound;
}

function walkState({ slots }: StateTracker, visit: (value: object) => unknown): void {
  for (const slot of slots.values()) walkReferences(slot.value, visit);
}
