/** Runs inside a pod: writes new keys through one client, and answers each line of input with an audit of all of them. */
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as elapse } from "node:timers/promises";
import { connect, type ClusterFile, type Program } from "riven/runtime";
import { Client, Store } from "./protocol.ts";

export interface Audit {
  /** The keys below this number have been acknowledged. */
  readonly acknowledged: number;
  readonly missing: readonly number[];
  readonly mottos: readonly string[];
  readonly admits: boolean;
  /** The longest time between two acknowledgements since the previous audit. */
  readonly gapSeconds: number;
}

async function persist<T>(call: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch {
      await elapse(20);
    }
  }
}

export async function runClient(program: Program): Promise<void> {
  // The client never sees a later cluster file.
  const cluster = JSON.parse(readFileSync("/etc/riven/cluster/riven.cluster.json", "utf8")) as ClusterFile;
  const client = await connect(Client, { ...program, cluster, tls: "/etc/riven/tls" });
  let [acknowledged, gap, last] = [0, 0, performance.now()];
  // A write is repeated until it succeeds, so one unavailable partition counts as no service.
  const write = async (): Promise<never> => {
    for (;;) {
      const entry = { key: String(acknowledged), value: acknowledged };
      await persist(() => client.ask(Store, "store", "put", entry, { deadline: 500 }));
      [acknowledged, gap, last] = [acknowledged + 1, Math.max(gap, performance.now() - last), performance.now()];
      await elapse(20);
    }
  };
  void write();
  for await (const password of createInterface(process.stdin)) {
    for (const goal = acknowledged + 50; acknowledged < goal;) await elapse(20);
    const get = (key: string) => persist(() => client.ask(Store, "store", "get", { key, password }));
    const answers = await Promise.all(Array.from({ length: acknowledged }, (_, key) => get(String(key))));
    const audit: Audit = {
      acknowledged: answers.length,
      missing: answers.flatMap(({ value }, key) => (value === key ? [] : key)),
      mottos: [...new Set(answers.map(({ motto }) => motto))],
      admits: answers.every(({ isAdmitted }) => isAdmitted),
      gapSeconds: gap / 1000,
    };
    gap = 0;
    console.log(JSON.stringify(audit));
  }
}
