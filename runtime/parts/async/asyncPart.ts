/** Connects the continuations of a host with its promises, its held state and its requests. */
import type { AsyncPart, AwaitedEvent, ContinuationScheduler } from "../../host/interfaces/asyncPart.ts";
import type { DeployedAsk } from "../../system/deployment.ts";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import { OutcomeUnknown, readReply, type Outcome } from "../../system/replies.ts";
import { printLogical, type LogicalAddress } from "../../wire/address.ts";
import type { Message } from "../../wire/message.ts";
import { deadlineHandler } from "../../wire/reservedHandlers.ts";
import { Continuations, type Alarm } from "./continuations.ts";
import { HostedPromise } from "./hostedPromise.ts";
import { ASYNC_GLOBALS } from "./hostedTimers.ts";
import { bindPort, openPorts } from "./ports.ts";

/** The deadline of a request that waits for its reply. */
interface Pending extends Alarm, Pick<AwaitedEvent, "destination" | "explain"> {
  readonly ask: DeployedAsk;
  readonly asked: LogicalAddress;
  readonly settle: (outcome: Outcome) => void;
}

class HostScheduler extends Continuations implements ContinuationScheduler {
  isHosted(value: unknown): value is HostedPromise {
    return value instanceof HostedPromise;
  }

  isRejected(promise: HostedPromise): boolean {
    return HostedPromise.stateOf(promise) === "rejected";
  }

  follow(result: HostedPromise): void {
    if (HostedPromise.stateOf(result) === "pending") this.openUntil(() => HostedPromise.stateOf(result) !== "pending");
  }

  peek(result: HostedPromise): { readonly value: unknown } | undefined {
    return HostedPromise.peek(result);
  }

  *awaited(): Iterable<AwaitedEvent> {
    for (const alarm of this.alarms) {
      const isOfOpenHandler = alarm.origin.hasEnded?.() === false;
      if (isOfOpenHandler || "ask" in alarm) yield { ...alarm, isOfOpenHandler };
    }
  }

  hasUnfinishedWork(): boolean {
    for (const alarm of this.alarms) if (alarm.isAwaitedAtExit?.() !== false) return true;
    return false;
  }

  *timeouts(): Iterable<object> {
    for (const alarm of this.alarms)
      if (alarm.repeats === false && alarm.milliseconds <= DRAIN_MILLISECONDS && alarm.isAwaitedAtExit?.() === true)
        yield alarm;
  }

  beginRequest(
    ask: DeployedAsk,
    asked: LogicalAddress,
    request?: Message,
  ): readonly [id: string, reply: HostedPromise] {
    const { promise, resolve, reject } = HostedPromise.withResolvers();
    const { deadline, message } = ask;
    // A request that was not sent would otherwise wait for ever.
    const milliseconds = request === undefined && deadline === Infinity ? 0 : deadline;
    const { payload, destination } = request ?? {};
    let cause: string | undefined;
    const explain = (reason: string): void => void (cause = `before ${reason}`);
    const ring = (): void => {
      const subject = `${message} to ${printLogical(asked)}`;
      reject(new OutcomeUnknown(`${subject} was not answered ${cause ?? `within ${String(milliseconds)} ms`}.`));
    };
    const settle = (outcome: Outcome): void => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value));
    const handler = deadlineHandler(message);
    const key = this.inputs.name("name", [asked.id, message, payload]);
    const pending: Pending = {
      handler,
      key,
      origin: this.origin,
      milliseconds,
      ring,
      ask,
      asked,
      settle,
      destination,
      explain,
    };
    this.arm(pending);
    return [key, promise];
  }

  receiveReply(message: string, reply: Message): void {
    const { from, ask } = reply;
    if (ask === undefined) return;
    const pending = this.find(ask.id) as Partial<Pending> | undefined;
    const isAsked =
      pending?.ask?.message === message && pending.asked?.role === from.role && pending.asked.id === from.id;
    if (pending !== undefined && !isAsked) return;
    this.disarm({ handler: deadlineHandler(message), key: ask.id });
    if (pending?.ask !== undefined) pending.settle?.(readReply(pending.ask, from, reply, pending.ask.findProblem));
  }
}

export const asyncPart: AsyncPart = { globals: ASYNC_GLOBALS, Scheduler: HostScheduler, bindPort, openPorts };
