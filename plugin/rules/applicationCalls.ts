/**
 * The events of a service, and its calls of handles. Take `@Service({ borrows: ["transfer"] })`. It is accepted with:
 *
 *     @Ask() deposit(id: string, n: number) { this.add(id, n); this.emit("changed", id); }
 *
 * It is refused (RVN196) with this method, whose event would pass those that the partition of `to` has emitted before:
 *
 *     @Ask() transfer(from: string, to: string, n: number) { …; this.emit("changed", to); }
 *
 * Precondition. A handler that emits, calls a handle or receives one runs on one partition. Only a timer or a recovery
 * may run on all, if it does so once for each entry.
 *
 * Argument. The other rules take each of these outputs for a send, and so have shown that it happens once, with the
 * arguments of the original. It happens on the partition that owns the key of its activation or its iteration, whose one
 * link to the application also carries the replies of that key, so those keep their order. Different keys have none.
 * A handle stays on the partitions to which the application has passed it, because no loan or logged round carries it.
 */
import { SERVICE_CLIENT } from "../../decorators/conventions.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { runEverywhere, type Partitioning, type Rewrite } from "../model/component.ts";
import type { SendEffect } from "../model/effect.ts";
import { lookUp } from "../model/lookUp.ts";
import { findRole, sendsIn, type Handler, type Protocol } from "../model/protocol.ts";

export function refuseApplicationCalls(protocol: Protocol, { roles }: Rewrite): readonly Diagnostic[] {
  return roles.flatMap(({ role: name, components }) => {
    const role = findRole(protocol, name);
    const partitioning = components[0]?.partitioning;
    if (role?.isService !== true || partitioning === undefined) return [];
    return role.handlers.flatMap((handler) => checkHandler(handler, partitioning) ?? []);
  });
}

function checkHandler(handler: Handler, partitioning: Partitioning): Diagnostic | undefined {
  const { name, payload, trigger } = handler;
  const everywhere = lookUp(runEverywhere(partitioning), name);
  const borrows = lookUp(partitioning.replication?.borrowing?.handlers, name) !== undefined;
  if (!borrows && (everywhere === undefined || everywhere.isPerEntry === true)) return undefined;
  const subject = `\`${name}\` ${borrows ? "borrows" : "runs on every thread"}`;
  // The reply to a message would leave from one partition, and could pass the events of the others.
  const isForEachEntry = ({ message }: SendEffect): boolean =>
    trigger.kind !== "message" && lookUp(everywhere?.sends, `${SERVICE_CLIENT}.${message}`)?.kind === "each";
  const call = sendsIn(handler).find((send) => send.roles.includes(SERVICE_CLIENT) && !isForEachEntry(send));
  if (call !== undefined)
    return createDiagnostic("RVN196", `${subject}, so it cannot emit or call a handle`, call.span, {
      label: "this goes to the application",
      scenario: ["it would not leave in order with the other events and replies of its key."],
      help: `return the data from \`${name}\`, and let the caller act on it. Or do this in a method that uses one key.`,
    });
  if (payload?.columns.some(({ isHandle }) => isHandle) !== true) return undefined;
  return createDiagnostic("RVN196", `${subject}, so it cannot take a handle`, payload.span, {
    label: "a handle belongs to the thread that receives it",
    help: "pass the handle to the constructor, or to a method that uses one key. To reach all listeners, emit an event.",
  });
}
