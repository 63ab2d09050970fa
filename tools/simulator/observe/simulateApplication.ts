/**
 * Stands in for the listeners and the handles of an application. A generated number names each handle. Its calls and the
 * events are messages to the application's port, so the verifier compares them like any others.
 *
 * The part that threads use would release a handle after a garbage collection, which no seed determines.
 */
import { BOUND } from "../../../decorators/binding.ts";
import type { NamedSchema, Schema } from "../../../decorators/schema.ts";
import { declareSink } from "../../../decorators/sink.ts";
import {
  APPLICATION_PORT,
  dataOfError,
  type DeployedHandler,
  type DeployedRole,
  parametersOf,
  type Parts,
  PORT_NODE,
  targetOf,
} from "../../../runtime/index.ts";

export interface SimulatedCall {
  readonly target: string;
  readonly name: string;
  readonly values: readonly unknown[];
  /** The type of the answer to generate. */
  readonly reply?: Schema;
}

export const simulateApplication: NonNullable<Parts["service"]> = ({ deployment, instance, outbox }) => {
  const schema = deployment.schema?.roles[instance.role];
  const port = deployment.roles.get(APPLICATION_PORT) as DeployedRole;
  const handles = new Map<string, object>();

  /** @param reply The type of the answer, unless the call is that of a sink or an event. */
  const methodOf =
    (target: string, name: string, reply?: Schema) =>
    (...values: readonly unknown[]): unknown => {
      const handler = port.handlers.get(reply === undefined ? "tell" : "ask") as DeployedHandler;
      // The stack of an error would differ between a class and its components.
      const data = values.map((value) => (value instanceof Error ? dataOfError(value) : value));
      const call: SimulatedCall = { target, name, values: data, ...(reply && { reply }) };
      return outbox.send(targetOf(port, PORT_NODE), handler, call);
    };

  function createHandle(target: string, { handle: methods = {}, replies = {} }: NamedSchema): object {
    const create = (replyOf: (name: string) => Schema | undefined): object => {
      const handle = "" in methods ? methodOf(target, "", replyOf("")) : {};
      for (const name of Object.keys(methods))
        if (name !== "") Object.defineProperty(handle, name, { value: methodOf(target, name, replyOf(name)) });
      return Object.freeze(Object.defineProperty(handle, BOUND, { value: true }));
    };
    const handle = create((name) => replies[name] ?? { kind: "undefined" });
    declareSink(
      handle,
      create(() => undefined),
    );
    return handle;
  }

  const receive = (parameters: readonly NamedSchema[], values: readonly unknown[]): unknown[] =>
    values.map((value, index) => {
      const parameter = parameters[index];
      if (parameter?.handle === undefined || typeof value !== "number") return value;
      const target = `handle ${String(value)}`;
      const key = JSON.stringify([target, parameter.handle, parameter.replies]);
      return handles.getOrInsertComputed(key, () => createHandle(target, parameter));
    });

  return {
    construct(create, values) {
      const object = create(receive(schema?.parameters ?? [], values));
      if (schema?.emits === true) Object.defineProperty(object, "emit", { value: methodOf("service", "emit") });
      return object;
    },
    methodOf(object, name) {
      const parameters = parametersOf(schema, name);
      if (parameters.every(({ handle }) => handle === undefined)) return undefined;
      const method = Reflect.get(object, name) as (...values: unknown[]) => unknown;
      return function (this: object, ...values: unknown[]): unknown {
        return method.apply(this, receive(parameters, values));
      };
    },
    start: () => undefined,
  };
};
