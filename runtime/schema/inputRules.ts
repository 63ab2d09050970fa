/**
 * Decides which messages a handler accepts. The rewrite rules assume the declared payload types and senders, so the
 * original and the rewritten system both enforce them.
 *
 * The sender's runtime applies the rules before it computes a key, which lets a client see the error at its send
 * statement. A receiver applies them again to messages from another process of an external role, which it cannot trust.
 * The payload of a server is validated only if the compiler could not prove its type.
 *
 *     @On() voted(m: { id: string }, from: Ref<Participant>) { … }
 *
 * This handler accepts `{ id: "b1" }` from a `Participant`. It refuses the same message from a `Client`, because the
 * type of `from` does not name that role.
 */
import type { HandlerSchema, NamedSchema, ProtocolSchema, Schema } from "../../decorators/schema.ts";
import { forInspection, type Encoded } from "../wire/codec/block.ts";
import type { PayloadRules } from "../wire/codec/payloadRules.ts";
import { HEADROOM } from "../wire/codec/plainData.ts";
import { PayloadError } from "../wire/codec/payloadError.ts";
import type { MessageCodec } from "../wire/codec/messageCodec.ts";
import { createValidator, findMismatch } from "./findMismatch.ts";
import { printMismatch } from "./printMismatch.ts";
import { typeChecksOf } from "./typeChecksOf.ts";
import { roleSchemaOf } from "./roleSchema.ts";

export interface InputRules {
  /** Returns the reason why the handler does not accept messages from a role. */
  findSenderProblem(role: string): string | undefined;
  /**
   * Returns the reason why the handler does not accept a server's message, which may have undeclared properties.
   *
   * @param isUnusual Also looks for a NaN that the plan excludes, and for too many levels.
   */
  findServerProblem(role: string, encoded: Encoded, isUnusual: boolean): string | undefined;
  /**
   * Decodes and validates the payload of a message from an external role.
   *
   * @param mayFreeze See `MessageCodec.read`.
   */
  read(
    role: string,
    encoded: Encoded,
    mayFreeze?: boolean,
  ): { readonly payload: unknown; readonly problem?: never } | { readonly problem: string };
  /**
   * Encodes and validates a message of an external role. The result is valid until the next write. Its `payload` agrees
   * with the bytes even if a getter answers differently each time, so the routing key must be computed from it.
   *
   * @throws PayloadError or PayloadTooLarge if the value cannot be encoded.
   */
  write(role: string, value: unknown, rules: PayloadRules): WrittenPayload | { readonly problem: string };
}

export interface WrittenPayload {
  readonly encoded: Encoded;
  readonly payload: unknown;
  /** See outline.ts. If it is present, it is cheaper to read than `payload`. */
  readonly outline?: unknown;
  readonly problem?: never;
}

/** Creates the rules of one message handler; undefined when the schema does not describe its role. */
export function createInputRules(
  schema: ProtocolSchema | undefined,
  role: string,
  handler: string,
  codec: MessageCodec,
): InputRules | undefined {
  const handlers = roleSchemaOf(schema, role)?.handlers;
  if (schema === undefined || handlers === undefined) return undefined;
  const described: HandlerSchema | undefined = Object.hasOwn(handlers, handler) ? handlers[handler] : undefined;
  const declared: Schema = described?.payload ?? { kind: "undefined" };
  const isClosed = codec.facts.includes("closed");
  const validate = createValidator(declared, schema.definitions, isClosed ? "message" : "open");
  codec.checks = typeChecksOf(declared, schema.definitions, isClosed);
  const isServer = roleSchemaOf(schema, role)?.external === false;
  const senders = new Set(described?.senders);
  // Most handlers have one sender, and a comparison is cheaper than a lookup.
  const [firstSender] = senders;
  const findSenderProblem = (sender: string): string | undefined => {
    if (sender === firstSender || senders.has(sender)) return undefined;
    if (described === undefined) return "the schema does not list the handler; if it is new, run riven build";
    const permitted = senders.size === 0 ? "no role" : `only ${described.senders.join(" and ")}`;
    return `${permitted} may send it; to accept ${sender}, name that role in the type of the from parameter or, if the role is external and there is no such parameter, give the decorator the option external: true`;
  };
  /** The latest sender whose usual messages need no test. */
  let provenSender: string | undefined;
  const examineServer = (sender: string, encoded: Encoded, isUnusual: boolean): string | undefined => {
    const mayFailToDecode = isUnusual && isServer;
    const problem = findSenderProblem(sender) ?? (mayFailToDecode ? findDecodingProblem(encoded, codec) : undefined);
    if (problem !== undefined) return problem;
    if (described?.unproven?.includes(sender) !== true) {
      provenSender = sender;
      return undefined;
    }
    const mismatch = findMismatch(declared, codec.read(encoded, false), schema.definitions);
    return mismatch && printMismatch("payload", mismatch);
  };
  const input: InputRules = {
    findSenderProblem,
    findServerProblem: (sender, encoded, isUnusual) =>
      sender === provenSender && !isUnusual ? undefined : examineServer(sender, encoded, isUnusual),
    read(sender, encoded, mayFreeze) {
      const problem = findSenderProblem(sender);
      if (problem !== undefined) return { problem };
      try {
        const payload = codec.readUntrusted(encoded, CLIENT_HEADROOM, mayFreeze);
        const mismatch = codec.isProven ? undefined : validate(payload);
        return mismatch === undefined ? { payload } : { problem: printMismatch("payload", mismatch) };
      } catch (error) {
        return { problem: problemOf(error) };
      }
    },
    write(sender, value, rules) {
      const written = codec.writeChecked(value, rules);
      if (codec.isProven && findSenderProblem(sender) === undefined) return written;
      const { encoded } = written;
      const read = input.read(sender, forInspection(encoded), false);
      return read.problem === undefined ? { encoded, payload: read.payload } : read;
    },
  };
  return input;
}

function findDecodingProblem(encoded: Encoded, codec: MessageCodec): string | undefined {
  try {
    codec.readMessage(encoded, false);
    return undefined;
  } catch (error) {
    return problemOf(error);
  }
}

function problemOf(error: unknown): string {
  if (!(error instanceof PayloadError)) throw error;
  return error.message.slice(0, LONGEST_PROBLEM).replace(/\.$/, "");
}

/** A server can wrap a client's payload in a message that another server accepts. */
const CLIENT_HEADROOM = 2 * HEADROOM;

/** The path of a NaN contains property names, whose length the sender chooses. */
const LONGEST_PROBLEM = 1_000;

/** Returns the reason why a value does not have the declared type of a reply. */
function findReplyProblem(
  reply: Schema | undefined,
  value: unknown,
  schema: ProtocolSchema | undefined,
): string | undefined {
  const mismatch = reply && findMismatch(reply, value, schema?.definitions);
  const isAbsent = value === undefined || value === null;
  const fix = isAbsent ? `. If that is intended, add \`| ${String(value)}\` to the type of the result` : "";
  return mismatch && printMismatch("reply", mismatch) + fix;
}

/** Returns a function that says why the arguments of a stage do not have the types of its parameters. */
function checkArgumentsOf(
  properties: readonly NamedSchema[],
  schema: ProtocolSchema | undefined,
): (payload: object) => string | undefined {
  const validate = createValidator({ kind: "object", properties }, schema?.definitions ?? {}, "open");
  return (payload) => {
    const mismatch = validate(payload);
    return mismatch && printMismatch("arguments", mismatch);
  };
}

export const validationPart = { createInputRules, findReplyProblem, checkArgumentsOf };

export type Validation = typeof validationPart;
