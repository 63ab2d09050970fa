/** Real processes guard their constants, and compare their arguments. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { writeFiles } from "../../../support/writeFiles.ts";
import { repository } from "../../../tools/cli/riven.ts";

const FILES = {
  "p/protocol.ts": `import { Ask, Role } from "riven";
    export const LIMITS = { perUser: 10 };
    export class Tariff { fee(cents: number): number { return Math.ceil(cents / 100); } }
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Till {
      private readonly tariff = new Tariff();
      private readonly paid = new Map<string, number>();
      constructor(private readonly secret: string) {}
      @Ask() pay(m: { account: string; cents: number }): string {
        this.paid.set(m.account, m.cents);
        return [this.secret, LIMITS.perUser, this.tariff.fee(m.cents)].join();
      }
    }`,
  "p/riven.plan.ts": `import { plan } from "riven"; import { Till } from "./protocol.ts";
    export default plan(Till, { main: { by: "account", into: 2 } });`,
  "p/run.ts": `import { randomUUID } from "node:crypto"; import { instances, system } from "riven/runtime"; import { Till } from "./protocol.ts";
    export default system({ name: "p", roles: [instances(Till, ["till"], randomUUID())] });`,
  "app.mts": `import { instances, start, system } from "riven/runtime";
    import { Client, LIMITS, Tariff, Till } from "./p/protocol.ts";
    import rewritten from "./p/rewritten/index.ts";
    const running = await start({ system: system({ name: "p", roles: [instances(Till, ["till"], "s")] }), rewritten });
    const client = running.connect(Client);
    const pay = () => client.ask(Till, "till", "pay", { account: "a", cents: 500 });
    console.log(await pay());
    process.on("uncaughtException", (error) => { console.log(String(error)); process.exit(); });
    if (process.argv[2] === "constant") LIMITS.perUser = 0;
    else Tariff.prototype.fee = () => 0;
    console.log(await pay());`,
};

mkdirSync(join(repository, "test/.tmp"), { recursive: true });
const folder = mkdtempSync(join(repository, "test/.tmp/constants-"));

function node(...argv: readonly string[]): string {
  const loaders = ["--import", "tsx", "--import", "./plugin/loader/register.ts"];
  return execFileSync(process.execPath, [...loaders, ...argv], {
    cwd: repository,
    encoding: "utf8",
    stdio: "pipe",
    timeout: 200_000,
  });
}

beforeAll(() => {
  writeFiles(folder, FILES);
  node("tools/cli/riven.ts", "build", join(folder, "p"));
  const files = { entryPoints: [join(folder, "app.mts")], outfile: join(folder, "bundle.mjs") };
  buildSync({ ...files, bundle: true, external: ["riven"], format: "esm", target: "node26", keepNames: true });
});

afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ["constant", /^Error: LIMITS.perUser of .* has changed since the start/],
  ["method", /^Error: Tariff.prototype.fee of .* has changed since the start/],
])("answers nothing after the application has changed a %s, and names it", (change, error) => {
  expect(node(join(folder, "app.mts"), change).trim().split("\n")).toEqual(["s,10,5", expect.stringMatching(error)]);
});

it("refuses to start a bundle that was built without the plugin", () => {
  expect(() => node(join(folder, "bundle.mjs"))).toThrow("A bundler needs riven/unplugin");
});

it("refuses to run partitions that have each drawn a secret", () => {
  expect(() => node("tools/cli/riven.ts", "up", join(folder, "p"))).toThrow(
    "differ in the argument secret of Till/till",
  );
});
