/** Rebuilds durable state from log records. */
import {
  CONTAINER,
  decodeRecord,
  FIELDS,
  OPERATION,
  type DurableRecord,
  type WrittenChange,
  type WrittenValue,
} from "./durableRecord.ts";
import { define } from "../../kernel/state/trackedRecord.ts";
import { kindOf } from "../../kernel/wire/codec/plainData.ts";
import { bytesOf, typedArrayTag } from "../../kernel/wire/codec/typedArrays.ts";
import { ANY_CLASS, type StoredClasses } from "./storedClasses.ts";
import { isMap, isSet } from "../../kernel/wire/codec/plainData.ts";
import { isDate } from "../../kernel/wire/codec/dates.ts";

/** Returns the values of the durable fields after these records. */
export function replayFields(records: readonly Uint8Array[], classes = ANY_CLASS, thaws = false): Map<string, unknown> {
  const replay = new DurableReplay(classes, thaws);
  for (const record of records) replay.apply(decodeRecord(record));
  return new Map([...replay.fields].map(([name, value]) => [String(name), value]));
}

export class DurableReplay {
  /** The values of the durable fields after the records applied so far. */
  readonly fields = new Map<unknown, unknown>();
  /** Indexed by container number. */
  readonly #containers: object[] = [this.fields];
  #begun = false;
  readonly #classes: StoredClasses;
  readonly #thaws: boolean;

  /** @param thaws Restores frozen records as writable ones. */
  constructor(classes = ANY_CLASS, thaws = false) {
    this.#thaws = thaws;
    this.#classes = classes;
  }

  /** @throws Error when the record is inconsistent with the earlier ones. */
  apply(record: DurableRecord): void {
    switch (record.kind) {
      case "snapshot":
        this.#begun = true;
        this.fields.clear();
        this.#containers.length = FIELDS + 1;
        for (const [name, value] of record.fields) this.fields.set(name, this.#read(value));
        for (const fill of record.fills) this.#change(fill);
        return;
      case "changes":
        if (!this.#begun) throw replayError("changes before a snapshot");
        for (const change of record.changes) this.#change(change);
    }
  }

  #change([number, operation, first, second]: WrittenChange): void {
    const container = this.#known(number);
    switch (operation) {
      case OPERATION.set:
        if (isMap(container)) container.set(first, this.#read(second));
        else if (isDate(container)) container.setTime(second as number);
        else define(container as Record<string, unknown>, String(first), this.#read(second));
        return;
      case OPERATION.remove:
        if (isMap(container) || isSet(container)) container.delete(first);
        else Reflect.deleteProperty(container, String(first));
        return;
      case OPERATION.add:
        (container as Set<unknown>).add(first);
        return;
      case OPERATION.elements:
        this.#changeElements(container as unknown[], first as number, second as readonly unknown[]);
        return;
      case OPERATION.bytes:
        bytesOf(container as ArrayBufferView).set(first as Uint8Array);
        return;
      case OPERATION.fill:
        this.#fill(container, first as number, second as readonly unknown[]);
        return;
      default:
        throw replayError(`the unknown operation ${String(operation)}`);
    }
  }

  #changeElements(array: unknown[], length: number, elements: readonly unknown[]): void {
    array.length = length;
    for (let i = 0; i < elements.length; i += 2) array[elements[i] as number] = this.#read(elements[i + 1]);
  }

  #read(written: WrittenValue): unknown {
    if (!Array.isArray(written)) return written;
    const kind: unknown = written[0];
    const content = written[1] as never;
    switch (kind) {
      case CONTAINER.known:
        return this.#known(content);
      case CONTAINER.map:
        return this.#fill(this.#number(new Map()), kind, content);
      case CONTAINER.set:
        return this.#number(new Set<unknown>(content));
      case CONTAINER.array:
      case CONTAINER.sparse:
        return this.#fill(this.#number([]), kind, content);
      case CONTAINER.record:
        return this.#fill(this.#number({}), kind, content);
      case CONTAINER.dictionary:
        return this.#fill(this.#number(Object.create(null) as object), kind, content);
      case CONTAINER.instance:
        return this.#fill(
          this.#number(Object.create(this.#classes.prototypeOf(String(written[2]))) as object),
          kind,
          content,
        );
      case CONTAINER.date:
        return this.#number(new Date(content));
      case CONTAINER.buffer:
        return this.#number(Buffer.from(new Uint8Array(content).buffer));
      case CONTAINER.bytes:
        return this.#number(
          typedArrayTag(content) === undefined ? new Uint8Array(content) : (content as Int8Array).slice(),
        );
      case CONTAINER.unchanging:
        return this.#thaws ? thawed(content) : content; // the decoder has frozen it
      default:
        throw replayError(`a container of unknown kind ${String(kind)}`);
    }
  }

  #fill(container: object, kind: number, content: readonly unknown[]): object {
    if (isMap(container)) this.#pairs(content, (key, value) => container.set(key, value));
    else if (!Array.isArray(container)) {
      this.#pairs(content, (name, value) => define(container as Record<string, unknown>, String(name), value));
    } else if (kind === CONTAINER.sparse) this.#changeElements(container, content[0] as number, content.slice(1));
    else for (const element of content) container.push(this.#read(element));
    return container;
  }

  #pairs(pairs: readonly unknown[], take: (key: unknown, value: unknown) => void): void {
    for (let i = 0; i < pairs.length; i += 2) take(pairs[i], this.#read(pairs[i + 1]));
  }

  #number<T extends object>(container: T): T {
    this.#containers.push(container);
    return container;
  }

  #known(number: number): object {
    const container = this.#containers[number];
    if (container === undefined) throw replayError(`a reference to the undefined container ${String(number)}`);
    return container;
  }
}

function thawed(value: unknown): unknown {
  if (typeof value !== "object" || value === null || kindOf(value) !== "record") return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, thawed(part)]));
}

function replayError(content: string): Error {
  return new Error(
    `The log cannot be replayed: it contains ${content}. Another version of Riven, or another program, wrote it.`,
  );
}
