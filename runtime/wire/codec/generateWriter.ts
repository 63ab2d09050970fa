/**
 * Generates the writer for a layout. It produces the bytes of the general routine, to which it leaves each value that
 * the layout does not describe. For `{ id: "b1" }`, it is in essence:
 *
 *     const isRecord = hasExactlyId(value);
 *     let id;
 *     if (isRecord) id = value["id"];
 *     if (isRecord) {
 *       out.view.setInt32(p, 0x646962a1, true); // the head of the record, and the name
 *       p = typeof id === "string" ? writeText(p + 4, id) : writeUnexpected(p + 4, id, 1);
 *     } else p = writeUnexpected(p, value, 0);
 *
 * It first gathers the properties of nested records, so that it can compare them with those of the previous payload.
 * It reads each property once, so a getter cannot show the checks another value than the one that is sent.
 */
import { isProxy } from "node:util/types";
import type { Encoded } from "./block.ts";
import { isDate } from "./dates.ts";
import { encodedName, FALSE, NULL, ONE_BYTE_HEAD, RECORD, headOf, TRUE, UNDEFINED } from "./heads.ts";
import { isFlat, type PayloadLayout, type LeafKind } from "./layout.ts";
import { OMITTED } from "./outline.ts";
import { out, reserveItem } from "./output.ts";
import { hasGetter, isMarked, REFUSED, writeArrayHead, writeMap, writeRecord, writeValue } from "./payloadEncoder.ts";
import { admitsRecord, isObject, kindOf, VIEWED } from "./plainData.ts";
import { check, firstOf, lines, GeneratedProgram, recursionBranch, type Branch } from "./program.ts";
import { hidesData, isLeaf } from "./treeWalk.ts";
import { NO_CHECKS, type TypeChecks } from "./typeChecks.ts";
import { writeByteArray, writeDate, writeHead, writeName, writeNumber, writeText } from "./writeLeaves.ts";

/** Returns the next position, or the previous payload if that has the same bytes. */
export type PayloadWriter = (position: number, value: unknown) => number | Encoded;

/** The writer keeps the strings of the previous payload alive, unless that is longer than this. */
const LONGEST_REPEATED = 16 * 1024;

/**
 * The further task of a writer.
 *
 * - `repeats`: It returns the previous payload if that is equal, as those of a broadcast are.
 * - `outline`: It leaves the outline of the payload in `out.outline`.
 */
export type WriterTask = "repeats" | "outline";

/** @param needsTree It refuses what `out.tree` finds to be no tree. The root is the runtime's own record. */
export function generateWriter(
  layout: PayloadLayout,
  checks: TypeChecks,
  task?: WriterTask,
  needsTree = false,
): PayloadWriter {
  const program = new GeneratedProgram();
  const code = new WriterGenerator(program, needsTree).codeOf(layout, checks, "value", 0, true);
  const body = lines(
    code.gather,
    RESERVE,
    // Comparing a collection would cost as much as encoding it.
    task === "repeats" && isFlat(layout) ? unlessRepeated(program, code) : code.write,
    check("out", checks.ofValue("value")),
    task === "outline" ? `out.outline = ${code.outline};\nout.isOutlineComplete = ${String(isFlat(layout))};` : "",
    "return p;",
  );
  return program.compile("writer", SCOPE, `function write(p, value) {\n${body}\n}`) as PayloadWriter;
}

/** Writes a value for which there is no generated code, and counts its bytes. */
export function writeUnexpected(position: number, value: unknown, depth = 0): number {
  if (out.tree?.isTree(value, out.depth + depth) === false) throw REFUSED;
  const before = position - out.start;
  const end = writeValue(position, value, out.depth + depth);
  out.unexpectedBytes += end - out.start - before;
  return end;
}

function writeUnknownName(position: number, name: string): number {
  out.unexpectedBytes += name.length;
  return writeName(position, name);
}

