/**
 * Encodes and decodes one type of message, with code that it generates for the payloads that it has seen.
 *
 *     @On() put(m: { tags: string[] }) { this.count += m.tags.length; } // no code changes it, so it can be frozen
 *     @On() put(m: { tags: string[] }) { m.tags.sort(); }               // the handler needs a writable copy
 */
import type { PayloadFact, ValuePath } from "../../../decorators/schema.ts";
import { forInspection, type Encoded } from "./block.ts";
import { findNaN } from "./findNaN.ts";
import { generateReader, readUnexpected, type PayloadReader } from "./generateReader.ts";
import { generateWriter, writeUnexpected, type PayloadWriter } from "./generateWriter.ts";
import { Learner } from "./learner.ts";
import { completed } from "./outline.ts";
import { anticipate, begin, finish, out } from "./output.ts";
import { configure, whole } from "./payloadDecoder.ts";
import { explained, REFUSED } from "./payloadEncoder.ts";
import { PayloadError, PayloadTooLarge } from "./payloadError.ts";
import type { PayloadRules } from "./payloadRules.ts";
import { HEADROOM } from "./plainData.ts";
import { from, seek } from "./readLeaves.ts";
import { isSharedCopy } from "./sharedCopies.ts";
import { FIRST_INSPECTIONS, type TreeWalk } from "./treeWalk.ts";
import { NO_CHECKS, type TypeChecks } from "./typeChecks.ts";

/** The functions for the current layout. Each is generated when it is first needed. */
class Code {
  read: PayloadReader | undefined;
  readChecked: PayloadReader | undefined;
  write: PayloadWriter | undefined;
  writeChecked: PayloadWriter | undefined;
  writeTree: PayloadWriter | undefined;
  outlineTree: PayloadWriter | undefined;
  append: PayloadWriter | undefined;

  constructor(reader?: PayloadReader, writer?: PayloadWriter) {
    this.read = this.readChecked = reader;
    this.write = this.writeChecked = this.writeTree = this.outlineTree = this.append = writer;
  }
}

const GENERAL_CODE = new Code(() => readUnexpected(0), writeUnexpected);

/** The codec of one message type. */
export class MessageCodec {
  /** True unless the compiler has found that no code changes the payloads. */
  readonly isWritable: boolean;
  /** The tests of the declared type, for {@link readUntrusted} and {@link writeChecked}. Set it before either is used. */
  checks: TypeChecks = NO_CHECKS;
  /** True if the latest call of either method has shown that its payload passes them, and every other test of input. */
  isProven = false;
  /** A record without a prototype arrives as one. Elsewhere than in a hosted service on threads, it gains `Object`'s. */
  keepsPrototypes = false;
  /** A record that would lose data is refused, because the application sends it to a hosted service on threads. */
  inspects = false;
  /** For `Packing`: the number of further payloads that it tests before it writes them. */
  doubts = 0;
  /** See `InspectionBudget`. Only what the generated code does not expect uses it up. */
  inspections = FIRST_INSPECTIONS;
  readonly #compared: readonly ValuePath[];
  readonly #learner = new Learner();
  #code = GENERAL_CODE;
  #lastSize = 0;

  /**
   * @param facts The default suits forwards, which no code changes.
   * @param compared See `PlanRules.comparedColumns`.
   */
  constructor(
    readonly facts: readonly PayloadFact[] = ["frozen"],
    compared: readonly ValuePath[] = [],
  ) {
    this.isWritable = !facts.includes("frozen");
    this.#compared = compared;
  }

