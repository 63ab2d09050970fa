/** Rebuilds durable state straight from the bytes of log records, one record at a time. */
import { define, type RawRecord } from "../../../state/properties.ts";
import { isDate } from "../../../wire/codec/dates.ts";
import { compile } from "../../../wire/codec/compile.ts";
import { encodedName } from "../../../wire/codec/heads.ts";
import { LearnedShapes } from "./learnedShapes.ts";
import { reading } from "../../../wire/codec/payloadDecoder.ts";
import { isMap, isSet } from "../../../wire/codec/plainData.ts";
import { bytesOf } from "../../../wire/codec/typedArrays.ts";
import type { ContainerNumbers } from "./containerNumbers.ts";
import { countReferences, type ReferenceCounts } from "./countReferences.ts";
import { CHANGES, CONTAINER, FIELDS, OPERATION, PIECE, SNAPSHOT } from "./durableRecord.ts";
import { LargeRecords } from "./largeRecords.ts";
import { ANY_CLASS, type StoredClasses } from "./storedClasses.ts";

/** Returns the values of the durable fields after these records, which it iterates twice. */
export function replayFields(records: Iterable<Uint8Array>, classes = ANY_CLASS): Map<string, unknown> {
  return new DurableReplay(records, classes).fields;
}

export class DurableReplay {
  readonly fields = new Map<string, unknown>();
  readonly largeRecords = new LargeRecords();
  /** The size of the last snapshot, which is 0 for an empty log, and of the records after it. */
  snapshotBytes = 0;
  bytesSince = 0;
  hasInstances = false;
  hasJournalEntries = false;
  /** The containers that the log will name again. */
  readonly #containers = new Map<number, object>();
  readonly #references: ReferenceCounts;
  #next = FIELDS + 1;
  #nextThawed = FIELDS - 1;

  /**
   * @param thaws Restores frozen records as writable ones.
   * @param numbers Receives the number of each container, so that the log can be continued.
   * @throws Error when a record is inconsistent with the earlier ones.
   */
  constructor(
    records: Iterable<Uint8Array>,
    private readonly classes: StoredClasses,
    private readonly thaws = false,
    readonly numbers?: ContainerNumbers,
  ) {
    this.#references = countReferences(records);
    for (const record of records) this.#apply(record);
    if (numbers !== undefined) numbers.next = this.#next;
    reading.begin(new Uint8Array()); // releases the last file
  }

