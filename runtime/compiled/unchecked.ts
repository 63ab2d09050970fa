/** Calls `pure` functions that are not compiled, and so would not log a change to an argument. */
import { isBound } from "../../decorators/binding.ts";
import { compiledActivation, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { restoreRecord, type RawRecord } from "../state/trackedRecord.ts";
import { isRecord } from "./compiledClasses.ts";
import { expireEncodings } from "./lastEncoding.ts";
import { leave, reserve } from "./leaveCompiled.ts";

type Pure = (...values: unknown[]) => unknown;
/** Restores an object, and returns whether it had changed. */
type Restore = () => boolean;

/** Copying the arguments soon costs more than the membrane, so each of their keys and values counts as much of the log. */
const WORDS_PER_PART = 1_024;
const BYTES_PER_WORD = 8;

/** Wraps such a function. If it changes an argument, the change is undone and compiled code leaves. */
export function unchecked(pure: Pure): Pure {
  return (...values) => {
    const { tracker } = compiledActivation;
    if (tracker === undefined) return pure(...values);
    const saved = values.some((value) => Object(value) === value) ? saveAll(values, tracker) : undefined;
    // The function may share compiled code with the handlers, and use that for a cache.
    compiledActivation.tracker = undefined;
    try {
      return pure(...values);
    } finally {
      // The function may have refilled bytes that it, or another one, returned before.
      expireEncodings();
      compiledActivation.tracker = tracker;
      if (saved?.map((restore) => restore()).includes(true) === true) leave(tracker);
    }
  };
}

function saveAll(values: readonly unknown[], tracker: StateTracker): readonly Restore[] {
  const saved: Restore[] = [];
  // The set grows during the iteration.
  const reached = new Set(values);
  for (const value of reached) {
    if (typeof value === "function") leave(tracker);
    if (typeof value !== "object" || value === null) continue;
    if (value instanceof Uint8Array) {
      reserve(tracker, Math.ceil(value.length / BYTES_PER_WORD));
      saved.push(saveBytes(value));
      continue;
    }
    const isContainer = value instanceof Map || value instanceof Set || Array.isArray(value) || isRecord(value);
    // The message and the cause of an error are not enumerable, so the comparison would miss them.
    if (!isContainer || value instanceof Error || isView(value) || isBound(value)) leave(tracker);
    const content = contentOf(value);
    reserve(tracker, WORDS_PER_PART * content.length);
    for (const part of content) if (Object(part) === part) reached.add(part);
    saved.push(() => restoreContent(value, content));
  }
  return saved;
}

function saveBytes(bytes: Uint8Array): Restore {
  const before = new Uint8Array(bytes);
  return () => {
    if (Buffer.compare(bytes, before) === 0) return false;
    bytes.set(before);
    return true;
  };
}

/** Lists alternating keys and values. Those of an array end with its length. */
function contentOf(container: object): readonly unknown[] {
  const isCollection = container instanceof Map || container instanceof Set;
  const content: unknown[] = [];
  for (const [key, value] of isCollection ? container.entries() : Object.entries(container)) content.push(key, value);
  if (Array.isArray(container)) content.push("length", container.length);
  return content;
}

function restoreContent(container: object, content: readonly unknown[]): boolean {
  const now = contentOf(container);
  if (now.length === content.length && now.every((part, at) => Object.is(part, content[at]))) return false;
  if (container instanceof Map || container instanceof Set) {
    container.clear();
    for (let at = 0; at < content.length; at += 2)
      if (container instanceof Map) container.set(content[at], content[at + 1]);
      else container.add(content[at]);
  } else if (Array.isArray(container)) {
    restoreRecord(container as object as RawRecord, content.slice(0, -2));
    Reflect.set(container, "length", content.at(-1));
  } else restoreRecord(container as RawRecord, content);
  return true;
}
