/**
 * Ports. To a host, a port is an external role with one node. The process takes the requests to that node after they
 * have passed the output gate, and sends the results back as ordinary replies.
 */
import { BOUND } from "../../../decorators/binding.ts";
import type { PortCalls, PortCallsOptions } from "../../host/interfaces/asyncPart.ts";
import { roleSchemaOf } from "../../schema/roleSchema.ts";
import type { DeployedAsk, DeployedRole, Deployment } from "../../system/deployment.ts";
import type { MessageSender } from "../../system/references.ts";
import { APPLICATION_PORT, type ApplicationPort } from "../../system/applicationPort.ts";
import { requireFactories, SharedPorts } from "../../system/sharedPorts.ts";
import { targetOf } from "../../system/targets.ts";
import { describeError } from "../../system/errors.ts";
import { rejectionTo } from "../../system/rejectionTo.ts";
import { replyTo, type Request } from "../../system/replies.ts";
import { PORT_NODE } from "../../system/systemNodes.ts";
import { printLogical, type DeployedInstance, type DeployedNode } from "../../wire/address.ts";
import { inContextOf } from "../../wire/asyncContext.ts";
import { copyPayload } from "../../wire/codec/copyPayload.ts";
import { decodePayload } from "../../wire/codec/payloadDecoder.ts";
import type { Message } from "../../wire/message.ts";
import { argumentListOf } from "../../system/argumentLists.ts";
import { callWithoutChange } from "../../system/unchangedArguments.ts";
import type { Log } from "../../wire/log.ts";

/** The longest wait for disposal. A pool that waits for a hanging query must not block the next incarnation. */
const DISPOSAL_MILLISECONDS = 1000;

export function isPort({ schema }: Deployment, role: string): boolean {
  return roleSchemaOf(schema, role)?.isPort === true;
}

/** Creates the object that `port()` returns. */
export function bindPort(deployment: Deployment, outbox: MessageSender, name: string, deadline: number): object {
  const role = deployment.roles.get(name);
  if (role === undefined || !isPort(deployment, name))
    throw new Error(`The system's schema has no port ${name}. Run riven build, and pass its output as rewritten.`);
  const target = targetOf(role, PORT_NODE);
  const port = { [BOUND]: true, id: PORT_NODE };
  for (const [method, route] of role.handlers) {
    const handler = { ...route, ask: route.ask && { ...route.ask, deadline } };
    const { pack } = argumentListOf(parametersOf(deployment, name, method));
    const call = (...values: unknown[]): unknown => outbox.send(target, handler, pack(...values));
    Object.defineProperty(port, method, { value: call });
  }
  return Object.freeze(port);
}

/** Calls a method of a port's implementation with copies of the arguments in a payload, which it must not change. */
export function callPort(
  deployment: Deployment,
  port: string,
  service: object,
  method: string,
  payload: unknown,
  log?: Log,
): unknown {
  const implementation: unknown = Reflect.get(service, method);
  if (typeof implementation !== "function") throw new TypeError(`The port ${port} has no method ${method}.`);
  const copy = copyPayload(payload) as { readonly [parameter: string]: unknown };
  const values = parametersOf(deployment, port, method).map((name) => copy[name]);
  const call = (): unknown => Reflect.apply(implementation, service, values);
  return callWithoutChange(`${method} of the port ${port}`, values, call, log);
}

function parametersOf({ schema }: Deployment, port: string, method: string): readonly string[] {
  const payload = roleSchemaOf(schema, port)?.handlers[method]?.payload;
  return payload?.kind === "object" ? payload.properties.map(({ name }) => name) : [];
}

/**
 * Prepares to answer the ports that some instances call. Returns undefined if they call none.
 *
 * @throws Error when such a port has no factory.
 */
export function openPorts(options: PortCallsOptions): PortCalls | undefined {
  const { schema, system } = options.deployment;
  const isLocal = (sender: string): boolean => options.instances.some(({ role }) => role === sender);
  const called = Object.entries(schema?.roles ?? {})
    .filter(([, role]) => role.isPort && Object.values(role.handlers).some(({ senders }) => senders.some(isLocal)))
    .map(([name]) => name);
  requireFactories(
    called.filter((name) => name !== APPLICATION_PORT),
    system.ports,
  );
  return called.length === 0 ? undefined : new OpenPorts(options);
}

class OpenPorts implements PortCalls {
  readonly #options: PortCallsOptions;
  readonly #objects: SharedPorts;
  readonly #applicationHandlers: DeployedRole["handlers"] | undefined;
  #isClosed = false;

  constructor(options: PortCallsOptions) {
    this.#options = options;
    this.#applicationHandlers = options.deployment.roles.get(APPLICATION_PORT)?.handlers;
    this.#objects = new SharedPorts(options.deployment.system.ports, options.log);
  }

  take(asker: DeployedInstance, messages: readonly Message[]): readonly Message[] {
    const others: Message[] = [];
    for (const message of messages) {
      if (isPort(this.#options.deployment, message.destination.role)) this.call(asker, message);
      else others.push(message);
    }
    return others;
  }

  call(asker: DeployedInstance, message: Message): void {
    if (this.#isClosed) return;
    if (message.ask === undefined) inContextOf(message.cause, () => this.#callApplication(message));
    else void inContextOf(message.cause, () => this.#answer(asker, message));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const { created } = this.#objects;
    const disposals = [...(this.#options.application === undefined ? created : [])].map(([subject, service]) =>
      disposeInTime(service).catch((error: unknown) =>
        this.#options.log(`${subject} was not disposed of: ${describeError(error).message}`),
      ),
    );
    created.clear();
    await Promise.all(disposals);
  }

  async #answer(asker: DeployedInstance, message: Message): Promise<void> {
    const { deployment, send, log } = this.#options;
    const { destination, handler, ask: address } = message;
    const { role: port, node } = destination;
    const ask = deployment.roles.get(port)?.handlers.get(handler)?.ask as DeployedAsk;
    const request = { ask, asker: targetOf(deployment.roles.get(asker.role) as DeployedRole, asker.id), address };
    let reply: Message | undefined;
    try {
      const result =
        port === APPLICATION_PORT
          ? this.#callApplication(message)
          : callPort(
              deployment,
              port,
              await this.#objects.get(asker, port),
              handler,
              decodePayload(message.payload),
              log,
            );
      reply = replyWith(await result, request, node);
    } catch (error) {
      reply = rejectionTo(request, node, error);
    }
    if (reply !== undefined && !this.#isClosed) send(reply);
  }

  #callApplication(message: Message): unknown {
    const payload = this.#applicationHandlers?.get(message.handler)?.codec.read(message, false);
    return this.#options.application?.[message.handler as keyof ApplicationPort](payload as never);
  }
}

/** Words the error for a result that is not data like the error for one of the wrong type. */
function replyWith(value: unknown, request: Request, port: DeployedNode): Message | undefined {
  try {
    return replyTo(request, port, { value });
  } catch (cause) {
    const subject = `The reply of ${printLogical(port)} to ${request.ask.message}`;
    throw new TypeError(`${subject} is invalid: ${describeError(cause).message}`, { cause });
  }
}

function disposeInTime(created: Promise<Partial<AsyncDisposable & Disposable>>): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new Error(`it took more than ${String(DISPOSAL_MILLISECONDS)} ms.`));
    const timer = setTimeout(giveUp, DISPOSAL_MILLISECONDS);
    void created
      .then((service) => (service[Symbol.asyncDispose] ?? service[Symbol.dispose])?.call(service))
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}
