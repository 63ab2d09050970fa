/** The steps that the starts of a plain and of a hosted service share. */
import { EventEmitter } from "node:events";
import type { CopiedState, PlainParameter, PlainSink } from "../../decorators/plainService.ts";
import type { Lifetime } from "../client/serviceHandle.ts";
import type { Packing } from "../system/packing.ts";
import type { NodeClass } from "../system/system.ts";
import type { Log } from "../wire/log.ts";
import { ApplicationObjects, type ApplicationOptions } from "./applicationObjects.ts";
import { findSink } from "./findSinks.ts";
import type { ThreadProgram } from "./threadProgram.ts";
import { converterOf, type ArgumentContext } from "./sendArguments.ts";
import type { ThreadOptions } from "./serviceOptions.ts";
import { StateCopies } from "./stateCopies.ts";

export interface ServiceStart extends ThreadOptions {
  readonly role: NodeClass;
  readonly name: string;
  /** That of the service's only node. */
  readonly id: string;
  readonly log: Log;
  readonly threads: number;
  /** Those of the stored data, or else one for each thread. */
  readonly partitions: number;
  readonly program: ThreadProgram;
  /** True under a test runner; see testRunner.ts. */
  readonly isOnThisThread: boolean;
}

export interface StartedService {
  readonly methods: object;
  readonly lifetime: Lifetime;
  readonly emitter: EventEmitter | undefined;
  readonly partitions: number;
  /** The printed keys of the methods. Undefined if the class runs whole. */
  readonly keys: readonly string[] | undefined;
}

/** The facts of a build about the values that cross threads. */
interface Crossing {
  /** Those of the constructor. */
  readonly parameters: readonly PlainParameter[];
  readonly sinks: readonly PlainSink<unknown>[];
  readonly state: CopiedState | undefined;
  readonly packing: Packing;
}

export interface ServiceObjects {
  readonly application: ApplicationObjects;
  readonly copies: StateCopies;
  /** Has the listeners, if the class extends `EventEmitter`. */
  readonly emitter: EventEmitter | undefined;
  /** The arguments of the constructor, with a number for each handle. */
  readonly configuration: readonly unknown[];
  readonly contextOf: (method: string) => ArgumentContext;
}

/**
 * Collects the objects that stay with the application.
 *
 * @throws Error when an argument of the constructor has no copy.
 */
export function keepObjects(
  { role, name, args = [], log }: ServiceStart,
  { parameters, sinks, state, packing }: Crossing,
  portOf?: ApplicationOptions["portOf"],
): ServiceObjects {
  const emitter = role.prototype instanceof EventEmitter ? new EventEmitter() : undefined;
  const copies = new StateCopies(state);
  const own = { emitter, sinks: sinks.map((sink) => findSink(sink, role)), portOf };
  const application = new ApplicationObjects({ ...own, service: name, packing, copies, log });
  const contextOf = (member: string): ArgumentContext => ({
    objects: application,
    callsOf: (index) => copies.callsOf(member, index),
  });
  // The start of a thread copies the others by structured clone, which also carries a `KeyObject`.
  const configuration = converterOf(parameters, contextOf("constructor"), Infinity)?.(args) ?? [...args];
  for (const [index, { name: parameter, holdsInstances }] of parameters.entries())
    if (holdsInstances === true)
      configuration[index] = packing.packAs(configuration[index], { name: parameter, isReceived: true });
  return { application, copies, emitter, configuration, contextOf };
}
