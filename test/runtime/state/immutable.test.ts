import { Durable, On, Role } from "../../../decorators/index.ts";
import { ALL_PARTS } from "../../../runtime/parts/allParts.ts";
import { messageTo } from "../../support/messages.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { isImmutable } from "../../../runtime/parts/membrane/immutable.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import type { Storage } from "../../../runtime/host/interfaces/durablePart.ts";
import type { ActivationFailure } from "../../../runtime/host/interfaces/step.ts";
import { inspectHost } from "../../../tools/simulator/observe/inspectState.ts";

const freeze = Object.freeze;

it.each<readonly [what: string, value: object, immutable: boolean]>([
  ["a frozen record", freeze({ a: 1, b: "x" }), true],
  ["frozen throughout", freeze({ a: freeze({ b: freeze({}) }) }), true],
  ["an unfrozen record", { a: 1 }, false],
  ["a frozen record around an unfrozen one", freeze({ a: {} }), false],
  ["a frozen record around a collection", freeze({ a: freeze(new Map()) }), false],
  ["a frozen record with bytes", freeze({ a: new Uint8Array(1) }), false],
  ["a frozen record that lacks a value", freeze({ a: undefined }), true],
  ["a frozen array", freeze([1]), false],
  ["an instance of a class", freeze(new Error("x")), false],
  [
    "a record with too many properties",
    freeze(Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`p${i}`, i]))),
    false,
  ],
])("detects deep immutability: %s", (_, value, immutable) => {
  expect(isImmutable(value)).toBe(immutable);
});

@Role({ external: true })
abstract class Writer {
  abstract written(): void;
}

@Role()
class Archive {
  @Durable() private readonly letters = new Map<string, { text: string; by: { name: string } }>();

  @On() keep(m: { id: string; letter: { text: string; by: { name: string } } }): void {
    this.letters.set(m.id, m.letter);
  }

  @On() forge(m: { id: string }): void {
    const letter = this.letters.get(m.id);
    if (letter !== undefined) letter.by.name = "another name";
  }
}

class Idle extends Writer {
  request(): string {
    return "";
  }
  written(): void {}
}

it("keeps a frozen payload intact and immutable, even across a crash", () => {
  const deployment = deploy(system({ name: "archive", roles: [instances(Archive, 1)], clients: { driver: Idle } }), {
    clients: 1,
    schema: { roles: {}, definitions: {}, payloads: { "Archive.keep": ["frozen"], "Archive.forge": ["frozen"] } },
  });
  const [instance] = deployment.instances;
  const client = deployment.nodes.find(({ role }) => role === "Writer");
  if (instance === undefined || client === undefined) throw new Error("The system needs an archive and a client.");
  const failures: ActivationFailure[] = [];
  const records: Uint8Array[] = [];
  const storage: Storage = {
    recover: () => [...records],
    append: (record) => records.push(record),
    snapshot: (record) => records.splice(0, records.length, record),
    sync: (done) => {
      done();
    },
  };
  const start = (): ComponentHost =>
    new ComponentHost({
      parts: ALL_PARTS,
      deployment,
      instance,
      storage: () => storage,
      emit: () => undefined,
      onFailure: (failure) => failures.push(failure),
      onDeadLetter: () => undefined,
    });
  const letter = { text: "hello", by: { name: "me" } };
  const deliver = (host: ComponentHost, handler: string, payload: object): unknown =>
    host.deliver(messageTo(instance, handler, client, payload));
  const lettersOf = (host: ComponentHost): unknown => [
    ...(inspectHost(deployment, host) as { readonly letters: ReadonlyMap<string, unknown> }).letters,
  ];

  const first = start();
  deliver(first, "keep", { id: "a", letter });
  deliver(first, "forge", { id: "a" });
  expect(failures).toHaveLength(1);
  const second = start();
  expect(lettersOf(second)).toEqual([["a", letter]]);
  deliver(second, "forge", { id: "a" });
  expect(failures).toHaveLength(2);
  expect(lettersOf(second)).toEqual([["a", letter]]);
});