  #apply(record: Uint8Array): void {
    reading.begin(record);
    reading.array();
    const kind = reading.integer();
    if (kind === SNAPSHOT) this.#beginSnapshot();
    else if (kind !== CHANGES && kind !== PIECE) throw replayError(`a record of unknown kind ${String(kind)}`);
    else if (this.snapshotBytes === 0) throw replayError("changes before a snapshot");
    for (let left = reading.array(); left > 0; left--) this.#change();
    this.largeRecords.commit();
    if (kind === CHANGES) {
      this.bytesSince += record.length;
      this.hasJournalEntries ||= reading.array() > 0;
    } else this.snapshotBytes += record.length;
  }

  #beginSnapshot(): void {
    this.fields.clear();
    this.#containers.clear();
    [this.#next, this.#nextThawed] = [FIELDS + 1, FIELDS - 1];
    this.snapshotBytes = this.bytesSince = 0;
    for (let left = reading.array(); left > 0; left--) {
      reading.array();
      this.fields.set(reading.value() as string, this.#read());
    }
  }

  #change(): void {
    reading.array();
    const container = this.#known(reading.integer());
    const operation = reading.integer();
    switch (operation) {
      case OPERATION.set:
        return this.#set(container, reading.value(), this.#read());
      case OPERATION.remove:
        return this.#remove(container, reading.value());
      case OPERATION.add:
        return void (container as Set<unknown>).add(reading.value());
      case OPERATION.elements:
        (container as unknown[]).length = reading.integer();
        return this.#readElements(container as unknown[], reading.array());
      case OPERATION.bytes:
        return bytesOf(container as ArrayBufferView).set(reading.value() as Uint8Array);
      case OPERATION.fill:
        return this.#fill(container);
      default:
        throw replayError(`the unknown operation ${String(operation)}`);
    }
  }

  #set(container: object, key: unknown, value: unknown): void {
    if (isMap(container)) container.set(key, value);
    else if (isSet(container)) container.add(key);
    else if (isDate(container)) container.setTime(value as number);
    else {
      define(container as RawRecord, String(key), value);
      this.largeRecords.note(container, "add", String(key));
    }
  }

  #remove(container: object, key: unknown): void {
    if (isMap(container) || isSet(container)) return void container.delete(key);
    if (!Object.hasOwn(container, String(key))) return;
    Reflect.deleteProperty(container, String(key));
    if (!Array.isArray(container)) this.largeRecords.note(container, "delete", String(key));
  }

  #fill(container: object): void {
    const map = isMap(container) ? container : undefined;
    for (let left = reading.array(); left > 0; left -= 2) {
      const key = reading.value();
      const value = this.#read();
      const isNew = map !== undefined && map.size < map.set(key, value).size;
      if (isNew) continue;
      this.#remove(container, key);
      this.#set(container, key, value);
    }
  }

  #read(): unknown {
    if (!reading.isAtArray()) return reading.recurring();
    reading.array();
    const kind = reading.integer();
    switch (kind) {
      case CONTAINER.record:
        return this.#readRecord();
      case CONTAINER.array: {
        const array = this.#number(new Array<unknown>(reading.array()));
        for (let index = 0; index < array.length; index++) array[index] = this.#read();
        return array;
      }
      case CONTAINER.unchanging: {
        const frozen = reading.value();
        return this.thaws || this.#references.namesThawed ? this.#thaw(frozen) : frozen;
      }
      default:
        return this.#readOther(kind);
    }
  }

  #readOther(kind: number): object {
    switch (kind) {
      case CONTAINER.known:
        return this.#known(reading.integer());
      case CONTAINER.map: {
        const map = this.#number(new Map());
        this.#fill(map);
        return map;
      }
      case CONTAINER.set:
        return this.#number(new Set(reading.value() as readonly unknown[]));
      case CONTAINER.sparse: {
        const [array, items] = [this.#number<unknown[]>([]), reading.array()];
        array.length = reading.integer();
        this.#readElements(array, items - 1);
        return array;
      }
      case CONTAINER.dictionary:
        return this.#readObject(reading.array(), null);
      case CONTAINER.instance:
        this.hasInstances = true;
        return this.#readObject(reading.array() - 1, this.classes.prototypeOf(reading.recurring() as string));
      case CONTAINER.date:
        return this.#number(new Date(reading.value() as number));
      case CONTAINER.buffer:
      case CONTAINER.bytes: {
        const array = reading.value() as ArrayBufferView;
        this.#register(array, this.#next++, bytesOf(array));
        return array;
      }
      default:
        throw replayError(`a container of unknown kind ${String(kind)}`);
    }
  }

  #readRecord(): object {
    const items = reading.array();
    // A literal exists only after its content, which may refer back to it.
    const code = this.#references.has(this.#next) ? undefined : SHAPES.codeFor(items / 2);
    if (code === undefined) return this.#readRest(this.#number({}), items);
    const number = this.#next++;
    const record = code(this.#readValue, this.#readRest);
    this.numbers?.set(record, number);
    return record;
  }

  readonly #readValue = (): unknown => this.#read();

  readonly #readRest = (record: RawRecord, items: number): object => {
    for (let left = items; left > 0; left -= 2) {
      const name = reading.recurring() as string;
      // An assignment to `__proto__`, or to a member of a locked prototype, would define nothing.
      if (name in Object.prototype) define(record, name, this.#read());
      else record[name] = this.#read();
    }
    SHAPES.learn(Object.keys(record));
    return record;
  };

  #readObject(items: number, prototype: object | null): object {
    const object = this.#number(Object.create(prototype) as RawRecord);
    for (let left = items; left > 0; left -= 2) define(object, reading.recurring() as string, this.#read());
    return object;
  }

  #readElements(array: unknown[], items: number): void {
    for (let left = items; left > 0; left -= 2) array[reading.value() as number] = this.#read();
  }

  #thaw(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    const record = Object.fromEntries(Object.entries(value).map(([name, part]) => [name, this.#thaw(part)]));
    this.#register(record, this.#nextThawed--, record);
    return record;
  }

  #number<T extends object>(container: T): T {
    this.#register(container, this.#next++, container);
    return container;
  }

  #register(container: object, number: number, identity: object): void {
    if (this.#references.has(number)) this.#containers.set(number, container);
    this.numbers?.set(identity, number);
  }

  #known(number: number): object {
    const container = number === FIELDS ? this.fields : this.#containers.get(number);
    if (container === undefined) throw replayError(`a reference to the undefined container ${String(number)}`);
    this.#references.add(number, -1);
    if (!this.#references.has(number)) this.#containers.delete(number);
    return container;
  }
}

type RecordReader = (read: () => unknown, readRest: (record: RawRecord, items: number) => object) => object;

/** V8 gives a literal its exact size, and learns to allocate it where it need not be moved again. */
const SHAPES = new LearnedShapes((names) => {
  const properties = names.map((name, index) => `${JSON.stringify(name)}: v${String(index)}`);
  const reads = names.map((_, index) => {
    const rest = `readRest({ ${properties.slice(0, index).join()} }, ${String(2 * (names.length - index))})`;
    return `if (!reading.skip(names[${String(index)}])) return ${rest}; const v${String(index)} = read();`;
  });
  const text = `(read, readRest) => { ${reads.join("\n")} return { ${properties.join()} }; }`;
  return compile("replay", { reading, names: names.map(encodedName) }, text) as RecordReader;
});

function replayError(content: string): Error {
  return new Error(
    `The log cannot be replayed: it contains ${content}. Another version of Riven, or another program, wrote it.`,
  );
}