/** Tests for a record that may be sent, but is not a literal of this realm. */
function isOtherRecord(value: object): boolean {
  return (
    kindOf(value) === "record" &&
    !isMarked(value) &&
    (out.tree?.isRecord(value) ?? admitsRecord(value, out.rules.admits))
  );
}

function firstHidesData(array: readonly unknown[]): boolean {
  const first = array.at(0);
  return isObject(first) && hidesData(first);
}

/** Writes the head of a record into the one byte that was left for it at `offset`, and returns the record's end. */
function closeRecord(position: number, offset: number, size: number): number {
  if (size < ONE_BYTE_HEAD) {
    out.bytes[out.start + offset] = RECORD | size;
    return position;
  }
  const end = reserveItem(position);
  const head = out.bytes.slice(end, writeHead(end, RECORD, size));
  const start = out.start + offset;
  out.bytes.copyWithin(start + head.length, start + 1, end);
  out.bytes.set(head, start);
  return end + head.length - 1;
}

const SCOPE = {
  ...{ out, reserveItem, closeRecord, hasGetter, isDate, isLeaf, isOtherRecord, kindOf, OMITTED, REFUSED, VIEWED },
  ...{ firstHidesData, hidesData, isProxy },
  ...{ writeArrayHead, writeMap, writeRecord, writeUnexpected, writeUnknownName },
  ...{ writeByteArray, writeDate, writeNumber, writeText },
  ...{ Array, Buffer, Date, Math, Object, Uint8Array },
  // oxlint-disable-next-line typescript/unbound-method -- V8 removes this call from a `for … in` loop, unlike `Object.hasOwn`
  hasOwn: Object.prototype.hasOwnProperty,
};

const RESERVE = "if (p > out.limit) p = reserveItem(p);";

/** The statements for one value. */
interface Code {
  /** Reads the properties of fixed records into variables. */
  readonly gather: string;
  /** Writes the value at `p`, where there is room for one item, and advances `p`. */
  readonly write: string;
  /** The expressions that together determine the bytes of a flat value. */
  readonly leaves: readonly string[];
  /** The expression for its outline. */
  readonly outline: string;
}

class WriterGenerator {
  readonly #program: GeneratedProgram;
  readonly #needsTree: boolean;
  #isInCollection = false;

  constructor(program: GeneratedProgram, needsTree: boolean) {
    this.#program = program;
    this.#needsTree = needsTree;
  }

