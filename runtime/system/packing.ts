/**
 * Copies values between the threads of one process. A copy is exact, or it is refused with the path of the fault.
 *
 *     return { captain: ada, players: [ada] }; // arrives with one `ada`
 *     return new Money(5);                     // arrives as a `Money`, if the service exports that class
 *     return NOT_FOUND;                        // the application gets its own constant
 *     return { retry: () => 1 };               // refused: result.retry is a function
 *
 * The codec carries a tree of plain data as it is. Any other value is *packed*: flattened to a list, for the same codec.
 */
import { ambient } from "../../decorators/ambient.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Encoded } from "../wire/codec/block.ts";
import type { MessageCodec } from "../wire/codec/messageCodec.ts";
import { decodeWritable } from "../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { classTestsOf, type ClassTests, type PayloadRules } from "../wire/codec/payloadRules.ts";
import { admitsRecord, isObject } from "../wire/codec/plainData.ts";
import { FIRST_INSPECTIONS, TreeWalk, type InspectionBudget, type TreeRules } from "../wire/codec/treeWalk.ts";
import { flatten, type FlattenRules, type Unknown } from "./packing/flatten.ts";
import { restore } from "./packing/restore.ts";
import { SharedExports } from "./packing/sharedExports.ts";

/** A value as a part of a payload. */
export type Wrapped = { readonly data: unknown } | { readonly packed: Uint8Array };

export interface PackOptions extends Pick<FlattenRules, "outcomesOf"> {
  /** Begins the path in a refusal. */
  readonly name: string;
  readonly unknown?: Unknown;
  /** Tests for an unknown class without methods whose instances may become records. */
  readonly admits?: PayloadRules["admits"];
  /** The service receives the value. It may change its copy, so it does not get its own frozen constants. */
  readonly isReceived?: boolean;
}

/** After a payload that is no tree, this many are tested first, because a writer that gives up costs microseconds. */
const DOUBTS = 32;
const UNLIMITED: InspectionBudget = { inspections: Infinity };

export class Packing {
  /** Values may then hold views of the state, whose accessors are the runtime's. */
  readonly isHosted: boolean;
  readonly #exports: SharedExports;
  readonly #tests: ClassTests;
  readonly #readsClasses: boolean;
  readonly #sent: TreeRules;
  readonly #received: TreeRules;
  /**
   * V8 has no fast test for a getter, a symbol, a hidden property or a named property of an array. So only the first values
   * for which a codec has no code are inspected, until one has had such a property. From then on, all are.
   */
  #inspectsAll: boolean;
  readonly #ofWrapped: InspectionBudget = { inspections: FIRST_INSPECTIONS };

  /** @param classes Equal lists on both threads; see `PlainService.classes`. */
  constructor(
    classes: readonly unknown[],
    schema?: ProtocolSchema,
    { isHosted = false, namesArrays = false, readsClasses = false } = {},
  ) {
    this.isHosted = isHosted;
    this.#exports = new SharedExports(classes);
    this.#tests = classTestsOf(schema);
    this.#sent = this.#treeRules(this.#exports.constants, this.#tests.isPlain);
    this.#received = {
      ...this.#treeRules(undefined, readsClasses ? () => false : this.#tests.isInput),
      isReceived: true,
    };
    this.#inspectsAll = namesArrays;
    this.#readsClasses = readsClasses;
  }

  /**
   * Encodes a payload if it is a tree, and otherwise returns undefined.
   *
   * @param isReceived See {@link PackOptions.isReceived}.
   * @param outlines See {@link MessageCodec.writeTree}.
   */
  writeTree(
    codec: MessageCodec,
    payload: object,
    rules: PayloadRules,
    isReceived: boolean,
    outlines = false,
  ): Encoded | undefined {
    const treeRules = isReceived ? this.#received : this.#sent;
    const isDoubted = codec.doubts > 0 || this.#inspectsAll;
    const mayBeTree = !isDoubted || new TreeWalk(treeRules, this.#inspectsAll ? UNLIMITED : undefined).isTree(payload);
    const encoded = mayBeTree
      ? codec.writeTree(payload, rules, new TreeWalk(treeRules, this.isHosted ? undefined : codec), outlines)
      : undefined;
    if (encoded === undefined) codec.doubts = DOUBTS;
    else if (codec.doubts > 0) codec.doubts--;
    return encoded;
  }

  /** Returns a decoded payload, unless that is a packed one. */
  restore(payload: unknown): unknown {
    return payload instanceof Uint8Array ? this.unpack(payload) : payload;
  }

  wrap(value: unknown): Wrapped {
    const budget = this.#inspectsAll ? UNLIMITED : this.#ofWrapped;
    return isObject(value) && !new TreeWalk(this.#sent, this.isHosted ? undefined : budget).isTree(value)
      ? { packed: this.pack(value) }
      : { data: value };
  }

  unwrap(wrapped: Wrapped): unknown {
    return "packed" in wrapped ? this.unpack(wrapped.packed) : wrapped.data;
  }

  /** Packs what a service sends. */
  pack(value: unknown, unknown: Unknown = "refuse"): Uint8Array {
    return this.packAs(value, { name: Array.isArray(value) ? "arguments" : "value", unknown });
  }

  /** @throws PayloadError if the value holds what it must refuse. */
  packAs(
    value: unknown,
    { name, unknown = "refuse", isReceived = false, admits, outcomesOf }: PackOptions,
  ): Uint8Array {
    const { isHosted } = this;
    const { isInput, isPlain, hides } = this.#tests;
    const items = flatten(isHosted ? (ambient.plainView?.(value) ?? value) : value, name, unknown, {
      exports: this.#exports,
      constants: isReceived ? undefined : this.#exports.constants,
      admits: admits ?? (isReceived ? isInput : isPlain),
      isHosted,
      hides,
      isReceived,
      needsClasses: isReceived && this.#readsClasses,
      constructs: true,
      outcomesOf,
      onHidden: () => void (this.#inspectsAll = !isHosted),
    });
    // The receiver may send the value back.
    return encodePayload([this.#inspectsAll, items]);
  }

  unpack(packed: Uint8Array): unknown {
    const [inspectsAll, items] = decodeWritable(packed) as readonly [boolean, readonly unknown[]];
    this.#inspectsAll ||= inspectsAll;
    return restore(items, this.#exports);
  }

  #treeRules(constants: TreeRules["constants"], admits: PayloadRules["admits"]): TreeRules {
    const isUnknown = (instance: object): boolean =>
      this.#exports.indexOf(Reflect.getPrototypeOf(instance)) === undefined;
    return { constants, becomesRecord: (instance) => isUnknown(instance) && admitsRecord(instance, admits) };
  }
}
