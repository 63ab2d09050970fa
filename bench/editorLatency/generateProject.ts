/** Generates a product-sized project: several protocols, each with a ring of roles and helper modules. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const PROTOCOLS = 10;
const ROLES = 5;
/** Helper modules per protocol, which bring the total to 200 files. */
const HELPERS = 15;

/** Writes 200 files with 50 roles, and returns the path of the file to edit. */
export function generateProject(root: string): string {
  for (let protocol = 0; protocol < PROTOCOLS; protocol++) {
    const folder = join(root, `protocol${String(protocol)}`);
    mkdirSync(folder, { recursive: true });
    for (let helper = 0; helper < HELPERS; helper++) {
      writeFileSync(join(folder, `order${String(helper)}.ts`), payload(helper));
    }
    for (let role = 0; role < ROLES; role++) writeFileSync(join(folder, `shop${String(role)}.ts`), shop(role));
    writeFileSync(join(folder, "riven.plan.ts"), PLAN);
  }
  return join(root, "protocol0/shop0.ts");
}

const PLAN = `import { plan } from "riven";
import { Shop0 } from "./shop0.ts";

export default plan(Shop0, { main: { by: "id", into: 3 } });
`;

function payload(n: number): string {
  return `export interface Order${String(n)} {
  readonly id: string;
  readonly article: string;
  readonly amount: number;
}

export function priceOf${String(n)}(order: Order${String(n)}): number {
  return order.amount * ${String(n + 2)};
}
`;
}

/** Generates a role with five handlers over two maps, which queries the next role in the ring. */
function shop(n: number): string {
  const [next, order] = [String((n + 1) % ROLES), String(n * 3)];
  return `import { On, peers, Role, type Ref } from "riven";
import { priceOf${order}, type Order${order} } from "./order${order}.ts";
import { Shop${next} } from "./shop${next}.ts";

@Role()
export class Shop${String(n)} {
  private readonly open = new Map<string, number>();
  private readonly asked = new Map<string, Set<string>>();
  private readonly suppliers = peers(() => Shop${next});

  @On() order(m: Order${order}): void {
    this.open.set(m.id, priceOf${order}(m));
    for (const supplier of this.suppliers) supplier.ask({ id: m.id });
  }

  @On() ask(m: { id: string }, from: Ref<Shop${String((n + ROLES - 1) % ROLES)}>): void {
    if (this.open.has(m.id)) return;
    from.answer({ id: m.id });
  }

  @On() answer(m: { id: string }, from: Ref<Shop${next}>): void {
    const answers = this.asked.get(m.id) ?? new Set<string>();
    this.asked.set(m.id, answers.add(from.id));
    if (answers.size === this.suppliers.size) this.open.delete(m.id);
  }

  @On() change(m: { id: string; amount: number }): void {
    const price = this.open.get(m.id);
    if (price !== undefined && price < m.amount) this.open.set(m.id, m.amount);
  }

  @On() cancel(m: { id: string }): void {
    this.open.delete(m.id);
    this.asked.delete(m.id);
  }
}
`;
}
