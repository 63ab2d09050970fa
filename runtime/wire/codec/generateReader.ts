/**
 * Generates the reader for a layout. It produces the values and the errors of the general routine, to which it leaves
 * each item that the layout does not describe. For `{ id: "b1" }`, it is in essence:
 *
 *     if (p + 4 >= end || view.getInt32(p, true) !== 0x646962a1) return readUnexpected(0); // the head, and the name
 *     p += 4;
 *     const id = source[p] >> 5 === 3 ? readText(…) : readUnexpected(1);
 *     return finished({ id });
 *
 * Each container has a function, which keeps the position in a variable, and in the cursor only around calls.
 */
import { ASCII_READERS } from "./asciiText.ts";
import { TAG_ATTACHED_BUFFER, TAG_ATTACHED_BYTES, TAG_ATTACHED_TEXT } from "./attachments.ts";
import { TAG_DATE } from "./dates.ts";
import {
  ARRAY,
  BYTES,
  encodedName,
  FALSE,
  FLOAT,
  MAJOR_BITS,
  NEGATIVE,
  NULL,
  ONE_BYTE_HEAD,
  RECORD,
  headOf,
  TAG,
  TAG_BUFFER,
  TAG_MAP,
  TEXT,
  TRUE,
  UNDEFINED,
  UNSIGNED,
} from "./heads.ts";
import type { LeafKind, PayloadLayout, RecordLayout } from "./layout.ts";
import {
  finished,
  readBuffer,
  readDate,
  readDictionary,
  readMap,
  readProperties,
  readValue,
} from "./payloadDecoder.ts";
import { check, firstOf, lines, GeneratedProgram, recursionBranch, type Branch } from "./program.ts";
import { from, readArgument, readAttached, readByte, readBytes, readLength, readText } from "./readLeaves.ts";
import { NO_CHECKS, type CheckedField, type TypeChecks } from "./typeChecks.ts";

/** Reads the value at the cursor. The view is that of the cursor's source. */
export type PayloadReader = (view: DataView) => unknown;

/** A longer array grows with its elements, because a peer chooses the length. */
const LONGEST_PREALLOCATED = 4096;

/**
 * An array of numbers begins as a slice of one of these. V8 would take one from `new Array(size)` to have holes, and give
 * that slower kind to each array that meets it in the receiver's loops.
 */
const [INTEGERS, DOUBLES]: readonly [number[], number[]] = [[0], [0.5]];
while (INTEGERS.length < LONGEST_PREALLOCATED) INTEGERS.push(0);
while (DOUBLES.length < LONGEST_PREALLOCATED) DOUBLES.push(0.5);

export function generateReader(layout: PayloadLayout, checks: TypeChecks): PayloadReader {
  const program = new GeneratedProgram();
  const read = new ReaderGenerator(program).readerOf(layout, checks, 0);
  return program.compile("reader", SCOPE, read) as PayloadReader;
}

/** Reads an item for which there is no generated code, and counts its bytes. */
export function readUnexpected(depth: number): unknown {
  const start = from.position;
  const value = readValue(from.depth + depth);
  from.unexpectedBytes += from.position - start;
  return value;
}

/**
 * Completes a record after an unexpected name. Starting it again would let a peer have the innermost part of a tree
 * read once for each level.
 */
function readRest(record: Record<string, unknown>, count: number, depth: number): object {
  const start = from.position;
  readProperties(record, count, from.depth + depth, readValue);
  from.unexpectedBytes += from.position - start;
  return finished(record);
}

const SCOPE = {
  ...{ from, finished, readDate, readRest, readUnexpected, ASCII_READERS },
  ...{ readArgument, readAttached, readBuffer, readByte, readBytes, readLength, readMap, readDictionary, readText },
  ...{ Array, Buffer, Math, DOUBLES, INTEGERS },
};

/** Begins each generated function. */
const PROLOGUE = "const { source, end } = from;\nlet p = from.position, head;";
/** Loads the first byte of an item. After the end, it is one that begins no item, so the general routine throws. */
const LOAD_HEAD = "head = p < end ? source[p] : 0xff;";

class ReaderGenerator {
  readonly #program: GeneratedProgram;

  constructor(program: GeneratedProgram) {
    this.#program = program;
  }

  /** Returns the source of a function that reads and checks one value. */
  readerOf(layout: PayloadLayout, checks: TypeChecks, depth: number): string {
    const read = this.#read(layout, checks, "value", depth);
    return functionOf(lines("let value;", LOAD_HEAD, read, check("from", checks.ofValue("value"))), "value");
  }

  /** Returns the statements that read the item which begins with `head` at `p` into a variable, and advance `p`. */
  #read(layout: PayloadLayout, checks: TypeChecks, value: string, depth: number): string {
    const branches = [...layout.leaves].sort().flatMap((kind) => leafBranches(kind, checks, value));
    branches.push(...this.#containerBranches(layout, checks, value, depth));
    return firstOf(branches, call(value, `readUnexpected(${String(depth)})`));
  }

