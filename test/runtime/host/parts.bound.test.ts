import { setTimeout as elapse } from "node:timers/promises";
import { journal, OnStart, Role } from "riven";
import { instances, system, type NodeClass } from "riven/runtime";
import { analysedPart } from "../../../runtime/parts/analysedPart.ts";
import { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import type { DeployedInstance } from "../../../runtime/wire/address.ts";

@Role()
class Server {
  constructor(readonly task?: () => unknown) {}

  @OnStart() begin(): void {
    try {
      this.task?.();
    } catch {
      // The host must report a missing part all the same.
    }
  }
}

@Role()
class Auditor {
  readonly log = journal<string>();
}

/** Starts a role without any optional part, and returns the errors that have stopped it. */
function startBare(role: NodeClass, ...configuration: readonly unknown[]): readonly Error[] {
  const deployment = deploy(system({ name: "parts", roles: [{ ...instances(role, 1), configuration }] }));
  const instance = deployment.instances[0] as DeployedInstance;
  const crashes: Error[] = [];
  const callbacks = { emit: jest.fn(), onFailure: jest.fn(), onDeadLetter: jest.fn() };
  new ComponentHost({
    deployment,
    parts: { analysed: analysedPart },
    instance,
    ...callbacks,
    onCrash: (error) => crashes.push(error),
  }).start();
  return crashes;
}

test("runs a simple role without any part", () => {
  expect(startBare(Server)).toEqual([]);
});

test("refuses to start a role with a journal without the durable part", () => {
  expect(() => startBare(Auditor)).toThrow(/durable part, which is not linked.*riven build/);
});

test.each<[string, () => unknown]>([
  ["a promise", () => Promise.resolve()],
  ["a timer", () => setTimeout(() => undefined, 1)],
  ["an imported timer", () => elapse(1)],
])("stops a host without the async part at %s, even if the handler catches the error", (_, task) => {
  expect(startBare(Server, task).join()).toMatch(/async part, which is not linked.*riven build/);
});
