/** The classes here are instrumented by hand. test/compiled compares the compiler's output with the membrane. */
import { Durable, On, Role, sink, type Ref } from "riven";
import { collection, markComponent, markHelper, removeProperty } from "../../../runtime/compiled/compiledCode.ts";
import { ComponentHost, type ComponentHostOptions } from "../../../runtime/host/componentHost.ts";
import { deploy } from "../../../runtime/system/deployment.ts";
import { passiveDriver, type NodeClass } from "../../../runtime/system/system.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";

abstract class Client {
  abstract told(m: { n: number }): void;
}

const events: string[] = [];
const log = sink({ write: (event: string) => (collection(events) as string[]).push(event) });

@Role()
class Store {
  @Durable() private readonly kept: number[] = [];
  private cache: number[] = [];
  private readonly unrelated: number[] = [];

  constructor(readonly collaborator?: object) {}

  @On() link(): void {
    this.cache = this.kept;
  }

  @On() write(): void {
    (collection(this.kept) as number[]).push(1);
  }

  @On() fail(): void {
    log.write("failing");
    this.write();
    throw new Error("failed");
  }

  @On() readCache(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.cache.length });
  }

  @On() readUnrelated(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.unrelated.length });
  }
}
markComponent(Store, {});

function hostOf(role: NodeClass, configuration: readonly unknown[], options: Partial<ComponentHostOptions> = {}) {
  const clients = { driver: passiveDriver("Client", ["told"]), nodes: ["c"] };
  const deployment = deploy({ name: "store", roles: [{ role, ids: ["s"], configuration }], clients });
  const syncs: (() => void)[] = [];
  const sent: unknown[] = [];
  const ignore = (): void => undefined;
  const host = new ComponentHost({
    deployment,
    instance: deployment.instances[0] as ComponentHostOptions["instance"],
    emit: (messages) => void sent.push(...messages),
    onFailure: ({ error }) => {
      throw error;
    },
    onDeadLetter: ignore,
    storage: () => ({ recover: () => [], append: ignore, snapshot: ignore, sync: (done) => void syncs.push(done) }),
    ...options,
  });
  const sync = (): void => syncs.splice(0).forEach((done) => done());
  const deliver = (...handlers: readonly string[]): void => {
    for (const handler of handlers)
      host.deliver({ handler, from: { role: "Client", id: "c" }, payload: encodePayload(undefined) });
  };
  sync();
  return { host, sent, sync, deliver };
}

it("keeps the membrane for an observer, a subclass, and an argument with code that was not compiled", () => {
  class Helper {
    touch(): void {}
  }
  class Subclass extends Store {}
  const observer = { onRead: () => undefined, onWrite: () => undefined };
  expect(hostOf(Store, [{ limits: [1] }]).host.isCompiled).toBe(true);
  expect(hostOf(Store, [], { observer }).host.isCompiled).toBe(false);
  expect(hostOf(Subclass, []).host.isCompiled).toBe(false);
  expect(hostOf(Store, [{ call: () => 1 }]).host.isCompiled).toBe(false);
  expect(hostOf(Store, [new Helper()]).host.isCompiled).toBe(false);
  markHelper(Helper);
  expect(hostOf(Store, [new Helper()]).host.isCompiled).toBe(true);
});

it("releases a message that depends on no unsynced write", () => {
  const { sent, deliver } = hostOf(Store, []);
  deliver("write", "readUnrelated");
  expect(sent).toHaveLength(1);
});

it("holds a message that reveals an unsynced write through another field", () => {
  const { sent, sync, deliver } = hostOf(Store, []);
  deliver("link", "write", "readCache");
  expect(sent).toHaveLength(0);
  sync();
  expect(sent).toHaveLength(1);
});

it.each([true, false])(
  "holds a message that reveals an unsynced write through an alias from the constructor (compiled: %s)",
  (isCompiled) => {
    @Role()
    class Mirror {
      @Durable() private count = 0;
      private readonly seen: number[] = [];
      private readonly helper = { seen: this.seen };

      @On() write(): void {
        (collection(this.seen) as number[]).push(++this.count);
      }

      @On() read(_: undefined, from: Ref<Client>): void {
        from.told({ n: this.helper.seen.length });
      }
    }
    if (isCompiled) markComponent(Mirror, {});
    const { sent, sync, deliver } = hostOf(Mirror, []);
    deliver("write", "read");
    expect(sent).toHaveLength(0);
    sync();
    expect(sent).toHaveLength(1);
  },
);

it("undoes writes to overlapping byte arrays, and the deletion of a hidden property", () => {
  @Role()
  class Scribbler {
    readonly bytes = Buffer.alloc(2);
    private error: Error | undefined;

    @On() prepare(): void {
      this.error = new Error("kept");
    }

    @On() fail(): void {
      (collection(this.bytes) as Buffer).fill(1);
      (collection(this.bytes.subarray(1)) as Buffer).fill(2);
      removeProperty(this.error as never, "message");
      throw new Error("failed");
    }

    @On() read(_: undefined, from: Ref<Client>): void {
      from.told({ n: this.bytes.readUInt16BE() });
      from.told({ n: this.error?.message.length ?? 0 });
    }
  }
  markComponent(Scribbler, {});
  const { sent, deliver } = hostOf(Scribbler, [], { onFailure: () => undefined });
  deliver("prepare", "fail", "read");
  expect(sent).toMatchObject([0, "kept".length].map((n) => ({ payload: encodePayload({ n }) })));
});

it("does not roll back what compiled code has written behind a sink", () => {
  const { host, deliver } = hostOf(Store, [], { onFailure: () => undefined });
  deliver("fail");
  expect(events).toEqual(["failing"]);
  expect(host.inspect()).toMatchObject({ kept: [] });
});