  /** @param value The variable that holds the value. */
  codeOf(layout: PayloadLayout, checks: TypeChecks, value: string, depth: number, isRoot = false): Code {
    const { record } = layout;
    const branches = [...layout.leaves].sort().map((kind) => {
      const branch = leafBranch(kind, checks, value);
      if (kind !== "date" && kind !== "bytes") return branch;
      return this.#needsTree ? this.#visiting(value, [`${branch[0]} && isLeaf(${value})`, branch[1]]) : branch;
    });
    branches.push(...this.#collectionBranches(layout, checks, value, depth));
    const otherwise = `p = writeUnexpected(p, ${value}, ${String(depth)});`;
    const ofLeaf = `(typeof ${value} === "object" && ${value} !== null ? OMITTED : ${value})`;
    if (record?.form !== "fixed")
      return { gather: "", write: firstOf(branches, otherwise), leaves: [value], outline: ofLeaf };
    const isRecord = this.#program.name("isRecord");
    const { gather, write, leaves, outline } = this.#fixedRecord(record.fields, checks, value, isRecord, depth, isRoot);
    const ofRecord: Branch = [isRecord, write];
    return {
      gather,
      write: firstOf([isRoot ? ofRecord : this.#visiting(value, ofRecord), ...branches], otherwise),
      leaves: [...leaves, isRecord, `(${isRecord} ? undefined : ${value})`],
      outline: `(${isRecord} ? ${outline} : ${ofLeaf})`,
    };
  }

  #visiting(value: string, [test, body]: Branch): Branch {
    if (!this.#needsTree) return [test, body];
    const before = this.#program.name("before");
    const leave = `if (!out.tree.leave(${value}, ${before})) throw REFUSED;`;
    return [test, lines(`const ${before} = out.tree.count;`, body, leave)];
  }

  #fixedRecord(
    layouts: ReadonlyMap<string, PayloadLayout>,
    checks: TypeChecks,
    record: string,
    isRecord: string,
    depth: number,
    isRoot: boolean,
  ): Code {
    const fields = [...layouts].map(([name, layout]) => ({
      name,
      layout,
      value: this.#program.name("v"),
      isAbsent: "false",
    }));
    const checked = checks.ofRecord(fields);
    const parts = fields.map(({ name, layout, value }, index) => {
      const code = this.codeOf(layout, checked.ofField(name), value, depth + 1);
      const prefix = [...(index === 0 ? headOf(RECORD, fields.length) : []), ...encodedName(name)];
      return { ...code, name, write: lines(RESERVE, store(prefix), code.write) };
    });
    return {
      gather: lines(
        `const ${isRecord} = ${this.#shapeTest([...layouts.keys()], isRoot)}(${record});`,
        `let ${fields.map(({ value }) => value).join(", ")};`,
        `if (${isRecord}) {`,
        ...fields.map(({ name, value }) => `${value} = ${record}[${JSON.stringify(name)}];`),
        "}",
        ...parts.map(({ gather }) => gather),
      ),
      write: lines(...parts.map(({ write }) => write), check("out", checked.test)),
      leaves: parts.flatMap(({ leaves }) => leaves),
      outline: `{ ${parts.map(({ name, outline }) => `${JSON.stringify(name)}: ${outline}`).join(", ")} }`,
    };
  }

  /** Defines a test for a record with exactly these properties. V8 runs such a loop without a lookup or an allocation. */
  #shapeTest(names: readonly string[], isRoot: boolean): string {
    const list = this.#program.define("names", JSON.stringify(names));
    const count = String(names.length);
    const body = lines(
      `if (!(${isRecordTest("value")})) return false;`,
      "let index = 0;",
      "for (const name in value)",
      `if (index === ${count} || name !== ${list}[index++] || !hasOwn.call(value, name)) return false;`,
      isRoot ? "" : `if (${this.#hides(`value, ${count}`)}) return false;`,
      `return index === ${count} && !(out.rules.isStored && hasGetter(value, ${list}));`,
    );
    return this.#program.define("hasShape", `(value) => {\n${body}\n}`);
  }

  /** A test of each element would add half to the time for a list, so only the first stands for those that look like it. */
  #hides(operands: string): string {
    return this.#isInCollection ? "false" : `(out.inspects && hidesData(${operands}))`;
  }

