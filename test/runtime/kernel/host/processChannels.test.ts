import { ProcessChannels } from "../../../../runtime/kernel/host/processChannels.ts";
import type { Outgoing } from "../../../../runtime/kernel/wire/message.ts";
import type { Transport } from "../../../../runtime/kernel/wire/transport.ts";
import { createHub, type HubComponent } from "../../coordination/channels/hosts.ts";

interface Process {
  readonly channels: ProcessChannels;
  readonly sent: Outgoing[];
  readonly log: string[];
  turns: number;
}

function processOf(part: HubComponent): Process {
  const [sent, log]: [Outgoing[], string[]] = [[], []];
  const transport: Transport = {
    counters: { dropped: 0, messages: 0, writes: 0 },
    send: (messages) => sent.push(...messages),
    acknowledge: () => undefined,
    flush: () => undefined,
    close: () => Promise.resolve(),
  };
  const channels = new ProcessChannels({
    deliver: () => undefined,
    receive: () => undefined,
    transport: () => transport,
    wake: () => started.turns++,
    log: (line) => log.push(line),
  });
  const started: Process = { channels, sent, log, turns: 0 };
  channels.add(part.host);
  return started;
}

describe("a process", () => {
  it("retransmits overdue forwards and logs a stall once", () => {
    const { main } = createHub("acknowledged");
    const { channels, sent, log } = processOf(main);
    for (let n = 0; n < 1500; n++) main.ask("put", { id: String(n), n });
    channels.retransmit();
    expect(sent).toEqual([]);
    channels.retransmit();
    expect(sent.map(({ stamp }) => stamp?.sequence)).toEqual(Array.from({ length: 1024 }, (_, n) => n + 1));
    expect(log).toEqual([]);
    for (let n = 0; n < 20; n++) channels.retransmit();
    expect(log).toEqual([
      "Hub/hub#main.0: Hub/hub#shelf.0 has not acknowledged 1500 forwards for 5 seconds; " +
        "1500 messages are held until it does. Retransmission continues.",
    ]);
  });

  it("logs a second stall", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    const { channels, log, sent } = processOf(main);
    main.ask("put", { id: "a", n: 1 });
    for (let n = 0; n < 10; n++) channels.retransmit();
    for (const forward of sent.splice(0)) shelf.receive(forward);
    acknowledge();
    expect([log.length, main.channels.unacknowledged]).toEqual([1, 0]);
    main.ask("put", { id: "b", n: 1 });
    for (let n = 0; n < 10; n++) channels.retransmit();
    expect(log).toHaveLength(2);
  });
});
