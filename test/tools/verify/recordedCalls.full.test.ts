/** Handlers that validate their input, with the calls of a script. The tests run in order. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { compile } from "../../../plugin/compile.ts";
import { verifyOutput } from "../../../tools/build/verifyOutput.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { itNightly } from "../../support/tier.ts";
import { repository, riven } from "../cli/riven.ts";

const bank = (result: string): string => `
import { Ask, On, Role, type Ref } from "riven";
import { createHash, randomUUID } from "node:crypto";
@Role({ external: true }) export abstract class Customer {
  abstract opened(m: { account: string; token: string }): void;
}
export const sign = (key: string, text: string): string => createHash("sha256").update(key + text).digest("hex");
@Role() export class Bank {
  private readonly accounts = new Map<string, { token: string; balance: number }>();
  private payments = 0;
  constructor(private readonly key: string = "default") {}
  @On() open(m: { account: string; proof: string }, from: Ref<Customer>): void {
    if (m.proof !== sign(this.key, m.account)) throw new Error("bad proof");
    const token = randomUUID();
    this.accounts.set(m.account, { token, balance: 0 });
    from.opened({ account: m.account, token });
  }
  @Ask({ parameters: ["account", "token", "sum"] }) pay(account: string, token: string, sum: number): number {
    const entry = this.accounts.get(account);
    if (entry === undefined || entry.token !== token) throw new Error("denied");
    return ${result};
  }
}`;

const ledger = (validation: string): string => `
import { Ask, Durable, Service } from "riven";
import { randomUUID } from "node:crypto";
@Service() export class Ledger {
  @Durable() private readonly accounts = new Map<string, { secret: string }>();
  @Ask() open(iban: string): string {
    ${validation}
    const secret = randomUUID();
    this.accounts.set(iban, { secret });
    return secret;
  }
  @Ask() async count(iban: string, secret: string): Promise<number> {
    await null;
    if (this.accounts.get(iban)?.secret !== secret) throw new Error("denied");
    return SIZE;
  }
}`;
const CHECKSUM = `let sum = 0;
  for (let i = 0; i < iban.length; i++) sum = (sum * 31 + iban.charCodeAt(i)) % 9973;
  if (sum !== 9694 && sum !== 9647) throw new Error("bad checksum");`;

const cwd = writeTemporaryProject(
  {
    "bank/protocol.ts": bank("(entry.balance += sum)"),
    "bank/riven.plan.ts": `import { plan } from "riven";
    import { Bank } from "./protocol.ts";
    export const network = "unordered";
    export default plan(Bank, { main: { by: "account", into: 2 } });`,
    "bank.ts": `import { testRole } from "riven/testing";
    import { Bank, Customer, sign } from "./bank/protocol.ts";
    const node = testRole(Bank, ["key"]);
    for (const account of ["alice", "bob"]) {
      node.role.open({ account, proof: sign("key", account) }, node.ref(Customer, "c"));
      node.role.pay(account, node.sent(Customer, "opened").at(-1)?.payload.token ?? "", 5);
    }`,
    "start.ts": `import { instances, start, system } from "riven/runtime";
    import { Bank, Customer, sign } from "./bank/protocol.ts";
    import rewritten from "./bank/rewritten/index.ts";
    const original = { ...system({ name: "bank", roles: [instances(Bank, 1, "key")] }), schema: rewritten.schema };
    const running = await start({ system: original, data: "data" });
    const client = running.connect(Customer);
    const request = { account: "alice", proof: sign("key", "alice") };
    const opened = await client.call(Bank, "bank-1", "open", request, { answers: ["opened"], by: "account" });
    await client.at(Bank, "bank-1").pay("alice", opened.payload.token, 3);
    await running.stop();`,
    "ledger/ledger.ts": ledger(CHECKSUM).replace("SIZE", "1"),
    "logins/logins.ts": `import { Ask, Service, sink } from "riven";
    @Service() export class Logins {
      constructor(private readonly db: { find(id: string): Promise<string> }) {}
      @Ask() greet(user: string, socket: { send(text: string): void }): Promise<string> { sink(socket).send(user); return this.db.find(user); }
    }`,
    "logins.ts": `import { Logins } from "./logins/logins.ts";
    class Remote { url = "db://ada:hunter2@db"; send() {} async find(id: string) { return id; } }
    await new Logins(new Remote()).greet("ann", new Remote());`,
    "ledger.ts": `import { Ledger } from "./ledger/ledger.ts";
    for (const iban of ["DE00000001", "DE77000002"]) {
      const ledger = new Ledger();
      await ledger.count(iban, ledger.open(iban));
    }`,
  },
  { types: ["node"], typeRoots: [join(process.cwd(), "node_modules/@types")] },
);
afterAll(() => rmSync(cwd, { recursive: true }));

async function run(...argv: readonly string[]) {
  const { exitCode, out, err } = await riven(argv, { cwd });
  return { exitCode, text: (err + out).replaceAll(/\s+/g, " ") };
}

function verifyForced(folder: string, file: string, text: string) {
  writeFileSync(join(cwd, folder, file), text);
  return verifyOutput(compile(join(cwd, folder), { forceUnsafe: true }));
}

describe("a role", () => {
  itNightly("is not verified by calls that only throw", async () => {
    const { exitCode, text } = await run("build", "bank");
    expect(text).toMatch(/RVN435[^]*`Bank.open` never completed[^]*riven verify -- npm test/);
    expect(text).toMatch(/not verified: Bank.\w+ and Bank.\w+ never completed/);
    expect([exitCode, (await run("verify", "bank", "--seeds", "4")).exitCode]).toEqual([0, 1]);
  });

  it("completes with the recorded key, proofs and tokens", async () => {
    const { exitCode, text } = await run("verify", "bank", "--", process.execPath, "bank.ts");
    expect(text).toMatch(/Recorded 4 calls[^]*\. verified: \d+ runs with generated clients and recorded calls/);
    expect([exitCode, readFileSync(join(cwd, "bank/riven-recording/.gitignore"), "utf8")]).toEqual([0, "*\n"]);
  });

  itNightly("reports a recording that no longer fits, or is damaged", async () => {
    const file = join(cwd, "bank/riven-recording/calls.json");
    const recording = readFileSync(file, "utf8");
    writeFileSync(file, recording.replace('"account": "alice"', '"account": 7'));
    expect((await run("build", "bank")).text).toMatch(/no longer fit[^]*`Bank.open`: payload.account is 7/);
    writeFileSync(file, recording.slice(0, 100));
    expect((await run("build", "bank")).text).toMatch(/`riven-recording\/calls.json` is damaged[^]*never completed/);
    writeFileSync(file, recording);
  });

  itNightly("has its forced plan refuted behind the validation", () => {
    const { report } = verifyForced("bank", "protocol.ts", bank("++this.payments"));
    expect(report?.counterexample?.workload).toBe("recorded-1");
  });
});

itNightly("records an asynchronous, durable role under `start`", async () => {
  const durable = bank("(entry.balance += sum)")
    .replace("Ask, On", "Ask, Durable, On")
    .replace("private readonly accounts", "@Durable() $&")
    .replace(/pay\((.*)\): number \{/, "async pay($1): Promise<number> { await null;");
  writeFileSync(join(cwd, "bank/protocol.ts"), durable);
  await run("build", "bank", "--no-verify");
  const register = `--import=${pathToFileURL(join(repository, "plugin/loader/register.ts")).href}`;
  const { text } = await run("verify", "bank", "--", process.execPath, register, "start.ts");
  expect(text).toMatch(/Recorded 2 calls[^]*\. verified: /);
});

itNightly("records no field of a handle", async () => {
  await run("verify", "logins", "--", process.execPath, "logins.ts");
  const recording = readFileSync(join(cwd, "logins/riven-recording/calls.json"), "utf8");
  expect([recording.includes("ann"), recording.includes("hunter2")]).toEqual([true, false]);
});

describe("a durable service", () => {
  itNightly("completes with the recorded checksums and secrets", async () => {
    expect((await run("build", "ledger")).text).toMatch(/not verified: Ledger.\w+ and Ledger.\w+ never completed/);
    await run("verify", "ledger", "--", process.execPath, "ledger.ts");
    expect((await run("build", "ledger")).text).toMatch(/^verified: \d+ runs with generated clients and recorded/);
  });

  itNightly("is recorded while it runs on threads", async () => {
    const script = `import { service } from "riven/runtime";
      import { Ledger } from "./ledger/ledger.ts";
      await using ledger = await service(Ledger, { data: "ledger-data" });
      for (const iban of ["DE00000001", "DE77000002"]) await ledger.count(iban, await ledger.open(iban));`;
    writeFileSync(join(cwd, "threads.ts"), script);
    const recording = readFileSync(join(cwd, "ledger/riven-recording/calls.json"));
    const { text } = await run("verify", "ledger", "--", process.execPath, "threads.ts");
    writeFileSync(join(cwd, "ledger/riven-recording/calls.json"), recording);
    expect(text).toMatch(/Recorded 4 calls[^]*\. verified: /);
  });

  itNightly("is refuted when forced, although each test has one key", () => {
    const { report } = verifyForced("ledger", "ledger.ts", ledger(CHECKSUM).replace("SIZE", "this.accounts.size"));
    expect(report?.counterexample?.workload).toMatch(/^recorded-/);
  });

  itNightly("needs no `by` to show the failure of a forced rewrite", () => {
    const { report } = verifyForced("ledger", "ledger.ts", ledger("").replace("SIZE", "this.accounts.size"));
    expect(report?.counterexample?.workload).toBe("generated");
  });
});
