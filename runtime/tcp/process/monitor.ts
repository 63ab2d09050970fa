/** Serves `/livez`, `/readyz` and `/metrics`. The metrics read the runtime's counters at scrape time. */
import { createServer } from "node:http";
import type { Server, Socket } from "node:net";
import type { Registry as MetricRegistry } from "@prometheus-io/client";
import { nodeIncarnation } from "../cluster/agreement.ts";
import { type ClusterProcess, isLoopback, parseAddress } from "../cluster/clusterFile.ts";
import { listenOn, type Address, type Security } from "../transport/connection.ts";
import { largestGroup } from "../transport/displacement.ts";
import { hasFreeDescriptors, RESERVE } from "../transport/freeDescriptors.ts";
import type { Link, PeerCounters } from "../transport/link.ts";
import { labelOfPeer } from "../transport/tcpTransport.ts";
import { listDefaultRegistries } from "./defaultRegistries.ts";
import type { Incarnation, NodeProcess } from "./nodeProcess.ts";

export interface MonitorOptions {
  /**
   * Serves the probes and metrics, which have no authentication, on all interfaces instead of loopback. It has no effect
   * on a process whose address is on loopback.
   */
  readonly exposeMonitor?: boolean | undefined;
}

/** Returns the address to pass to {@link startMonitor}, if the process has a monitor port. */
export function monitorAddressOf(process: ClusterProcess, { exposeMonitor }: MonitorOptions): Address | undefined {
  if (process.monitor === undefined) return undefined;
  const { host } = parseAddress(process.address);
  return { host: exposeMonitor === true || isLoopback(host) ? host : "127.0.0.1", port: process.monitor };
}

export interface Monitor {
  /** Records the duration of a sync, in milliseconds. */
  readonly onSync: (milliseconds: number) => void;
  close(): void;
}

type Monitored = Pick<NodeProcess, "current" | "isRunning" | "suspension">;

/** Shared by the successive monitors of a process, because nothing stops the observers behind these metrics. */
let standardMetrics: MetricRegistry | undefined;

type Sample = readonly [value: number, label?: string];

interface Metric {
  readonly help: string;
  readonly label?: string;
  readonly read: (current: Readonly<Incarnation>) => readonly Sample[];
}

/** Describes a gauge. The sum falls when a link ends, which Prometheus would take for a restart in a counter. */
function perLink(help: string, value: (link: Link) => number): Metric {
  const read: Metric["read"] = ({ transport }) =>
    [...transport.links].map((link) => [value(link), labelOfPeer(link.peer)]);
  return { help, label: "peer", read };
}

function perPeer(help: string, count: keyof PeerCounters): Metric {
  const read: Metric["read"] = ({ transport }) =>
    [...transport.peerCounters].map(([peer, counters]) => [counters[count], peer]);
  return { help, label: "peer", read };
}

function perHandler(help: string, count: "activations" | "failures"): Metric {
  return {
    help,
    label: "handler",
    read: ({ runtime }) => [...runtime.handled].map(([name, counts]) => [counts[count], name]),
  };
}

function single(help: string, value: (current: Readonly<Incarnation>) => number): Metric {
  return { help, read: (current) => [[value(current)]] };
}

/** A name that ends in `_total` is a counter, which restarts from zero in each incarnation. */
const METRICS: { readonly [name: string]: Metric } = {
  riven_process_incarnation: single("The process incarnation.", ({ number }) => number),
  riven_node_incarnation: single("The node incarnation, or 0 while the process waits.", ({ agreement }) =>
    agreement.isRunning ? nodeIncarnation(agreement) : 0,
  ),
  riven_running: single("1 while the process handles messages.", ({ isStarted, silence }) =>
    Number(isStarted && silence.suspension === undefined),
  ),
  riven_suspended: single("1 while a silent sibling or a stalled disk suspends the process.", ({ silence }) =>
    Number(silence.suspension !== undefined),
  ),
  riven_disk_stalled: single("1 while a sync has taken over three seconds.", ({ silence }) =>
    Number(silence.trouble.isStalled === true),
  ),
  riven_activations_total: perHandler("Activations.", "activations"),
  riven_activation_failures_total: perHandler("Activations that threw or met a fault.", "failures"),
  riven_rejected_messages_total: single(
    "Messages with an invalid payload or sender.",
    ({ runtime }) => runtime.counters.rejected,
  ),
  riven_predicted_calls_total: single(
    "Pure calls whose result a front supplied.",
    ({ runtime }) => runtime.counters.predicted,
  ),
  riven_unpredicted_calls_total: single(
    "Calls of the same functions that the handler computed itself.",
    ({ runtime }) => runtime.counters.unpredicted,
  ),
  riven_dropped_messages_total: single(
    "Messages that a link or an instance omitted, or that had no recipient.",
    ({ runtime, transport }) => {
      const { deadLetters, shed, fragmentsDropped } = runtime.counters;
      return transport.counters.dropped + deadLetters + shed + fragmentsDropped;
    },
  ),
  riven_frozen_seconds_total: single(
    "The time that partitions have waited at a barrier.",
    ({ runtime }) => runtime.frozenMilliseconds / 1000,
  ),
  riven_abandoned_activations_total: single(
    "Activations that escalated, or needed a wider loan.",
    ({ runtime }) => runtime.counters.abandoned,
  ),
  riven_open_requests: single("Suspended handlers whose callers wait.", ({ runtime }) => runtime.open.count()),
  riven_expired_requests_total: single("Requests that were skipped in a queue.", ({ runtime }) => runtime.expired),
  riven_budget_used_bytes: single("Queued input and output.", ({ transport }) => transport.flow.budget.used),
  riven_slow_clients_total: single("Clients that were cut off.", ({ transport }) => transport.slowClients),
  riven_mailbox_messages: single("Queued messages.", ({ runtime }) => runtime.depth),
  riven_mailbox_delay_seconds: single(
    "The longest wait of a message in the latest turn.",
    ({ transport }) => transport.flow.delay / 1000,
  ),
  riven_admission_closed: single("1 while clients receive no credit.", ({ transport }) =>
    Number(transport.flow.admission.isClosed),
  ),
  riven_clock_skew_seconds: {
    help: "How far the clock of a sibling's machine is ahead of this one.",
    label: "peer",
    read: ({ nodeClock }) => nodeClock?.skews.map(([peer, milliseconds]) => [milliseconds / 1000, peer]) ?? [],
  },
  riven_peer_connections: perLink("Open connections.", (link) => Number(link.isConnected)),
  riven_peer_queued_bytes: perLink("Bytes that the peer has not acknowledged.", (link) => link.queuedBytes),
  riven_peer_retransmitted_bytes_total: perPeer("Bytes sent again after a reconnect.", "retransmittedBytes"),
  riven_peer_dropped_messages_total: perPeer("Messages omitted because the peer restarted or stalled.", "dropped"),
};