  #collectionBranches(
    { record, recursion, elements, mapValues }: PayloadLayout,
    checks: TypeChecks,
    value: string,
    depth: number,
  ): Branch[] {
    const branches: Branch[] = [];
    if (elements !== undefined) {
      const ofFirst = elements.record === undefined ? "" : ` && !(out.inspects && firstHidesData(${value}))`;
      const isArray = `Array.isArray(${value}) && ${value}[VIEWED] === undefined && Object.getPrototypeOf(${value}) === Array.prototype${ofFirst}`;
      branches.push([
        this.#needsTree ? `${isArray} && !("groups" in ${value})` : isArray,
        `p = ${this.#array(elements, checks, depth)}(p, ${value});`,
      ]);
    }
    if (record?.form === "optional")
      branches.push([
        `${isRecordTest(value)} && !${this.#hides(value)}`,
        `p = ${this.#optionalRecord(record.fields, checks, depth)}(p, ${value});`,
      ]);
    const entries = (kind: "dictionary" | "map", writer: string, layout: PayloadLayout): string => {
      const { test, parts } = checks.ofCollection(kind);
      const write = this.#program.define("writeEntry", this.#writerOf(layout, parts, depth + 1));
      return lines(`p = ${writer}(p, ${value}, out.depth + ${String(depth)}, ${write});`, check("out", test));
    };
    if (record?.form === "dictionary")
      branches.push([
        `${isRecordTest(value)} && !(out.inspects && isProxy(${value}))`,
        entries("dictionary", "writeRecord", record.values),
      ]);
    if (mapValues !== undefined)
      branches.push([`${isObjectTest(value)} && kindOf(${value}) === "map"`, entries("map", "writeMap", mapValues)]);
    const visiting = branches.map((branch) => this.#visiting(value, branch));
    if (recursion === undefined) return visiting;
    const write = this.#program.defineOnce(recursion, "writeNode", () => this.#writerOf(recursion, NO_CHECKS, 0));
    return [...visiting, recursionBranch("out", checks, depth, [isObjectTest(value), `p = ${write}(p, ${value});`])];
  }

  /** Returns the source of a function that writes and checks one value. */
  #writerOf(layout: PayloadLayout, checks: TypeChecks, depth: number): string {
    return lines("(p, value) => {", this.#statements(layout, checks, depth), "return p;", "}");
  }

  /** Returns the statements that write and check the variable `value`. */
  #statements(layout: PayloadLayout, checks: TypeChecks, depth: number): string {
    const wasInCollection = this.#isInCollection;
    this.#isInCollection = true;
    const { gather, write } = this.codeOf(layout, checks, "value", depth);
    this.#isInCollection = wasInCollection;
    return lines(gather, RESERVE, write, check("out", checks.ofValue("value")));
  }

  #array(elements: PayloadLayout, checks: TypeChecks, depth: number): string {
    const { test, parts } = checks.ofCollection("array");
    const loop = (element: string): string =>
      lines(
        "for (let index = 0; index < length; index++) {",
        `const value = ${element};`,
        "if (value === undefined && !(index in array)) throw REFUSED;",
        this.#statements(elements, parts, depth + 1),
        "}",
      );
    // See `writeArray` of the general routine. `at` boxes each double, so a long array is faster to read from a copy.
    const isOfNumbers = elements.leaves.has("number") && isFlat(elements) && elements.record === undefined;
    const ofCopy = (): Branch => ["length > 16", lines("const copy = array.slice();", loop("copy[index]"))];
    const body = lines(
      "const { length } = array;",
      "p = writeArrayHead(p, length);",
      firstOf(isOfNumbers ? [ofCopy()] : [], loop("array.at(index)")),
      check("out", test),
      "return p;",
    );
    return this.#program.define("writeArray", `(p, array) => {\n${body}\n}`);
  }

  #optionalRecord(layouts: ReadonlyMap<string, PayloadLayout>, checks: TypeChecks, depth: number): string {
    const fields = [...layouts].map(([name, layout]) => {
      const value = this.#program.name("v");
      return { name, layout, value, isAbsent: `${value}IsAbsent` };
    });
    const checked = checks.ofRecord(fields);
    const branches = fields.map(({ name, layout, value, isAbsent }): Branch => {
      const { gather, write } = this.codeOf(layout, checked.ofField(name), value, depth + 1);
      const body = lines(`${value} = value;`, `${isAbsent} = false;`, gather, store(encodedName(name)), write);
      return [`name === ${JSON.stringify(name)}`, body];
    });
    const inside = String(depth + 1);
    const body = lines(
      "if (out.rules.isStored && hasGetter(record, Object.keys(record))) throw REFUSED;",
      ...fields.map(({ value, isAbsent }) => `let ${value}, ${isAbsent} = true;`),
      "const offset = p++ - out.start;",
      "let size = 0;",
      "for (const name in record) {",
      "if (!hasOwn.call(record, name)) continue;",
      "const value = record[name];",
      "size++;",
      RESERVE,
      firstOf(branches, `p = writeUnexpected(writeUnknownName(p, name), value, ${inside});`),
      "}",
      check("out", checked.test),
      "return closeRecord(p, offset, size);",
    );
    return this.#program.define("writeRecord", `(p, record) => {\n${body}\n}`);
  }
}

