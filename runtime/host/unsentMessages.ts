/**
 * Records the messages that the running activation could not send. The handler of a server still runs to its end: the
 * rules take a send for a statement that completes, and may have moved what follows it. The activation then fails.
 */
import type { DeadLetter } from "./interfaces/step.ts";
import { InputError, printRejection } from "../schema/inputError.ts";
import type { DeployedHandler, Deployment } from "../system/deployment.ts";
import type { ReferencedNode } from "../system/targets.ts";
import type { Request } from "../system/replies.ts";
import { printLogical, type DeployedInstance } from "../wire/address.ts";
import { PayloadError } from "../wire/codec/payloadError.ts";

export interface UnsentReport {
  readonly deadLetters: DeadLetter[];
  /** Describes each message that failed validation, or could not be encoded. */
  readonly rejections: string[];
  /** The error with which the activation fails, for its first one-way message that cannot arrive. */
  failure?: Error;
  /** The first message that could not be encoded. A `catch` in the handler would hide that. */
  unencoded?: { readonly error: PayloadError; readonly text: string };
  /** Set if a forward was lost, so that the activation must not commit. It outlasts any `catch` in the handler. */
  fault?: RangeError;
}

/** In each method, `leaves` is false if another partition sends the message, and reports it. */
export class UnsentMessages {
  /** Undefined if there are none, as in nearly all activations. */
  report: UnsentReport | undefined;
  readonly #deployment: Deployment;
  readonly #instance: DeployedInstance;
  readonly #currentRequest: () => Request | undefined;

  constructor(deployment: Deployment, instance: DeployedInstance, currentRequest: () => Request | undefined) {
    this.#deployment = deployment;
    this.#instance = instance;
    this.#currentRequest = currentRequest;
  }

  take(): UnsentReport | undefined {
    const { report } = this;
    this.report = undefined;
    return report;
  }

  noteUnencoded(target: ReferencedNode, handler: DeployedHandler, error: unknown): void {
    if (error instanceof PayloadError && !this.#isExternal(this.#instance.role))
      this.#open().unencoded ??= { error, text: `${this.#subject(target, handler)}: ${error.message}` };
  }

  /** @throws RangeError for a forward, and InputError in an external role. */
  noteOversized(target: ReferencedNode, handler: DeployedHandler, reason: string, leaves: boolean): void {
    const { name, internal } = handler;
    if (internal) throw (this.#open().fault ??= new RangeError(`${name} is not forwarded, because ${reason}.`));
    if (this.#isExternal(this.#instance.role)) this.#reject(target, handler, reason);
    this.#fail(target, handler, reason);
    if (leaves) this.#open().deadLetters.push({ instance: this.#instance, to: target, handler: name, reason });
  }

  /** @throws InputError in an external role. */
  noteInvalid(target: ReferencedNode, handler: DeployedHandler, problem: string, leaves: boolean): void {
    this.#fail(target, handler, problem);
    if (leaves) this.#reject(target, handler, problem);
  }

  noteAbsent(target: ReferencedNode, handler: DeployedHandler, leaves: boolean): void {
    const reason = `there is no ${printLogical(target)}`;
    // A client may have gone, but a server that is not a member has never existed.
    if (!this.#isExternal(target.role)) this.#fail(target, handler, reason);
    if (leaves) this.#open().deadLetters.push({ instance: this.#instance, to: target, handler: handler.name, reason });
  }

  /** Fails the activation and its request. The asker of a request that cannot arrive learns of that from its promise. */
  #fail(target: ReferencedNode, handler: DeployedHandler, problem: string): void {
    if (this.#isExternal(this.#instance.role) || handler.ask !== undefined) return;
    const failure = (this.#open().failure ??= new Error(`${this.#subject(target, handler)}: ${problem}.`));
    const request = this.#currentRequest();
    if (request !== undefined) request.failure ??= failure;
  }

  #reject({ role }: ReferencedNode, { message }: DeployedHandler, problem: string): void {
    const rejection = printRejection(printLogical(this.#instance), role, message, problem);
    this.#open().rejections.push(rejection);
    if (this.#isExternal(this.#instance.role)) throw new InputError(rejection);
  }

  #subject({ role }: ReferencedNode, { message }: DeployedHandler): string {
    return `${printLogical(this.#instance)} could not send ${role}.${message}`;
  }

  #isExternal(role: string): boolean {
    return this.#deployment.roles.get(role)?.external !== false;
  }

  #open(): UnsentReport {
    return (this.report ??= { deadLetters: [], rejections: [] });
  }
}
