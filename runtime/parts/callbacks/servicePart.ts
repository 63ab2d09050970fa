/** Gives events, handles and the application's sinks to a service that does not run plain, such as a durable one. */
import type { ServicePart } from "../../host/interfaces/servicePart.ts";
import { parametersOf } from "../../system/applicationPort.ts";
import { Callbacks } from "./callbacks.ts";
import { shareSinks } from "./hostedSinks.ts";

export const servicePart: ServicePart = (host) => {
  const callbacks = new Callbacks(host);
  const withOwnSinks = shareSinks(host, callbacks);
  return {
    construct(create, values) {
      const object = withOwnSinks(() => create(callbacks.receive(callbacks.schema.parameters, values)));
      callbacks.redirectEvents(object);
      return object;
    },
    methodOf(object, name) {
      const parameters = parametersOf(callbacks.schema, name);
      if (parameters.every(({ handle }) => handle === undefined)) return undefined;
      const method = Reflect.get(object, name) as (...values: unknown[]) => unknown;
      return function (this: object, ...values: unknown[]): unknown {
        return method.apply(this, callbacks.receive(parameters, values));
      };
    },
    argumentsOf: (_, values) => values,
    start: () => callbacks.start(),
  };
};
