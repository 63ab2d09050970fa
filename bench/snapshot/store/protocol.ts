import { Ask, Durable, Role } from "riven";

@Role({ external: true })
export class Client {
  request(): undefined {
    return undefined;
  }
}

interface Row {
  owner: string;
  version: number;
  tags: string[];
}

@Role()
export class Store {
  @Durable() private readonly tenants = new Map<string, Map<string, Row>>();

  @Ask() put(m: { tenant: string; keys: string[] }): number {
    const rows = this.tenants.get(m.tenant) ?? new Map<string, Row>();
    this.tenants.set(m.tenant, rows);
    for (const key of m.keys) rows.set(key, rowOf(key));
    return rows.size;
  }
}

export function rowOf(key: string): Row {
  return { owner: `${key}@example.org`, version: 1, tags: ["new"] };
}