  /**
   * Encodes a payload. The result is valid until the next write, but its bytes are never overwritten.
   *
   * @throws PayloadError or PayloadTooLarge, like `encodePayload`.
   */
  write(value: unknown, rules: PayloadRules): Encoded {
    const { layout, hasRepeats } = this.#learner;
    const writer = (this.#code.write ??= generateWriter(layout, NO_CHECKS, hasRepeats ? "repeats" : undefined));
    return this.#encode(writer, value, rules);
  }

  /**
   * Like {@link write}, and sets {@link isProven}. If that is true, the result also has a payload that agrees with the
   * bytes, whatever a getter would answer now.
   */
  writeChecked(value: unknown, rules: PayloadRules): { readonly encoded: Encoded; readonly payload: unknown } {
    const writer = (this.#code.writeChecked ??= generateWriter(this.#learner.layout, this.checks, "outline"));
    const encoded = this.#encode(writer, value, rules);
    const outline = this.takeOutline();
    this.isProven = out.unexpectedBytes === 0 && !out.isUnproven && !out.isUnusual;
    const isReady = out.isOutlineComplete || !this.isProven;
    return isReady ? { encoded, payload: outline } : new OutlinedPayload(this, encoded, outline);
  }

  /**
   * Like {@link write}, but returns undefined unless the payload is a tree of plain data.
   *
   * @param outlines Leaves the outline of the payload for {@link takeOutline}.
   */
  writeTree(value: unknown, rules: PayloadRules, tree: TreeWalk, outlines = false): Encoded | undefined {
    const [code, { layout }] = [this.#code, this.#learner];
    const writer = outlines
      ? (code.outlineTree ??= generateWriter(layout, NO_CHECKS, "outline", true))
      : (code.writeTree ??= generateWriter(layout, NO_CHECKS, undefined, true));
    try {
      return this.#encode(writer, value, rules, tree);
    } catch (error) {
      // The writer follows a cycle until it is nested too deeply, or too large.
      if (error === REFUSED || (error instanceof PayloadTooLarge && !tree.restarted().isTree(value))) return undefined;
      throw error;
    }
  }

  /** Returns the outline of the latest payload, if its writer has made one. */
  takeOutline(): unknown {
    const { outline } = out;
    out.outline = undefined;
    return outline;
  }

  /** Writes a value as one of the items of a larger payload, and returns the next position. */
  append(position: number, value: unknown): number {
    const writer = (this.#code.append ??= generateWriter(this.#learner.layout, NO_CHECKS));
    const offset = position - out.start;
    out.unexpectedBytes = 0;
    const end = writer(position, value) as number;
    this.#count({ block: out.block, start: out.start + offset, end }, out.unexpectedBytes);
    return end;
  }

  /**
   * Decodes a payload into a fresh value.
   *
   * @param mayFreeze False if nothing benefits from a frozen payload. Freezing takes about as long as decoding.
   * @throws PayloadError when the bytes are not exactly one payload.
   */
  read(encoded: Encoded, mayFreeze = true): unknown {
    configure(0, false, mayFreeze && !this.isWritable);
    return this.#decode(this.#reader(), encoded, false);
  }

  /**
   * Decodes a payload for a server. It also rejects NaN in the columns that a proof compares, because a maximum or a
   * threshold over NaN would depend on the order of arrival.
   */
  readMessage(encoded: Encoded, mayFreeze = true): unknown {
    configure(HEADROOM, false, mayFreeze && !this.isWritable);
    return this.#decode(this.#reader(), encoded, true);
  }

  /**
   * Decodes a payload of a client, and sets {@link isProven}. It also rejects colliding keys, and any invalid date,
   * because the analysis assumes that `toISOString` succeeds for input.
   *
   * @param headroom The number of levels by which the payload must stay below the nesting limit.
   */
  readUntrusted(encoded: Encoded, headroom: number, mayFreeze = true): unknown {
    configure(headroom, true, mayFreeze && !this.isWritable, this.keepsPrototypes);
    return this.#decode((this.#code.readChecked ??= generateReader(this.#learner.layout, this.checks)), encoded, true);
  }

  #reader(): PayloadReader {
    return (this.#code.read ??= generateReader(this.#learner.layout, NO_CHECKS));
  }

  #encode(writer: PayloadWriter, value: unknown, rules: PayloadRules, tree?: TreeWalk): Encoded {
    const start = begin(rules);
    if (tree !== undefined) out.tree = tree;
    out.keepsPrototypes = this.keepsPrototypes;
    out.inspects = tree?.isReceived ?? this.inspects;
    let encoded: Encoded;
    try {
      const end = writer(anticipate(start, this.#lastSize), value);
      if (typeof end !== "number") return end;
      encoded = finish(end);
    } catch (error) {
      throw tree === undefined ? explained(error, value) : error;
    } finally {
      out.tree = undefined;
      out.keepsPrototypes = out.inspects = false;
      out.isBusy = false;
    }
    this.#lastSize = encoded.end - encoded.start;
    this.#count(encoded, out.unexpectedBytes);
    return encoded;
  }

  #decode(reader: PayloadReader, encoded: Encoded, isMessage: boolean): unknown {
    const { block } = encoded;
    seek(block.bytes, encoded.start, encoded.end);
    if (block.attached !== undefined) {
      from.attached = block.attached;
      from.copiesAttached = !block.isReadOnce && (this.isWritable || block.attached.some(isSharedCopy));
    }
    const payload = whole(reader(block.view));
    if (from.isUnusual && isMessage) this.#refuseUnusual(payload);
    this.isProven = from.unexpectedBytes === 0 && !from.isUnproven;
    this.#count(encoded, from.unexpectedBytes);
    return payload;
  }

  #refuseUnusual(payload: unknown): void {
    if (from.isUntrusted && from.hasInvalidDate)
      throw new PayloadError("payload holds an invalid Date. Send null, or omit it.");
    for (const column of this.#compared) {
      const found = findNaN(payload, column);
      if (found !== undefined)
        throw new PayloadError(`payload${found}, but a proof of the plan compares it. Send another value.`);
    }
  }

  #count(encoded: Encoded, unexpectedBytes: number): void {
    if (this.#learner.count(encoded, unexpectedBytes)) this.#code = new Code();
  }
}

/** Below this size, decoding a payload is faster than completing its outline. */
const SMALL_PAYLOAD = 256;

/** A payload that has just been encoded, and is decoded only as far as the sender reads it. */
class OutlinedPayload {
  readonly #codec: MessageCodec;
  #decoded: unknown;

  constructor(
    codec: MessageCodec,
    readonly encoded: Encoded,
    readonly outline: unknown,
  ) {
    this.#codec = codec;
  }

  get payload(): unknown {
    const { block, start, end } = this.encoded;
    return end - start + block.attachedBytes < SMALL_PAYLOAD
      ? this.#decode()
      : completed(this.outline, () => this.#decode());
  }

  #decode(): unknown {
    return (this.#decoded ??= this.#codec.read(forInspection(this.encoded), false));
  }
}