  #containerBranches(
    { record, recursion, elements, mapValues }: PayloadLayout,
    checks: TypeChecks,
    value: string,
    depth: number,
  ): Branch[] {
    const branches: Branch[] = [];
    const entries = (kind: "dictionary" | "map", layout: PayloadLayout, start: string, skipped: number): string => {
      const { test, parts } = checks.ofCollection(kind);
      const read = this.#program.define("readEntry", this.readerOf(layout, parts, depth + 1));
      const expression = `${start}from.depth + ${String(depth)}, () => ${read}(view))`;
      return lines(call(value, expression, skipped), check("from", test));
    };
    if (record?.form === "dictionary") {
      branches.push([hasMajor(RECORD), entries("dictionary", record.values, "readDictionary(readLength(head), ", 1)]);
    } else if (record !== undefined) {
      const read =
        record.form === "fixed"
          ? this.#fixedRecord(record.fields, checks, depth)
          : this.#optionalRecord(record, checks, depth);
      branches.push([hasMajor(RECORD), call(value, `${this.#program.define("readRecord", read)}(view)`)]);
    }
    if (elements !== undefined) {
      const read = this.#program.define("readArray", this.#array(elements, checks, depth));
      branches.push([hasMajor(ARRAY), call(value, `${read}(view)`)]);
    }
    if (mapValues !== undefined)
      branches.push([isNext(MAP_TAG), entries("map", mapValues, "readMap(", MAP_TAG.length)]);
    if (recursion !== undefined) {
      const read = this.#program.defineOnce(recursion, "readNode", () => this.readerOf(recursion, NO_CHECKS, 0));
      branches.push(recursionBranch("from", checks, depth, [hasMajor(RECORD), call(value, `${read}(view)`)]));
    }
    return branches;
  }

  #fixedRecord(layouts: ReadonlyMap<string, PayloadLayout>, checks: TypeChecks, depth: number): string {
    const fields = [...layouts].map(([name, layout]) => ({
      name,
      layout,
      value: this.#program.name("v"),
      isAbsent: "false",
    }));
    const checked = checks.ofRecord(fields);
    const giveUp = `return readUnexpected(${String(depth)});`;
    const reads = fields.map(({ name, layout, value }, index) => {
      const prefix = [...(index === 0 ? headOf(RECORD, fields.length) : []), ...encodedName(name)];
      return lines(
        `if (!(${isNext(prefix)})) ${index === 0 ? giveUp : "break expected;"}`,
        `p += ${String(prefix.length)};`,
        "head = source[p];",
        this.#read(layout, checked.ofField(name), value, depth + 1),
        "known++;",
      );
    });
    const size = String(fields.length);
    const body = lines(
      // The general routine compares the size with the remaining bytes before it meets any other fault.
      `if (p + ${size} + 2 > end) ${giveUp}`,
      `let known = 0, ${fields.map(({ value }) => value).join(", ")};`,
      "expected: {",
      ...reads,
      check("from", checked.test),
      "from.position = p;",
      `return finished(${literalOf(fields)});`,
      "}",
      "const record = {};",
      ...fields.map((field, index) => `if (known > ${String(index)}) ${assignmentOf(field)}`),
    );
    return functionOf(body, `readRest(record, ${size} - known, ${String(depth)})`);
  }

  #optionalRecord(record: Extract<RecordLayout, { form: "optional" }>, checks: TypeChecks, depth: number): string {
    const fields = [...record.fields].map(([name, layout]) => {
      const value = this.#program.name("v");
      return { name, layout, value, index: `${value}Index`, isAbsent: `${value}Index < 0` };
    });
    const checked = checks.ofRecord(fields);
    const reads = fields.map(({ name, layout, value, index, isAbsent }): Branch => {
      const bytes = encodedName(name);
      const body = lines(
        `p += ${String(bytes.length)};`,
        `${index} = known;`,
        "head = source[p];",
        this.#read(layout, checked.ofField(name), value, depth + 1),
      );
      return [`first === ${String(bytes[0])} && ${isAbsent} && ${isNext(bytes)}`, body];
    });
    // A literal is several times faster than assignments, which serve the rarer orders.
    const literals = record.orders.map((order): Branch => {
      const present = order.flatMap((name) => fields.filter((field) => field.name === name));
      const tests = present.map(({ index }, position) => `${index} === ${String(position)}`);
      return [[`size === ${String(order.length)}`, ...tests].join(" && "), `record = ${literalOf(present)};`];
    });
    const assignments = fields.map((field) => `if (${field.index} === index) ${assignmentOf(field)}`);
    const body = lines(
      ...fields.map(({ value, index }) => `let ${value}, ${index} = -1;`),
      READ_SIZE,
      "let known = 0, record;",
      "for (; known < size; known++) {",
      "const first = p < end ? source[p] : 0xff;",
      firstOf(reads, "break;"),
      "}",
      check("from", checked.test),
      firstOf(literals, lines("record = {};", forEachIndex("known", ...assignments))),
    );
    return functionOf(body, `known === size ? finished(record) : readRest(record, size - known, ${String(depth)})`);
  }

  #array(elements: PayloadLayout, checks: TypeChecks, depth: number): string {
    const { test, parts } = checks.ofCollection("array");
    const length = `Math.min(size, ${String(LONGEST_PREALLOCATED)})`;
    const ofNumbers = `(source[p] === ${String(FLOAT)} ? DOUBLES : INTEGERS).slice(0, ${length})`;
    const body = lines(
      READ_SIZE,
      `const array = ${elements.leaves.has("number") ? ofNumbers : `new Array(${length})`};`,
      forEachIndex(
        "size",
        "let value;",
        LOAD_HEAD,
        this.#read(elements, parts, "value", depth + 1),
        check("from", parts.ofValue("value")),
        "array[index] = value;",
      ),
      check("from", test),
    );
    return functionOf(body, "finished(array)");
  }
}

