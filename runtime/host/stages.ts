/**
 * Runs the `@Stage()` methods of one instance. A call takes the same steps whether the stage runs here or a plan has
 * moved it, so neither the stage nor its caller can tell:
 *
 *     this.apply(entry);             // The stage gets what the codec makes of `entry`.
 *     this.apply(undefined as never) // The rules rely on the declared types, so the stage fails without running.
 */
import { ambient, type StageRunner } from "../../decorators/ambient.ts";
import { outsideActivation } from "../../decorators/stage.ts";
import type { DeployedStage } from "../system/deployment.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import type { PayloadRules } from "../wire/codec/payloadRules.ts";
import type { Outbox } from "./outbox.ts";
import type { StateMembrane } from "../state/membrane.ts";

interface StageHost {
  readonly stages: ReadonlyMap<string, DeployedStage>;
  /** The index of the instance's component. */
  readonly component: number;
  readonly rules: PayloadRules;
  readonly outbox: Outbox;
  readonly unwrap: StateMembrane["unwrap"];
  readonly report: (stage: string, error: unknown) => void;
}

/** Serves a system that runs without a build, and so without the types of the parameters. */
const UNTYPED: DeployedStage = {
  component: undefined,
  pack: (...values) => ({ values }),
  unpack: (payload) => (payload as { values: unknown[] }).values,
  findProblem: () => undefined,
  codec: new MessageCodec(),
};

export function createStageRunner({ stages, component, rules, outbox, unwrap, report }: StageHost): StageRunner {
  return (name, body, receiver, given) => {
    // The arguments often come from a durable log, and only the validator and the codec read them.
    const values = unwrap === undefined ? given : given.map(unwrap);
    const stage = stages.get(name) ?? UNTYPED;
    if (!outbox.isOpen) throw outsideActivation(name);
    // A message that the stage cannot send must not fail the request of its caller.
    const { request } = outbox;
    outbox.request = undefined;
    let onEnd: (() => void) | undefined;
    try {
      const payload = stage.pack(...values);
      const problem = stage.findProblem(payload);
      if (problem !== undefined) throw new TypeError(`The stage ${name} did not run: ${problem}.`);
      onEnd = ambient.onStage?.(name, payload);
      // The body of a stage that has moved away only forwards its arguments, which copies them.
      const isForwarded = stage.component !== undefined && stage.component !== component;
      if (isForwarded || values.every(isPrimitive)) body.apply(receiver, values as unknown[]);
      else body.apply(receiver, stage.unpack(stage.codec.read(stage.codec.write(payload, rules), false)));
    } catch (error) {
      report(name, error);
    } finally {
      outbox.request = request;
      onEnd?.();
    }
  };
}

function isPrimitive(value: unknown): boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean";
}
