import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { dial, listen } from "../../../../runtime/tcp/transport/connection.ts";
import { Credentials, identityOf } from "../../../../runtime/tcp/transport/security.ts";
import { type Authority, createAuthority, writeCertificate } from "../../../../tools/cluster/deploy/certificates.ts";

/** Jest gives a test a copy of the environment, which Node's own modules do not read. */
const environment = runInThisContext("process.env") as NodeJS.ProcessEnv;
let root: string;
let authority: Authority;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "riven-security-"));
  authority = await createAuthority("shop");
});
afterAll(() => {
  rmSync(root, { recursive: true });
});

async function issue(issuer: Authority, identity: string): Promise<string> {
  const directory = mkdtempSync(join(root, "tls-"));
  await writeCertificate(issuer, [identity], directory);
  return directory;
}

/** Returns the identities that the dialling end sees. */
async function handshake(dialling: string, listening: string): Promise<readonly string[] | undefined> {
  const address = { host: "127.0.0.1", port: 0 };
  const security = new Credentials(listening, "shop");
  const listener = await listen({ address, security, log: () => undefined, onConnection: () => Promise.resolve() });
  try {
    return await dial(
      { ...address, port: listener.port },
      new Credentials(dialling, "shop"),
      undefined,
      (connection) => {
        connection.close("done");
        return Promise.resolve(connection.identities);
      },
    );
  } finally {
    listener.close();
  }
}

it("refuses a server of another authority, although NODE_TLS_REJECT_UNAUTHORIZED is 0", async () => {
  const foreign = await issue(await createAuthority("shop"), "Store/store");
  appendFileSync(join(foreign, "ca.crt"), authority.certificate);
  const before = environment["NODE_TLS_REJECT_UNAUTHORIZED"];
  environment["NODE_TLS_REJECT_UNAUTHORIZED"] = "0";
  try {
    await expect(handshake(await issue(authority, "Client/web"), foreign)).rejects.toThrow("certificate");
  } finally {
    if (before === undefined) delete environment["NODE_TLS_REJECT_UNAUTHORIZED"];
    else environment["NODE_TLS_REJECT_UNAUTHORIZED"] = before;
  }
});

it.each(["o'brien", 'a, "b"', "(x)*!"])("recognises the id %s at both ends", async (id) => {
  const identity = identityOf({ role: "Client", id });
  const directory = await issue(authority, identity);
  expect(await handshake(directory, directory)).toEqual([identity]);
});

it("names the root that ca.crt lacks", async () => {
  const intermediate = await issue(authority, "intermediate");
  const read = (name: string): string => readFileSync(join(intermediate, name), "utf8");
  const directory = await issue({ cluster: "shop", certificate: read("tls.crt"), key: read("tls.key") }, "Store/store");
  expect(() => new Credentials(directory, "shop")).toThrow("append the certificate of CN=Riven cluster shop");
  appendFileSync(join(directory, "ca.crt"), authority.certificate);
  expect(new Credentials(directory, "shop").identities).toEqual(["Store/store"]);
});
