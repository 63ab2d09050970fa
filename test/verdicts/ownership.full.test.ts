/** Wrong rewrites and wrong types that get past the compiler are stopped at run time, before a wrong answer leaves. */
import { decodePayload, type RewrittenSystem, type SystemDefinition } from "../../runtime/index.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { checkFixture, loadBoth, removeScratchFolder } from "../support/fixtures.ts";
import { receivedBy, runScript, type ScriptedMessage } from "../support/scriptedClients.ts";

afterAll(removeScratchFolder);

const RUN = `import { peer } from "riven";
import { instances, system } from "riven/runtime";
import { Bank, Client } from "./protocol.ts";
class User extends Client {
  private readonly bank = peer(() => Bank);
  request(n: number): undefined {
    this.bank.pay({ account: \`k\${n}\`, to: \`k\${n + 1}\` });
    this.bank.ask({ account: \`k\${n + 1}\` });
  }
  told(): void {}
}
export default system({ name: "bank", roles: [instances(Bank, 1)], clients: { driver: User } });`;

function filesOf(pay: string, ask: string, plan: string, more = ""): { readonly [path: string]: string } {
  return {
    "protocol.ts": `import { On, peer, Role, type Ref } from "riven";
@Role({ external: true })
export abstract class Client {
  abstract told(m: { value: unknown }): void;
}
@Role()
export class Bank {
  private readonly balances = new Map<string, number>();
  private readonly fees = { total: 0 };
  ${more}
  @On() pay(m: { account: string; to: string }): void {
    ${pay}
  }
  @On() ask(m: { account: string }, from: Ref<Client>): void {
    from.told({ value: [this.fees.total, ${ask}] });
  }
}`,
    "riven.plan.ts": `import { plan } from "riven";
import { Bank } from "./protocol.ts";
export default plan(Bank, ${plan});`,
    "run.ts": RUN,
  };
}

const PAY = "this.balances.set(m.account, this.fees.total + 1);";
const ASK = "this.balances.get(m.account) ?? 0";
const PARTITIONED = '{ main: { by: "account", into: 4 } }';
const SCRIPT = [0, 1, 2, 3].flatMap((n): readonly ScriptedMessage[] => [
  ["c", "Bank.pay", { account: `k${String(n)}`, to: `k${String(n + 1)}` }],
  ["c", "Bank.ask", { account: `k${String(n + 1)}` }],
]);

interface Systems {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
}

function expectStopped({ system, rewritten }: Systems, violation: string): void {
  const expected = receivedBy(runScript(system, undefined, SCRIPT), "c");
  const unchecked = { ...system, checkOwnership: false };
  expect(receivedBy(runScript(unchecked, rewritten, SCRIPT), "c")).not.toEqual(expected);
  const run = runScript(system, rewritten, SCRIPT);
  const received = receivedBy(run, "c");
  expect(received).toEqual(expected.slice(0, received.length));
  expect(run.violation?.message).toContain(violation);

  const summary = expect.stringContaining("stopped, because its handler") as unknown;
  expect(verifySystem({ system, rewritten, seeds: 5 })).toMatchObject({
    verdict: "counterexample",
    violations: [{ kind: "ownership", summary }],
  });
}

describe("an access that the analysis has missed", () => {
  const files = filesOf(PAY, ASK, PARTITIONED);

  it.each([
    ["another key", "balances.set(m.account", "balances.set(m.to", 'pay accessed balances["k1"]'],
    ["a whole container", ASK, "this.balances.size", "ask accessed balances as a whole"],
    ["a write to a constant", "this.fees.total + 1", "++this.fees.total", "pay wrote to fees, which is constant"],
  ])("is stopped: %s", async (name, proved, actual, violation) => {
    const built = checkFixture({ files });
    expect(built.errors).toEqual([]);
    const edit = (text: string): string => text.replace(proved, actual);
    const fixture = { name, files: { ...files, "protocol.ts": edit(files["protocol.ts"] ?? "") } };
    const edited = built.files.map((file) => ({ ...file, text: edit(file.text) }));
    expectStopped(await loadBoth(fixture, { files: edited }), violation);
  });
});

it.each([
  ["partitioning", PAY.replace("m.account", "m.to"), PARTITIONED, "pay accessed balances"],
  ["decoupling", PAY.replace("m.account", "m.to"), '{ reader: { moves: ["ask"] } }', "belongs to the component main"],
])("a forced %s is stopped", async (name, pay, plan, violation) => {
  const files = filesOf(pay, ASK, plan);
  const forced = checkFixture({ files }, "checked");
  expect(forced.errors).not.toEqual([]);
  expectStopped(await loadBoth({ name, files }, forced), violation);
});

describe("a payload whose type the compiler could not prove", () => {
  const files = filesOf(
    "(0, eval)('0'); this.bank.note({ account: m.to === 'k1' ? 1 : m.to, extra: 1 } as never);",
    "0",
    "{}",
    `private readonly bank = peer(() => Bank);
  @On() note(m: { account: string }, from: Ref<Bank>): void { this.balances.set(m.account, from.id.length); }`,
  );

  it("is rejected if a declared property has the wrong type, in both systems", async () => {
    const built = checkFixture({ files }, true);
    expect(built.schema?.roles["Bank"]?.handlers["note"]).toMatchObject({ unproven: ["Bank"] });
    const { system, rewritten } = await loadBoth({ name: "unproven", files }, built);
    for (const form of [undefined, rewritten]) {
      const { rejections, activations } = runScript({ ...system, schema: built.schema }, form, SCRIPT.slice(0, 3));
      expect(rejections).toEqual([expect.stringMatching(/^Bank.note rejected .* payload.account is 1/)]);
      const notes = activations.flatMap(({ handler, cause }) =>
        handler === "note" && cause.kind === "message" ? [decodePayload(cause.message.payload)] : [],
      );
      expect(notes).toEqual([{ account: "k2", extra: 1 }]);
    }
  });
});