const READ_SIZE = "const size = readLength(readByte());\np = from.position;";
const MAP_TAG = headOf(TAG, TAG_MAP);
const BUFFER_TAG = headOf(TAG, TAG_BUFFER);

function functionOf(body: string, result: string): string {
  return lines("(view) => {", PROLOGUE, body, "from.position = p;", `return ${result};`, "}");
}

function forEachIndex(count: string, ...statements: readonly string[]): string {
  return lines(`for (let index = 0; index < ${count}; index++) {`, ...statements, "}");
}

function assignmentOf({ name, value }: CheckedField): string {
  return `record[${JSON.stringify(name)}] = ${value};`;
}

function literalOf(fields: readonly CheckedField[]): string {
  return `{ ${fields.map(({ name, value }) => `${JSON.stringify(name)}: ${value}`).join(", ")} }`;
}

/** Returns the statements that assign the result of a function which reads at the cursor. */
function call(value: string, expression: string, skipped = 0): string {
  return lines(`from.position = p + ${String(skipped)};`, `${value} = ${expression};`, "p = from.position;");
}

function leafBranches(kind: LeafKind, checks: TypeChecks, value: string): readonly Branch[] {
  const constant = (head: number, source: string): Branch => [
    `head === ${String(head)}`,
    `${value} = ${source};\np++;`,
  ];
  const attached = (tag: number, afterwards = ""): Branch => {
    const head = headOf(TAG, tag);
    return [isNext(head), lines(call(value, `readAttached(${String(tag)})`, head.length), afterwards)];
  };
  switch (kind) {
    case "string": {
      const length = `head - ${String(TEXT)}`;
      const isShort = `(head ^ ${String(TEXT)}) < ${String(ONE_BYTE_HEAD)} && p + ${length} < end`;
      return [
        [`${isShort} && (${value} = ASCII_READERS[${length}](source, p + 1)) !== undefined`, `p += ${length} + 1;`],
        [hasMajor(TEXT), call(value, "readText(readLength(head))", 1)],
        attached(TAG_ATTACHED_TEXT),
      ];
    }
    case "number":
      return [
        [hasMajor(UNSIGNED), call(value, "readArgument(head)", 1)],
        [
          `head === ${String(FLOAT)} && p + 8 < end`,
          lines(`${value} = view.getFloat64(p + 1);`, `if (${value} !== ${value}) from.isUnusual = true;`, "p += 9;"),
        ],
        [hasMajor(NEGATIVE), call(value, "-1 - readArgument(head)", 1)],
      ];
    case "boolean":
      return [[`(head | 1) === ${String(FALSE | TRUE)}`, `${value} = head === ${String(TRUE)};\np++;`]];
    case "null":
      return [constant(NULL, "null")];
    case "undefined":
      return [constant(UNDEFINED, "undefined")];
    case "date":
      return [
        [`head === ${String(TAG | TAG_DATE)}`, lines(call(value, "readDate()", 1), check("from", checks.ofDate()))],
      ];
    case "bytes": {
      const checkBytes = check("from", checks.ofBytes(value));
      return [
        [hasMajor(BYTES), lines(call(value, "readBytes(readLength(head))", 1), checkBytes)],
        [isNext(BUFFER_TAG), lines(call(value, "readBuffer()", BUFFER_TAG.length), checkBytes)],
        attached(TAG_ATTACHED_BYTES, checkBytes),
        attached(TAG_ATTACHED_BUFFER, checkBytes),
      ];
    }
  }
}

function hasMajor(major: number): string {
  return `(head & ${String(MAJOR_BITS)}) === ${String(major)}`;
}

/** Tests whether these bytes are at `p`, and at least one more follows. It compares four at a time. */
function isNext(bytes: readonly number[]): string {
  const tests = [`p + ${String(bytes.length)} < end`];
  if (bytes.length < 4) tests.push(...bytes.map((byte, offset) => `source[p + ${String(offset)}] === ${String(byte)}`));
  for (let next = 0; bytes.length >= 4 && next < bytes.length; next += 4) {
    const offset = Math.min(next, bytes.length - 4);
    tests.push(`view.getInt32(p + ${String(offset)}, true) === ${String(Buffer.from(bytes).readInt32LE(offset))}`);
  }
  return tests.join(" && ");
}
