import { On, peer, type Ref, Role } from "riven";
import { instances, system } from "riven/runtime";
import { requireSuccess } from "../../../../tools/performance/measure/failedWorkload.ts";
import { fixedProfile } from "../optimizer/fixedProfile.ts";

type Fate = "answered" | "thrown" | "ignored" | "swallowed";

@Role({ external: true })
abstract class Client {
  abstract done(m: { id: string }): void;
}

@Role()
class Server {
  private readonly seen = new Set<string>();

  @On() work(m: { id: string; fate: Fate }, from: Ref<Client>): void {
    if (m.fate === "thrown") throw new Error(m.id === "1" ? "cold start" : `no account user-${m.id}`);
    if (m.fate === "swallowed") this.seen.add(m.id);
    if (m.fate === "answered") from.done({ id: m.id });
  }
}

/** Profiles clients whose commands meet these fates in turn. */
function check(...fates: readonly Fate[]): void {
  class Driver extends Client {
    private readonly server = peer(() => Server);

    request(n: number): string {
      this.server.work({ id: String(n), fate: fates[n % fates.length] ?? "answered" });
      return String(n);
    }

    done(m: { id: string }): string {
      return m.id;
    }
  }
  requireSuccess(fixedProfile(system({ name: "fates", roles: [instances(Server, 1)], clients: { driver: Driver } })));
}

it.each<[Fate, RegExp]>([
  ["thrown", /failed: 6\d %.*most common cause: Server.work threw: Error: no account/],
  ["ignored", /failed: 6\d %.*Server.work returned without writing or sending/],
  ["swallowed", /failed: 6\d %.*handled, but got no answer/],
])("refuses a profile in which most commands are %s", (fate, message) => {
  expect(() => check("answered", fate, fate)).toThrow(message);
});

it("adds up different failures, but counts each command once", () => {
  expect(() => check("answered", "thrown", "ignored")).toThrow(/failed: 6\d %/);
  expect(() => check("answered", "answered", "thrown")).not.toThrow();
});
