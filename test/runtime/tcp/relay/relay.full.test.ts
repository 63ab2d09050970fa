/** Runs voting through a relay, with clients that use only sockets and JSON. */
import voting from "../../../../samples/voting/run.ts";
import rewrittenVoting from "../../../../samples/voting/rewritten/index.ts";
import { ForeignClient } from "./foreignClient.ts";
import { type RelayedCluster, startRelayed } from "./relayedCluster.ts";

function proposal(id: string): object {
  return { to: { role: "Leader", id: "leader" }, handler: "propose", payload: { id, payload: { $bytes: "AAEC" } } };
}

function decision(id: string): object {
  return { from: { role: "Leader", id: "leader" }, handler: "decided", payload: { id } };
}

describe("a relay", () => {
  let running: RelayedCluster;
  let port: number;
  const clients: ForeignClient[] = [];
  const join_ = async (): Promise<ForeignClient> => {
    const client = await ForeignClient.connect(port);
    clients.push(client);
    return client;
  };

  beforeAll(async () => {
    const listed = ["Client/client-1", "Client/client-2"];
    running = await startRelayed({ system: voting, rewritten: rewrittenVoting }, { partitions: 2, clients: listed });
    port = running.port;
  });
  afterAll(async () => {
    await running.stop();
  });

  it("routes client messages and delivers each reply to its client", async () => {
    const [one, two] = [await join_(), await join_()];
    expect(await one.hello("client-1")).toMatchObject({
      welcome: { role: "Client", id: "client-1" },
      riven: 1,
      system: "voting",
    });
    await two.hello("client-2");
    const ids = Array.from({ length: 20 }, (_, n) => String(n));
    one.write(...ids.map((n) => proposal(`one ${n}`)));
    two.write(...ids.map((n) => proposal(`two ${n}`)));
    for (const [client, name] of [
      [one, "one"],
      [two, "two"],
    ] as const) {
      const answers = new Set<string>();
      while (answers.size < ids.length) answers.add(JSON.stringify(await client.read()));
      expect(answers).toEqual(new Set(ids.map((n) => JSON.stringify(decision(`${name} ${n}`)))));
    }
    await Promise.all([one.end(), two.end()]);
  });

  it("runs nothing from the body of an HTTP request, which any web page can send", async () => {
    const [client, browser] = [await join_(), await join_()];
    await client.hello("client-1");
    const body = [{ hello: { role: "Client", id: "client-1" } }, proposal("forged")];
    browser.write("POST / HTTP/1.1\r", "Content-Type: text/plain\r", "\r", ...body);
    expect(await browser.read()).toHaveProperty("error");
    await expect(browser.read()).rejects.toThrow("The relay closed the connection.");
    client.write(proposal("genuine"));
    expect(await client.read()).toEqual(decision("genuine"));
    await client.end();
  });

  it("closes a connection that does not begin with a valid hello", async () => {
    const wrong: readonly (readonly [object | string, RegExp])[] = [
      ["no JSON", /^the line is not JSON: /],
      [{ to: {} }, /^the first line must be a hello$/],
      [{ hello: { role: "Leader", id: "leader" } }, /^"Leader" is not an external role; use Client$/],
      [
        { hello: { role: "Client", id: "client-9" } },
        /^there is no Client "client-9"; there are 2, the first is client-1$/,
      ],
      [
        { hello: { role: "Client", id: "client-1" }, riven: 7 },
        /^this relay supports version 1, but the client requested 7$/,
      ],
    ];
    for (const [line, error] of wrong) {
      const client = await join_();
      client.write(line);
      expect(await client.read()).toEqual({ error: expect.stringMatching(error) as unknown });
      await expect(client.read()).rejects.toThrow("The relay closed the connection.");
    }
  });

  it("reports an invalid line and processes the others", async () => {
    const client = await join_();
    await client.hello("client-1");
    const leader = { role: "Leader", id: "leader" };
    const bad: readonly (readonly [object | string, RegExp])[] = [
      ["[]", /^the line is not a JSON object$/],
      [{ to: leader, handler: "sendVote", payload: {} }, /^Leader has no message handler "sendVote"$/],
      [{ to: { role: "Arbiter", id: "j" }, handler: "propose" }, /^there is no role "Arbiter" to send to$/],
      [{ to: { role: "Leader", id: "j" }, handler: "propose" }, /^there is no Leader "j"$/],
      [{ to: leader, handler: "propose", payload: { $bytes: "?" } }, /^the payload has \$bytes with an invalid value/],
      [{ to: leader, handler: "voted" }, /^Leader.voted rejected a message from Client.client-1: only Participant/],
      [{ to: leader, handler: "propose", payload: { id: { $set: [{}] } } }, /^the message cannot be sent: /],
    ];
    for (const [line, error] of bad) {
      client.write(proposal("before"), line, proposal("after"));
      const answers = [await client.read(), await client.read(), await client.read()];
      expect(answers).toContainEqual(decision("before"));
      expect(answers).toContainEqual(decision("after"));
      expect(answers).toContainEqual({
        error: expect.stringMatching(error) as unknown,
        line: expect.any(Number) as unknown,
      });
    }
    await client.end();
  });

  it("reports a line that fits the relay, but not a message", async () => {
    const client = await join_();
    await client.hello("client-1");
    client.write(proposal("x".repeat(9 * 2 ** 20)));
    expect(await client.read()).toEqual({ error: expect.stringContaining("and the limit is") as string, line: 2 });
    await client.end();
  });

  it("replaces the connection of a client that reconnects", async () => {
    const first = await join_();
    await first.hello("client-1");
    const second = await join_();
    await second.hello("client-1");
    expect(await first.read()).toEqual({ error: "replaced by a new connection for client-1" });
    await expect(first.read()).rejects.toThrow("The relay closed the connection.");
    second.write(proposal("again"));
    expect(await second.read()).toEqual(decision("again"));
    await second.end();
  });
});
