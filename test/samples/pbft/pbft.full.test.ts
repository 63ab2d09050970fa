/** Tests PBFT's view change against a faulty primary, as written and rewritten. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withoutChecksum } from "../../../plugin/emit/output/ownFiles.ts";
import { compile, isUneditedPlan } from "../../../plugin/internal.ts";
import { decodePayload, deploy, type DeployedInstance, type Message } from "../../../runtime/index.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { digestOf, voteText, type Proposal } from "../../../samples/pbft/messages.ts";
import rewritten from "../../../samples/pbft/rewritten/index.ts";
import { pbft, SECRET } from "../../../samples/pbft/run.ts";
import { sign } from "../../../samples/pbft/signatures.ts";
import { Station } from "../../../tools/performance/measure/station.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import { itNightly } from "../../support/tier.ts";

const PATIENCE = 1000;
const PRIMARY = "replica-1";

/** Returns the message as it is delivered, or undefined to drop it. */
type Adversary = (message: Message) => Message | undefined;

function network(rewrite: typeof rewritten | undefined) {
  const deployment = deploy(pbft(PATIENCE, 2), { rewritten: rewrite, clients: 1 });
  const queue: Message[] = [];
  const replies: string[] = [];
  let now = 0;
  const boot = (instance: DeployedInstance): Station =>
    new Station(deployment, instance, {
      now: () => now,
      emit: (messages) => void queue.push(...messages),
      onProblem: (line) => void replies.push(line),
    });
  const stations = deployment.instances.map(boot);
  for (const station of stations) station.apply({ kind: "start" });
  let issued = 0;
  return {
    request: () => stations.at(-1)?.host.request(issued++),
    /** Replaces all instances of a replica. A station keeps no log, so the recovery handler is fired here. */
    restart: (id: string): void => {
      for (const instance of deployment.instances.filter(({ node }) => node.id === id)) {
        const station = (stations[instance.number] = boot(instance));
        if (station.host.startHandlers.includes("begin")) station.apply({ kind: "tick", handler: "retire" });
      }
    },
    /** Advances the clock, delivers until nothing is left, and returns the new replies as `replica sequence before`. */
    run: (adversary: Adversary, milliseconds = 0): readonly string[] => {
      now += milliseconds;
      for (const station of stations) for (const timer of station.dueTimers()) station.apply(timer);
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        // The components of one node always reach each other.
        const message = next.stream !== undefined || next.from.id === next.destination.id ? next : adversary(next);
        const station = message && stations[message.destination.number];
        if (message === undefined || station === undefined) continue;
        if (message.handler === "replied")
          replies.push(
            Object.values(decodePayload(message.payload) as object)
              .join(" ")
              .trim(),
          );
        station.apply({ kind: "message", sender: 0, message });
        station.sync();
      }
      return replies.splice(0).sort();
    },
  };
}

const honest: Adversary = (message) => message;
const withoutPrimary: Adversary = (message) =>
  [message.from.id, message.destination.id].includes(PRIMARY) ? undefined : message;

describe.each([
  ["as written", undefined],
  ["rewritten", rewritten],
])("PBFT, %s", (_, rewrite) => {
  it("executes requests in order on every replica, across a checkpoint", () => {
    const { request, run } = network(rewrite);
    for (const sequence of [0, 1]) {
      request();
      expect(run(honest)).toEqual([1, 2, 3, 4].map((replica) => `${String(sequence)} replica-${String(replica)}`));
    }
    request();
    expect(run(honest)).toEqual([1, 2, 3, 4].map((replica) => `2 replica-${String(replica)} client-1:0`));
  });

  it("replaces a silent primary", () => {
    const { request, run } = network(rewrite);
    request();
    expect(run(withoutPrimary)).toEqual([]);
    expect(run(withoutPrimary, PATIENCE)).toEqual(["0 replica-2", "0 replica-3", "0 replica-4"]);
  });

  it("keeps the slot of a request that only one replica executed before the view changed", () => {
    const { request, run } = network(rewrite);
    // The primary misses the first two requests, so the third gets slot 0, although the others have waited longer.
    request();
    request();
    run(withoutPrimary);
    request();
    const commitsReachOne: Adversary = (message) =>
      message.handler === "commit" && message.destination.id !== "replica-4" ? undefined : message;
    expect(run(commitsReachOne)).toEqual(["2 replica-4"]);
    expect(run(withoutPrimary, PATIENCE)).toEqual([
      ...["0 replica-2 client-1:2", "0 replica-3 client-1:2", "0 replica-4 client-1:2"],
      ...["1 replica-2", "1 replica-3", "1 replica-4", "2 replica-2", "2 replica-3"],
    ]);
  });

  it("decides nothing in a slot for which the primary tells half of the replicas something else", () => {
    const { request, run } = network(rewrite);
    const equivocating: Adversary = (message) => {
      if (message.handler !== "prePrepare" || !["replica-3", "replica-4"].includes(message.destination.id))
        return message;
      const { view, slot } = decodePayload(message.payload) as Proposal;
      const signature = sign(SECRET, PRIMARY, voteText("pre-prepare", view, slot, digestOf(null)));
      return message.with({ payload: encodePayload({ view, slot, request: null, signature }) });
    };
    request();
    expect(run(equivocating)).toEqual([]);
    expect(run(honest, PATIENCE)).toEqual([1, 2, 3, 4].map((replica) => `0 replica-${String(replica)}`));
  });

  it.each([PRIMARY, "replica-4"])("lets %s neither propose, vote nor change the view after a restart", (id) => {
    const { request, restart, run } = network(rewrite);
    run(honest);
    restart(id);
    const sent: string[] = [];
    const watching: Adversary = (message) => {
      if (message.from.id === id) sent.push(message.handler);
      return message;
    };
    request();
    const replies = [...run(watching), ...run(watching, PATIENCE)];
    expect(sent).toEqual([]);
    expect(replies).toHaveLength(3);
  });

  it("ignores votes with a wrong signature", () => {
    const { request, run } = network(rewrite);
    const forging: Adversary = (message) =>
      message.handler === "prepare" && ["replica-3", "replica-4"].includes(message.from.id)
        ? message.with({
            payload: encodePayload({ ...(decodePayload(message.payload) as object), signature: new Uint8Array(64) }),
          })
        : message;
    request();
    expect(run(forging)).toEqual([]);
  });
});

it("has the plan that the optimizer wrote, which partitions the prepare and commit phases by slot", () => {
  expect(isUneditedPlan(readFileSync("samples/pbft/riven.plan.ts", "utf8"))).toBe(true);
  const { prepare, commit } = rewritten.routing.roles["Replica"]?.handlers ?? {};
  expect([prepare?.by, commit?.by]).toEqual(["m.slot", "m.slot"]);
});

itNightly("matches its committed output", () => {
  const { diagnostics, files, root } = compile("samples/pbft");
  expect(diagnostics).toEqual([]);
  for (const { path, text } of files)
    expect([path, withoutChecksum(readFileSync(join(root, path), "utf8"))]).toEqual([path, text]);
});

itNightly("refines the original under faults", () => {
  expect(
    verifySystem({ system: pbft(PATIENCE, 2), rewritten, faults: true, seeds: 15, partitions: 2 }).violations,
  ).toEqual([]);
});
