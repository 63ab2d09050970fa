/** Assigns and deletes properties and elements, and appends each change to the undo log. */
import { isBound } from "../../decorators/binding.ts";
import { compiledActivation, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { TrackedArray } from "../state/trackedArray.ts";
import { hasNameList, indexOf, Overwritten, TrackedRecord, type RawRecord } from "../state/trackedRecord.ts";
import { isRecord } from "./compiledClasses.ts";
import { leave, reserve } from "./leaveCompiled.ts";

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
  if (tracker !== undefined && needsLog(holder) && remove(holder, key, tracker)) return true;
  // oxlint-disable-next-line typescript/no-dynamic-delete
  return delete holder[key];
}

/** Views log their own writes, and so do the fields of a component, which is bound. */
function needsLog(holder: unknown): holder is object {
  return typeof holder === "object" && holder !== null && !isView(holder) && !isBound(holder);
}

/** Performs and logs an assignment. Returns false if the caller still has to perform it. */
function assign(holder: RawRecord, key: unknown, next: unknown, tracker: StateTracker): boolean {
  const name = nameOf(key, tracker);
  reserve(tracker);
  if (Array.isArray(holder)) {
    if (name === "length") reserve(tracker, Math.max(0, holder.length - Number(next)) || 0);
    else if (indexOf(name) < 0) leave(tracker);
    return new TrackedArray(holder, tracker, undefined).set(holder, name, next);
  }
  if (ArrayBuffer.isView(holder)) leave(tracker);
  if (!Object.hasOwn(holder, name)) {
    if (!isRecord(holder)) leave(tracker);
    return new TrackedRecord(holder, tracker, undefined).set(holder, name, next, holder);
  }
  const previous = holder[name];
  const change = Object.is(previous, next) ? undefined : new Overwritten(holder, name, previous);
  holder[name] = tracker.adopt(next, holder, name);
  if (change !== undefined) tracker.changes.push(change);
  return true;
}

/** Performs and logs a deletion. Returns false if the caller still has to perform it. */
function remove(holder: RawRecord, key: unknown, tracker: StateTracker): boolean {
  const name = nameOf(key, tracker);
  reserve(tracker);
  if (Array.isArray(holder) && indexOf(name) >= 0)
    return new TrackedArray(holder, tracker, undefined).deleteProperty(holder, name);
  if (!isRecord(holder)) leave(tracker);
  // Without a list, the deletion lists every name.
  if (Object.hasOwn(holder, name) && !hasNameList(holder)) reserve(tracker, Object.keys(holder).length);
  return new TrackedRecord(holder, tracker, undefined).deleteProperty(holder, name);
}

/** An object would run its conversion once more than in the source, and a symbol has no name. */
function nameOf(key: unknown, tracker: StateTracker): string {
  if (typeof key === "string") return key;
  return typeof key !== "number" && (Object(key) === key || typeof key === "symbol") ? leave(tracker) : String(key);
}
