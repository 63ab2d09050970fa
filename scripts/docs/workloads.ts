import type { Code } from "../../plugin/diagnostics/catalog.ts";

/** Describes how a client uses the examples of a page. */
export interface Workload {
  /**
   * The client's statements: `request` issues operation `n`, and each other key handles a received message `m`. The client
   * reaches a role `Bank` as `this.bank`.
   */
  readonly client: { readonly request: string; readonly [message: string]: string };
  /** Replaces `client` for the right example, if that has different messages. */
  readonly rightClient?: Workload["client"];
  /**
   * Set if the failure needs a crash.
   *
   * @defaultValue false
   */
  readonly faults?: boolean;
}

export const WORKLOADS: Partial<Record<Code, Workload>> = {
  RVN190: {
    client: {
      request: 'this.pastes.create({ text: "hello" });',
      created: "this.pastes.read({ id: m.id });",
    },
  },
  RVN201: {
    client: {
      request: 'if (n % 2 === 0) this.bank.win({ player: "ann" }); else this.bank.spend({ player: "ann" });',
    },
  },
  RVN205: {
    client: {
      request: 'this.board.post({ id: "p" + n });',
      posted: "this.board.remind({});",
    },
  },
  RVN206: {
    client: {
      request: 'this.till.pay({ cents: "much" });',
    },
  },
  RVN208: {
    client: {
      request: "this.leader.raise({});",
      raised: 'this.leader.propose({ id: "a" });',
    },
  },
  RVN209: {
    client: {
      request: "this.office.open({});",
      ticket: "this.office.ask({});",
    },
  },
  RVN210: {
    client: {
      request: "this.primary.put({});",
    },
  },
  RVN212: {
    client: {
      request: 'this.house.enter({ name: "ann" });',
      entered: "this.house.ask({});",
    },
  },
  RVN213: {
    client: {
      request: 'this.participant.prepare({ id: "t" + n });',
    },
    faults: true,
  },
  RVN215: {
    client: {
      request: 'this.broker.subscribe({ topic: "news" });',
      subscribed: "this.broker.publish(m);",
    },
  },
  RVN216: {
    client: {
      request: 'this.shop.buy({ article: "pen" });',
    },
  },
  RVN218: {
    client: {
      request: 'this.station.vote({ poll: "p", name: "ann" });',
      noted: 'this.station.voteByPost({ poll: "p", name: "bob" });',
    },
  },
  RVN220: {
    client: {
      request: 'this.exchange.block({ caller: "ann" });',
      blocked: "this.exchange.call({ caller: m.caller });",
    },
  },
  RVN222: {
    client: {
      request: 'this.station.vote({ poll: "p", name: "ann" });',
      noted: 'for (let i = 0; i < 2; i++) this.station.voteByPost({ poll: "p", name: "bob" });',
    },
  },
  RVN227: {
    client: {
      request: 'if (n === 0) this.library.buy({ title: "Emma" }); else this.library.find({ title: "Emma" });',
      found: "if (m.inCatalogue) this.library.lend({ title: m.title });",
    },
  },
  RVN228: {
    client: {
      request: 'this.house.enter({ room: "lobby" });',
    },
  },
  RVN230: {
    client: { request: 'this.replica.put({ key: "a" });' },
  },
  RVN241: {
    client: {
      request: 'this.cloakroom.leave({ colour: "red" });',
      ticket: "this.cloakroom.collect({ id: 0 });",
    },
  },
  RVN261: {
    client: { request: 'for (const text of ["a", "b", "c", "d"]) this.chain.append({ text, mac: `signed ${text}` });' },
  },
  RVN265: {
    client: { request: "void this.proposer.propose().then(() => this.proposer.losses()).catch(() => undefined);" },
  },
  RVN301: {
    client: {
      request: 'this.boxOffice.buy({ event: n % 2 === 0 ? "opera" : "circus" });',
    },
  },
  RVN302: {
    client: {
      request: 'this.lockServer.acquire({ lock: "l" + n });',
      granted: 'this.lockServer.count({ request: "a" });',
    },
    rightClient: {
      request: 'this.lockServer.acquire({ lock: "l" + n });',
      granted: "this.lockServer.ask(m);",
    },
  },
  RVN303: {
    client: {
      request: 'this.bank.transfer({ from: "abcd"[n % 4], to: "abcd"[(n + 1) % 4], cents: 5 });',
    },
    rightClient: {
      request: 'this.bank.deposit({ account: "abcd"[n % 4], cents: 5 });',
    },
  },
  RVN304: {
    client: {
      request: 'this.station.vote({ ballot: "b", name: ["ann", "bob", "cat"][n % 3] });',
    },
  },
  RVN305: {
    client: {
      request: 'this.store.write({ key: "abcd"[n % 4], seq: n });',
    },
  },
  RVN312: {
    client: {
      request: 'this.screen.draw({ picture: "sun" }); this.screen.draw({ picture: "moon" });',
    },
  },
  RVN315: {
    client: {
      request: 'this.store.move({ from: "abcd"[n % 4], to: "abcd"[(n + 1) % 4] });',
    },
    rightClient: {
      request: 'this.store.put({ to: "abcd"[n % 4] });',
    },
  },
  RVN319: {
    client: {
      request: 'this.bank.deposit({ user: ["ann", "bob"][n % 2], account: "rent", cents: n + 1 });',
    },
  },
  RVN321: {
    client: {
      request: 'this.quotas.use(n % 2 === 0 ? { tenant: "a", user: "bc" } : { tenant: "ab", user: "c" });',
    },
  },
  RVN323: {
    client: {
      request: 'this.importer.load({ title: "Emma", letter: "abc"[n % 3] });',
    },
  },
  RVN330: {
    client: {
      request:
        "if (n % 2 === 0) this.acceptor.prepare({ ballot: n + 1 }); else this.acceptor.accept({ slot: 5, ballot: n + 1 });",
    },
  },
  RVN334: {
    client: {
      request:
        "if (n % 3 === 2) this.acceptor.prepare({ ballot: n }); else this.acceptor.accept({ slot: n + 5, ballot: 0 });",
    },
  },
  RVN335: {
    client: {
      request:
        "if (n % 3 === 2) this.acceptor.prepare({ ballot: n }); else this.acceptor.accept({ slot: n + 5, ballot: 0 });",
    },
  },
  RVN336: {
    client: {
      request: "this.marks.begin({});",
    },
    faults: true,
  },
  RVN337: {
    client: {
      request:
        "if (n % 3 === 2) this.acceptor.prepare({ ballot: n }); else this.acceptor.accept({ slot: n + 5, ballot: 0 });",
    },
  },
  RVN338: {
    client: {
      request: 'if (n % 3 === 2) this.marks.begin({}); else this.marks.put({ key: "k" + (n % 2) });',
    },
  },
  RVN340: {
    client: {
      request:
        "if (n % 3 === 2) this.acceptor.prepare({ ballot: n }); else this.acceptor.accept({ slot: n + 5, ballot: 0 });",
    },
  },
  RVN360: {
    client: {
      request: "if (n === 1) this.store.link({ source: 5, target: 6 }); else this.store.hit({ id: n === 2 ? 6 : 5 });",
    },
  },
  RVN385: {
    client: {
      request:
        'for (const call of [this.leases.close(), this.leases.take({ name: "n" + n })]) call.catch(() => undefined);',
    },
    faults: true,
  },
  RVN380: {
    client: {
      request: 'for (const encoded of ["a", "b"]) this.upload.chunk({ encoded }); return this.upload.finish();',
    },
  },
};
