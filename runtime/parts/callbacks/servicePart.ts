/** Gives events, handles and the application's sinks to a service that does not run plain, such as a durable one. */
import type { RoleSchema } from "../../../decorators/schema.ts";
import type { ServiceHost, ServicePart } from "../../host/interfaces/servicePart.ts";
import { roleSchemaOf } from "../../schema/roleSchema.ts";
import { APPLICATION_PORT, parametersOf } from "../../system/applicationPort.ts";
import { Packing } from "../../system/packing.ts";
import { PORT_NODE } from "../../system/systemNodes.ts";
import { targetOf } from "../../system/targets.ts";
import { Callbacks, type CallbackLink } from "./callbacks.ts";
import { shareSinks } from "./hostedSinks.ts";

export const servicePart: ServicePart = (host) => {
  const link = linkOf(host);
  const callbacks = new Callbacks(link);
  const withOwnSinks = shareSinks(host, callbacks);
  return {
    construct(create, values) {
      const object = withOwnSinks(() => create(callbacks.receive(link.schema.parameters, values)));
      callbacks.redirectEvents(object);
      return object;
    },
    methodOf(object, name) {
      const parameters = parametersOf(link.schema, name);
      if (parameters.every(({ handle }) => handle === undefined)) return undefined;
      const method = Reflect.get(object, name) as (...values: unknown[]) => unknown;
      return function (this: object, ...values: unknown[]): unknown {
        return method.apply(this, callbacks.receive(parameters, values));
      };
    },
    start: () => callbacks.start(),
  };
};

function linkOf(host: ServiceHost): CallbackLink {
  const { deployment, instance, outbox } = host;
  const port = deployment.roles.get(APPLICATION_PORT);
  const target = port && targetOf(port, PORT_NODE);
  return {
    schema: roleSchemaOf(deployment.schema, instance.role) as RoleSchema,
    packing: deployment.packing ?? new Packing([]),
    instance: instance.number,
    instances: deployment.instances.length,
    send(method, payload) {
      const handler = port?.handlers.get(method);
      if (target === undefined || handler === undefined) throw new Error("The build lacks the application's port.");
      return host.activate(() => outbox.send(target, handler, payload));
    },
    report: (error) => host.report(error),
    // An activation cannot begin within other work of the host, such as the check of a loan.
    isBusy: () => !outbox.isOpen,
  };
}
