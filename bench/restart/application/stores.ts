import { Ask, Durable, Service } from "riven";

@Service({ by: "key" })
export class Numbers {
  @Durable() private readonly rows = new Map<string, number>();

  @Ask() put(key: string, version: number): void {
    this.rows.set(key, version);
  }

  @Ask() has(key: string): boolean {
    return this.rows.has(key);
  }
}

@Service({ by: "key" })
export class Records {
  @Durable() private readonly rows = new Map<string, { owner: string; version: number }>();

  @Ask() put(key: string, version: number): void {
    this.rows.set(key, { owner: "ada", version });
  }

  @Ask() has(key: string): boolean {
    return this.rows.has(key);
  }
}

export class Row {
  owner = "ada";
  version: number;

  constructor(version: number) {
    this.version = version;
  }
}

@Service({ by: "key" })
export class Instances {
  @Durable({ classes: () => [Row] }) private readonly rows = new Map<string, Row>();

  @Ask() put(key: string, version: number): void {
    this.rows.set(key, new Row(version));
  }

  @Ask() has(key: string): boolean {
    return this.rows.has(key);
  }
}

@Service({ by: "key" })
export class Texts {
  @Durable() private readonly rows = new Map<string, string>();

  /** V8 would share the parts of a concatenated text, which the change of case prevents. */
  @Ask() put(key: string, version: number): void {
    this.rows.set(key, `${key} ${String(version)}`.padEnd(400, "x").toUpperCase());
  }

  @Ask() has(key: string): boolean {
    return this.rows.has(key);
  }
}
