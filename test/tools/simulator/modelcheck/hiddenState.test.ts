/** State that `describe` cannot read must not merge distinct states, which would give a false "exhausted" verdict. */
import { On, peer, Role, self, type Ref } from "riven";
import { modelCheck, type ModelCheckResult } from "../../../../tools/simulator/index.ts";
import { instances, system, type Invariant } from "../../../../runtime/kernel/system/system.ts";

@Role({ external: true })
abstract class Client {
  abstract receive(m: { word: string }): void;
  abstract done(m: { id: string }): string;
}

@Role()
class Server {
  @On() go(m: { id: string; first: string }, from: Ref<Client>): void {
    from.receive({ word: "left" });
    from.receive({ word: "right" });
    void from.done({ id: m.id });
  }
}

/** Includes the first word that it received in each request. */
abstract class Listener extends Client {
  private readonly self = self();
  private readonly server = peer(() => Server);

  protected abstract readonly first: string;

  request(n: number): string {
    const id = `${this.self.id}/${String(n)}`;
    this.server.go({ id, first: this.first });
    return id;
  }

  override done(m: { id: string }): string {
    return m.id;
  }
}

class Open extends Listener {
  protected first = "";

  override receive({ word }: { word: string }): void {
    if (this.first === "") this.first = word;
  }
}

class WithPrivateField extends Listener {
  #first = "";

  protected get first(): string {
    return this.#first;
  }

  override receive({ word }: { word: string }): void {
    if (this.#first === "") this.#first = word;
  }
}

class WithClosure extends Listener {
  private recall = (): string => "";

  protected get first(): string {
    return this.recall();
  }

  override receive({ word }: { word: string }): void {
    if (this.recall() === "") this.recall = () => word;
  }
}

class WithClosureInRecord extends Listener {
  private readonly memory = { recall: (): string => "" };

  protected get first(): string {
    return this.memory.recall();
  }

  override receive({ word }: { word: string }): void {
    if (this.first === "") this.memory.recall = () => word;
  }
}

type Driver = typeof WithClosureInRecord | typeof Open | typeof WithPrivateField | typeof WithClosure;

function checkWith(driver: Driver, invariants: readonly Invariant[] = []): ModelCheckResult {
  const listening = system({ name: "listening", roles: [instances(Server, 1)], clients: { driver } });
  return modelCheck(listening, { clients: 1, operations: 2, invariants });
}

test.each(["left", "right"])(
  "tracks a client's ordinary fields and the functions in its records, and finds the run in which %s arrives first",
  (word) => {
    const never: Invariant = {
      name: "never reports the word",
      holds: (history) => history.every(({ payload }) => (payload as { readonly first?: string }).first !== word),
    };
    expect(checkWith(Open, [never]).verdict).toBe("violated");
    expect(checkWith(WithClosureInRecord, [never]).verdict).toBe("violated");
  },
);

test.each([WithPrivateField, WithClosure])("rejects %p, whose states cannot be distinguished", (driver) => {
  expect(() => checkWith(driver)).toThrow("Client/client-1#main.0 is not in the same state after the same inputs.");
});