function leafBranch(kind: LeafKind, checks: TypeChecks, value: string): Branch {
  switch (kind) {
    case "string":
      return [`typeof ${value} === "string"`, `p = writeText(p, ${value});`];
    case "number":
      return [`typeof ${value} === "number"`, `p = writeNumber(p, ${value});`];
    case "boolean":
      return [`typeof ${value} === "boolean"`, `out.bytes[p++] = ${value} ? ${String(TRUE)} : ${String(FALSE)};`];
    case "null":
      return [`${value} === null`, `out.bytes[p++] = ${String(NULL)};`];
    case "undefined":
      return [`${value} === undefined`, `out.bytes[p++] = ${String(UNDEFINED)};`];
    case "date":
      return [
        `${value} instanceof Date && isDate(${value})`,
        lines(`p = writeDate(p, ${value});`, check("out", checks.ofDate())),
      ];
    case "bytes":
      return [
        `${value} instanceof Uint8Array`,
        lines(`p = writeByteArray(p, ${value});`, check("out", checks.ofBytes(value))),
      ];
  }
}

/**
 * A view of the membrane is left to the general routine, which makes fewer accesses to it. That test also tells V8 the
 * hidden class, from which it knows the prototype without a call.
 */
function isObjectTest(value: string): string {
  return `typeof ${value} === "object" && ${value} !== null && ${value}[VIEWED] === undefined`;
}

function isRecordTest(value: string): string {
  return `${isObjectTest(value)} && (Object.getPrototypeOf(${value}) === Object.prototype || isOtherRecord(${value}))`;
}

/** Writes constant bytes, four at a time. The next item overwrites the padding. */
function store(bytes: readonly number[]): string {
  const padded = Buffer.from([...bytes, 0, 0, 0]);
  const stores: string[] = [];
  for (let offset = 0; offset < bytes.length; offset += 4)
    stores.push(`out.view.setInt32(p + ${String(offset)}, ${String(padded.readInt32LE(offset))}, true);`);
  return lines(...stores, `p += ${String(bytes.length)};`);
}

/** Returns statements that write a flat value, unless its leaves are those of the previous one. */
function unlessRepeated(program: GeneratedProgram, { write, leaves }: Code): string {
  const remembered = leaves.map((leaf) => ({ leaf, last: program.name("last") }));
  program.declare(`let ${remembered.map(({ last }) => last).join(", ")};`);
  // The size is negative while the variables do not describe the bytes. A termination may end their update halfway.
  program.declare("const previous = { block: out.block, start: 0, end: 0 };\nlet size = -1;");
  // V8 calls a built-in for `Object.is`, which is needed only to tell 0 from -0.
  const isSame = remembered.map(
    ({ leaf, last }) => `${leaf} === ${last} && (${last} !== 0 || Object.is(${leaf}, ${last}))`,
  );
  return lines(
    `if (${isSame.join(" && ")} && size >= 0 && size <= out.rules.maxBytes) return previous;`,
    write,
    `const isPlain = out.unexpectedBytes === 0 && !out.isUnusual && out.attachments === undefined;`,
    `if (isPlain && p - out.start <= Math.min(out.rules.maxBytes, ${String(LONGEST_REPEATED)})) {`,
    "size = -1;",
    ...remembered.map(({ leaf, last }) => `${last} = ${leaf};`),
    "if (previous.block !== out.block) previous.block = out.block;",
    "previous.start = out.start;",
    // No later payload may overwrite these bytes, even if this one is never finished.
    "previous.end = out.position = p;",
    "size = p - out.start;",
    "}",
  );
}
