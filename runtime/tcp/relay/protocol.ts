/** Parses and validates the lines that a client sends to a relay. */
import type { Deployment } from "../../system/deployment.ts";
import { receives } from "../../system/targets.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { fromTaggedJson, TaggedJsonError } from "./taggedJson.ts";

/** The protocol version, which a client may require in its hello. */
export const RELAY_VERSION = 1;

/** A line of a client whose destination node and handler are known to exist. */
export interface ClientMessage {
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly payload: unknown;
  /** The reply repeats it. */
  readonly request: string | number | undefined;
}

/** An invalid line. The relay reports it to the client and, after a valid hello, keeps the connection open. */
export class InvalidLineError extends Error {
  override readonly name = "InvalidLineError";
}

/**
 * Parses `{"hello": {"role": "Client", "id": "client-1"}, "riven": 1}` into the client's address.
 *
 * @throws InvalidLineError
 */
export function readHello(deployment: Deployment, line: string): LogicalAddress {
  const json = readObject(line);
  if (!("hello" in json)) throw new InvalidLineError("the first line must be a hello");
  const version = json["riven"];
  if (version !== undefined && version !== RELAY_VERSION) {
    throw new InvalidLineError(
      `this relay supports version ${String(RELAY_VERSION)}, but the client requested ${quote(version)}`,
    );
  }
  const address = readAddress(json["hello"], "hello");
  const role = deployment.roles.get(address.role);
  if (role?.external !== true) {
    const externals = [...deployment.roles.values()].filter(({ external }) => external).map(({ name }) => name);
    throw new InvalidLineError(
      `${JSON.stringify(address.role)} is not an external role; use ${externals.join(" or ")}`,
    );
  }
  if (!role.nodes.some(({ id }) => id === address.id)) {
    const ids = role.nodes.map(({ id }) => id);
    throw new InvalidLineError(
      `there is no ${address.role} ${JSON.stringify(address.id)}; there are ${String(ids.length)}, the first is ${String(ids[0])}`,
    );
  }
  return address;
}

/**
 * Parses `{"to": {"role": "Leader", "id": "leader"}, "handler": "propose", "payload": {…}}`.
 *
 * @throws InvalidLineError
 */
export function readMessage(deployment: Deployment, line: string): ClientMessage {
  const json = readObject(line);
  const to = readAddress(json["to"], "to");
  const role = deployment.roles.get(to.role);
  if (role === undefined || role.external)
    throw new InvalidLineError(`there is no role ${JSON.stringify(to.role)} to send to`);
  if (!role.nodes.some(({ id }) => id === to.id)) {
    throw new InvalidLineError(`there is no ${to.role} ${JSON.stringify(to.id)}`);
  }
  const handler = json["handler"];
  if (typeof handler !== "string" || !receives(role, handler)) {
    throw new InvalidLineError(`${to.role} has no message handler ${quote(handler)}`);
  }
  const request = json["request"];
  if (request !== undefined && typeof request !== "string" && typeof request !== "number")
    throw new InvalidLineError(`"request" must be a string or a number`);
  try {
    return { to, handler, payload: fromTaggedJson(json["payload"]), request };
  } catch (error) {
    if (error instanceof TaggedJsonError) throw new InvalidLineError(`the payload has ${error.message}`);
    throw error;
  }
}

/** Prints a scalar. Printing a deeply nested value would exhaust the stack. */
function quote(json: unknown): string {
  return typeof json === "object" && json !== null ? "an object" : JSON.stringify(json);
}

function readAddress(json: unknown, name: string): LogicalAddress {
  if (isObject(json)) {
    const { role, id } = json;
    if (typeof role === "string" && typeof id === "string") return { role, id };
  }
  throw new InvalidLineError(`"${name}" must be {"role": "...", "id": "..."}`);
}

function readObject(line: string): Readonly<Record<string, unknown>> {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (error) {
    throw new InvalidLineError(`the line is not JSON: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (isObject(json)) return json;
  throw new InvalidLineError("the line is not a JSON object");
}

function isObject(json: unknown): json is Readonly<Record<string, unknown>> {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}
