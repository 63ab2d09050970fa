import { createHash, createHmac, pbkdf2Sync, randomBytes, randomUUID } from "node:crypto";
import { Ask, pure, Service } from "riven";

const REALM = ["ma", "in"].join("");

const digestOf = pure((token: string) => createHash("sha256").update(token).digest("hex"));

function shardOf(text: string, shards = 8): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = (hash * 31 + text.charCodeAt(index)) | 0;
  return Math.abs(hash) % shards;
}

function classOf(text: string): string {
  switch (text[0]) {
    case "a":
    case "e":
      return "vowel";
    case "b":
      return text.length > 3 ? "long" : "short";
    default:
      return text.slice(1);
  }
}

export function hostOf(url: string): string {
  try {
    return new URL(url).host;
  } catch {
    return url;
  }
}

class Repository<T> {
  readonly #rows = new Map<string, T>();

  get count(): number {
    return this.#rows.size;
  }

  find(id: string): T | undefined {
    return this.#rows.get(id);
  }

  save(id: string, row: T): void {
    this.#rows.set(id, row);
  }

  ids(): string[] {
    return [...this.#rows.keys()];
  }
}

class DefaultMap<K, V> extends Map<K, V> {
  readonly #make: () => V;

  constructor(make: () => V) {
    super();
    this.#make = make;
  }

  override get(key: K): V {
    if (!this.has(key)) super.set(key, this.#make());
    return super.get(key) as V;
  }
}

class Counter {
  count = 0;

  add(): number {
    return ++this.count;
  }
}

@Service()
export class Accounts {
  readonly #users = new Repository<string>();
  private readonly sessions = new Repository<string>();
  private readonly hits = new DefaultMap<string | number, Counter>(() => new Counter());
  private readonly used = new Map<string, number>();
  private readonly documents = new Map<string, string>();
  private readonly links = new Map<string, string>();
  readonly #secret: string;

  constructor(options: { secret: string }) {
    this.#secret = options.secret;
  }

  @Ask() register(email: string, name: string): boolean {
    email = email.trim().toLowerCase();
    const isNew = this.#users.find(email) === undefined;
    if (isNew) this.#users.save(email, name);
    return isNew;
  }

  @Ask() namesOf(emails: string[]): (string | undefined)[] {
    return emails.map((email) => this.#users.find(email.toLowerCase()));
  }

  @Ask() emails(): string[] {
    return this.#users.ids();
  }

  @Ask() countUsers(): number {
    return this.#users.count;
  }

  @Ask() logIn(name: string): string {
    const token = randomBytes(16).toString("hex");
    this.sessions.save(digestOf(token), name);
    return token;
  }

  @Ask() invite(name: string): string {
    const token = `invited-${randomUUID()}`;
    this.sessions.save(digestOf(token), name);
    return token;
  }

  @Ask() whoIs(token: string): string | undefined {
    return this.sessions.find(digestOf(token));
  }

  @Ask() hitShard(text: string): number {
    return this.hits.get(shardOf(text)).add();
  }

  @Ask() hitClass(text: string): number {
    return this.hits.get(classOf(text)).add();
  }

  @Ask() hitSlowly(text: string): number {
    return this.hits.get(pbkdf2Sync(text, "salt", 5000, 8, "sha256").toString("hex")).add();
  }

  @Ask() link(name: string, code?: string): string {
    const key = code ?? randomUUID().slice(0, 8);
    this.links.set(key, name);
    return key;
  }

  @Ask() follow(code: string): string | undefined {
    return this.links.get(code);
  }

  @Ask() hitHost(url: string): number {
    return this.hits.get(hostOf(url)).add();
  }

  @Ask() hitPair({ from, to = "all" }: { from: string; to?: string }): number {
    return this.hits.get([from, to].sort().join(":")).add();
  }

  @Ask() hitSigned(text: string): number {
    return this.hits.get(`${REALM}:${createHmac("sha1", this.#secret).update(text).digest("hex")}`).add();
  }

  @Ask() hitEncoded(text: string): number {
    return this.hits.get(decodeURIComponent(text)).add();
  }

  @Ask() mostHit(): [string | number, number][] {
    return Array.from(this.hits, ([key, { count }]): [string | number, number] => [key, count]).sort(
      (first, second) => second[1] - first[1],
    );
  }

  @Ask() save(tenant: string, name: string, text: string): number {
    const used = (this.used.get(tenant) ?? 0) + text.length;
    this.used.set(tenant, used);
    this.documents.set(`doc/${tenant}/${name}`, text);
    return used;
  }

  @Ask() read(path: string): string | undefined {
    return this.documents.get(`doc/${path}`);
  }
}
