/** Prices loans: the CPU time and the syncs of a request, and the time to copy a collection. */
import { writeFileSync } from "node:fs";
import { Ask, Durable, Role } from "../decorators/index.ts";
import { FileLog } from "../runtime/parts/durable/storage/fileLog.ts";
import { instances, system, type RewrittenSystem } from "../runtime/index.ts";
import { temporaryDirectory } from "../runtime/parts/durable/storage/temporaryDirectory.ts";
import { start } from "../runtime/embedded/start.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";

const REQUESTS = 800;
const IN_FLIGHT = [1, 16];
const ACCOUNTS = 1000;
const DOCUMENTS = [640, 3840];
const WORDS_PER_DOCUMENT = 300;
const VOCABULARY = 5000;
const WORKSPACES = 8;

@Role({ external: true })
abstract class User {}

class Idle extends User {
  request(): undefined {
    return undefined;
  }
}

@Role()
class Ledger {
  @Durable() private transfers = 0;
  @Durable() private readonly balances = new Map<string, number>();

  @Ask() deposit(m: { source: string }): void {
    this.add(m.source, 1);
  }

  @Ask() transfer(m: { source: string; target: string }): number {
    this.add(m.source, -1);
    this.add(m.target, 1);
    return ++this.transfers;
  }

  @Ask() audit(m: { source: string; target: string }): number {
    return (this.balances.get(m.source) ?? 0) + (this.balances.get(m.target) ?? 0);
  }

  private add(account: string, cents: number): void {
    this.balances.set(account, (this.balances.get(account) ?? 0) + cents);
  }
}

@Role()
class Search {
  /** The count of each word in each document, by workspace. */
  private readonly indexes = new Map<string, Map<string, Map<number, number>>>();

  @Ask() add(m: { workspace: string; document: number }): void {
    const index = this.indexes.get(m.workspace) ?? new Map<string, Map<number, number>>();
    this.indexes.set(m.workspace, index);
    for (let i = 0; i < WORDS_PER_DOCUMENT; i++) {
      const word = `word${String((m.document * 31 + i * 17) % VOCABULARY)}`;
      index.set(word, (index.get(word) ?? new Map<number, number>()).set(m.document, 1));
    }
  }

  @Ask() stats(): number {
    return [...this.indexes.values()].reduce((words, index) => words + index.size, 0);
  }
}

const COORDINATOR = { partitions: 1, partitioned: false, coordinates: "main" };
const PARTITIONED = { partitions: 2, partitioned: true, coordinator: "coordinator" };
const byKey = ([key]: string[]): string | undefined => key;
const bothAccounts = (m: { source: string; target: string }): string[] => [m.source, m.target];

const REWRITTEN_LEDGER: RewrittenSystem = {
  components: { Ledger: { main: Ledger } },
  routing: {
    roles: {
      Ledger: {
        components: {
          main: {
            ...PARTITIONED,
            durable: ["transfers", "balances"],
            state: { balances: { at: [0] }, transfers: "whole" },
            owners: { balances: byKey },
            lent: ["transfers"],
          },
          coordinator: COORDINATOR,
        },
        handlers: {
          deposit: { component: "main", key: (m: { source: string }) => m.source, by: "m.source" },
          transfer: { component: "main", borrows: { balances: bothAccounts, transfers: "whole" } },
          audit: { component: "main", borrows: { balances: bothAccounts } },
        },
        timers: {},
      },
    },
  },
};

const REWRITTEN_SEARCH: RewrittenSystem = {
  components: { Search: { main: Search } },
  routing: {
    roles: {
      Search: {
        components: {
          main: { ...PARTITIONED, state: { indexes: { at: [0] } }, owners: { indexes: byKey } },
          coordinator: COORDINATOR,
        },
        handlers: {
          add: { component: "main", key: (m: { workspace: string }) => m.workspace, by: "m.workspace" },
          stats: { component: "main", borrows: { indexes: "whole" } },
        },
        timers: {},
      },
    },
  },
};

/** `start` does not expose its logs, so they are noted when they first sync. */
const logs = new Set<FileLog>();
const sync = Reflect.get(FileLog.prototype, "sync");
FileLog.prototype.sync = function (done) {
  logs.add(this);
  sync.call(this, done);
};

function countSyncs(): number {
  return [...logs].reduce((sum, { counters }) => sum + counters.syncs, 0);
}

function cpuMilliseconds(): number {
  const { user, system: kernel } = process.cpuUsage();
  return (user + kernel) / 1000;
}

function rounded(value: number): number {
  return Number(value.toPrecision(2));
}

async function priceRequests(rewritten: RewrittenSystem | undefined): Promise<readonly object[]> {
  const definition = system({ name: "ledger", roles: [instances(Ledger, ["ledger"])], clients: { driver: Idle } });
  const running = await start({ system: definition, rewritten, data: temporaryDirectory("riven-loans-").path });
  const client = running.connect(User);
  const rows = [];
  for (const handler of ["deposit", "transfer", "audit"] as const) {
    for (const inFlight of IN_FLIGHT) {
      const send = async (first: number): Promise<void> => {
        for (let n = first; n < REQUESTS; n += inFlight)
          await client.ask(Ledger, "ledger", handler, { source: String(n % ACCOUNTS), target: String(n % 7) });
      };
      const sendAll = (): Promise<unknown> => Promise.all(Array.from({ length: inFlight }, (_, n) => send(n)));
      await sendAll();
      const [syncsBefore, cpuBefore] = [countSyncs(), cpuMilliseconds()];
      await sendAll();
      rows.push({
        system: rewritten === undefined ? "original" : "two partitions",
        handler,
        inFlight,
        cpuMilliseconds: rounded((cpuMilliseconds() - cpuBefore) / REQUESTS),
        syncs: rounded((countSyncs() - syncsBefore) / REQUESTS),
      });
    }
  }
  await running.stop();
  return rows;
}

async function priceCopies(): Promise<readonly object[]> {
  const definition = system({ name: "search", roles: [instances(Search, ["search"])], clients: { driver: Idle } });
  const running = await start({ system: definition, rewritten: REWRITTEN_SEARCH });
  const client = running.connect(User);
  const rows = [];
  let document = 0;
  for (const documents of DOCUMENTS) {
    for (; document < documents; document++)
      await client.ask(Search, "search", "add", { workspace: String(document % WORKSPACES), document });
    const cpuBefore = cpuMilliseconds();
    await client.ask(Search, "search", "stats", undefined);
    const entries = documents * WORDS_PER_DOCUMENT;
    rows.push({ documents, entries, cpuMilliseconds: rounded(cpuMilliseconds() - cpuBefore) });
  }
  await running.stop();
  return rows;
}

const requests = [...(await priceRequests(undefined)), ...(await priceRequests(REWRITTEN_LEDGER))];
console.table(requests);
const copies = await priceCopies();
console.table(copies);
const stored = { ...describeMachine("npm run bench -- loans"), requests, copies };
writeFileSync("bench/results/loans.json", `${JSON.stringify(stored, undefined, 2)}\n`);