function whyNotReady({ suspension }: Monitored): string {
  return suspension === undefined ? "not ready\n" : `not ready: suspended, because ${suspension}\n`;
}

/** @throws Error when the port is unavailable. */
export async function startMonitor(address: Address, security: Security, process: () => Monitored): Promise<Monitor> {
  const { Registry, Counter, Gauge, Histogram, collectDefaultMetrics, register } =
    await import("@prometheus-io/client"); // clients never load it
  if (standardMetrics === undefined) {
    standardMetrics = new Registry();
    collectDefaultMetrics({ register: standardMetrics, eventLoopMonitoringPrecision: 100 });
  }
  const registry = Registry.merge([standardMetrics]);
  const registers = [registry];
  for (const [name, { help, label, read }] of Object.entries(METRICS)) {
    const configuration = { name, help, registers, labelNames: label === undefined ? [] : [label], collect };
    const metric = name.endsWith("_total") ? new Counter(configuration) : new Gauge(configuration);
    function collect(): void {
      const { current } = process();
      metric.reset();
      for (const [value, key = ""] of current === undefined ? [] : read(current))
        metric.inc(label === undefined ? {} : { [label]: key }, value);
    }
  }
  if (security !== "insecure-loopback") {
    const [name, help] = ["riven_certificate_expiry_timestamp_seconds", "The end of the certificate's validity."];
    const expiry: InstanceType<typeof Gauge> = new Gauge({
      name,
      help,
      registers,
      collect: () => expiry.set(security.expires / 1000),
    });
  }
  const buckets = [0.0005, 0.002, 0.01, 0.05, 0.25, 1];
  const syncs = new Histogram({ name: "riven_sync_seconds", help: "The duration of log syncs.", buckets, registers });
  const server = createServer(({ url }, response) => {
    const path = url?.split("?")[0];
    if (path === "/livez") response.end("live\n");
    else if (path === "/readyz" && process().isRunning) response.end("ready\n");
    else if (path === "/readyz") response.writeHead(503).end(whyNotReady(process()));
    else if (path !== "/metrics") response.writeHead(404).end();
    else {
      // The protocol's sinks may register metrics at any time.
      for (const source of [register, ...listDefaultRegistries()]) addMissingMetrics(registry, source);
      registry.metrics().then(
        (text) => response.writeHead(200, { "content-type": registry.contentType }).end(text),
        () => response.writeHead(500).end(),
      );
    }
  });
  limitConnections(server);
  server.timeout = 30_000;
  await listenOn(server, address);
  return {
    onSync: (milliseconds) => syncs.observe(milliseconds / 1000),
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

function addMissingMetrics(registry: MetricRegistry, source: MetricRegistry): void {
  for (const { name } of source.getMetricsAsArray()) {
    const metric = source.getSingleMetric(name);
    if (metric !== undefined && registry.getSingleMetric(name) === undefined) registry.registerMetric(metric);
  }
}

const MAX_CONNECTIONS = 64;
/** While descriptors are short, this many still serve two probes and a scrape at once. */
const LEAST_CONNECTIONS = 4;

/**
 * Makes room by closing the oldest connection of the busiest host. If the newest were refused instead, anyone could fail
 * the liveness probe with idle connections, and so have the process killed.
 */
function limitConnections(server: Server): void {
  const hosts = new Map<Socket, string | undefined>();
  server.on("connection", (socket) => {
    hosts.set(socket, socket.remoteAddress);
    socket.once("close", () => hosts.delete(socket));
    if (hosts.size <= (hasFreeDescriptors(RESERVE.connection) ? MAX_CONNECTIONS : LEAST_CONNECTIONS)) return;
    const [displaced = socket] = largestGroup([...hosts.keys()], (open) => hosts.get(open));
    hosts.delete(displaced);
    displaced.destroy();
  });
}
