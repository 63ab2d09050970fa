import { Ask, component, peer, Role } from "../../../decorators/index.ts";
import { instances, system, type RewrittenSystem } from "../../../runtime/index.ts";
import { verifySystem } from "../../../tools/verify/index.ts";

@Role({ external: true })
abstract class Customer {}

function print(ticket: number): string {
  if (ticket === 2) throw new RangeError("out of paper");
  return `ticket ${String(ticket)}`;
}

@Role()
class Desk {
  private next = 0;
  @Ask() draw(): string {
    return print(this.next++);
  }
}

class Visitor extends Customer {
  private readonly desk = peer(() => Desk);
  request(): Promise<string> {
    return this.desk.draw();
  }
}

class Printer {
  forwarded({ ticket }: { ticket: number }): string {
    return print(ticket);
  }
}

class Forwarding {
  protected readonly printer = component<Printer>("printer");
  protected next = 0;
  draw(): void {
    void this.printer.forwarded({ ticket: this.next++ });
  }
}

function verdictOf(main: typeof Forwarding, route: { replies?: string }): string {
  const one = { partitions: 1, partitioned: false };
  const forward = { component: "printer", internal: true };
  const handlers = { draw: { component: "main" }, forwarded: { ...forward, ...route } };
  const rewritten: RewrittenSystem = {
    components: { Desk: { main, printer: Printer } },
    routing: { roles: { Desk: { components: { main: one, printer: one }, handlers, timers: {} } } },
  };
  const desks = system({ name: "desks", roles: [instances(Desk, 1)], clients: { driver: Visitor } });
  const { verdict, violations } = verifySystem({ system: desks, rewritten, seeds: 60, faults: true });
  return violations[0]?.summary ?? verdict;
}

describe("the right to reply", () => {
  it("is sent in a forward, whose result or exception reaches the asker", () => {
    expect(verdictOf(Forwarding, { replies: "draw" })).toBe("refines");
  });

  it("stays with the handler if the route does not carry it", () => {
    expect(verdictOf(Forwarding, {})).toMatch(/sent different messages/);
  });
});
