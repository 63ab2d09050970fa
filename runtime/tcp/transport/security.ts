/**
 * Authenticates processes by mutual TLS. A certificate's URI names a logical node: `spiffe://<cluster>/<Role>/<id>`.
 */
import { constants, createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createSecureContext, type SecureContext, type SecureContextOptions, type TLSSocket } from "node:tls";
import { SUFFIX_MARK } from "../cluster/clusterFile.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import type { Log } from "../../wire/log.ts";

/** The names of the files in a TLS directory, which are those of a Kubernetes secret. */
export const TLS_FILES = { ca: "ca.crt", cert: "tls.crt", key: "tls.key" } as const;

/** The identity that may send the commands of an operator, such as `riven status`. */
export const OPERATOR = "operator";

/** Returns the path of a node's URI. */
export function identityOf({ role, id }: LogicalAddress): string {
  return `${encodeURIComponent(role)}/${encodeURIComponent(id)}`;
}

export function uriOf(cluster: string, identity: string): string {
  return `spiffe://${cluster}/${identity}`;
}

/** Lists the identities that a certificate has in a cluster. */
export function identitiesOf(certificate: X509Certificate | undefined, cluster: string): readonly string[] {
  const prefix = uriOf(cluster, "");
  // Node prints a name with a comma, a quote or an apostrophe as JSON, and escapes its commas, so splitting is safe.
  const names = certificate?.subjectAltName?.split(", ") ?? [];
  return names
    .filter((name) => name.startsWith("URI:"))
    .map((name) => name.slice("URI:".length))
    .map((uri) => (uri.startsWith('"') ? (JSON.parse(uri) as string) : uri))
    .filter((uri) => uri.startsWith(prefix))
    .map((uri) => uri.slice(prefix.length));
}

/** Tests whether identities permit a client's id, which is a certificate's id with an optional `~suffix`. */
export function permitsClient(identities: readonly string[], { role, id }: LogicalAddress): boolean {
  const [certified = ""] = id.split(SUFFIX_MARK, 1);
  return identities.includes(identityOf({ role, id: certified }));
}

/** Returns the time at which the first certificate of a peer's chain expires. */
export function expiryOfPeer(socket: TLSSocket): number {
  const chain = new Set([socket.getPeerCertificate(true)]);
  for (const certificate of chain) if ("issuerCertificate" in certificate) chain.add(certificate.issuerCertificate);
  const [own = 0, ...issuers] = [...chain].map(({ valid_to: end }) => Date.parse(end));
  // The handshake has not relied on an issuer that has expired already, such as an old cross-signature.
  return Math.min(own, ...issuers.filter((end) => end > Date.now()));
}

/** The grounds on which a connection was accepted. */
interface Trust {
  readonly expires: number;
  /** The value of {@link Credentials.authorities} when the handshake began. */
  readonly authorities: readonly string[];
  readonly close: (reason: string) => void;
}

const DAY = 86_400_000;

/** The TLS files of one process, which are read again when they change. */
export class Credentials {
  readonly cluster: string;
  readonly #directory: string;
  #loaded: Loaded;
  #lastProblem = "";
  #lastWarning = "";
  readonly #trusted = new Set<Trust>();

  /** @throws Error when a file is missing, or the certificate is expired, foreign or without its key. */
  constructor(directory: string, cluster: string) {
    this.cluster = cluster;
    this.#directory = directory;
    this.#loaded = load(readFiles(directory), directory, cluster);
  }

  get identities(): readonly string[] {
    return this.#loaded.identities;
  }

  get options(): SecureContextOptions {
    return this.#loaded.options;
  }

  get context(): SecureContext {
    return this.#loaded.context;
  }

  /** The end of the certificate's validity, in milliseconds since 1970. */
  get expires(): number {
    return this.#loaded.expires;
  }

  /** @throws Error unless the certificate has the identity. */
  require(identity: string): void {
    if (this.identities.includes(identity)) return;
    throw new Error(
      `The certificate in ${this.#directory} is for ${this.identities.join(" and ")}, not for ${identity}.`,
    );
  }

  /** The fingerprints of the trusted authorities. */
  get authorities(): readonly string[] {
    return this.#loaded.authorities;
  }

  /** Includes a connection in every {@link review}, until the returned function is called. */
  supervise(trust: Trust): () => void {
    this.#trusted.add(trust);
    return () => void this.#trusted.delete(trust);
  }

  /**
   * Adopts changed files, and closes the connections whose grounds have lapsed. The removal of an authority closes all
   * of them: TLS then checks each peer anew, and its link resumes without loss.
   */
  review(log: Log): void {
    this.#reload(log);
    this.#warnOfExpiry(log);
    for (const { expires, authorities, close } of this.#trusted) {
      if (expires < Date.now()) close("its certificate has expired");
      else if (!authorities.every((authority) => this.authorities.includes(authority)))
        close(`an authority was removed from ${TLS_FILES.ca}`);
    }
  }

  /** Warns once a day. Issuers of short-lived certificates renew them before the last fifth of their validity. */
  #warnOfExpiry(log: Log): void {
    const { begins, expires } = this.#loaded;
    const left = expires - Date.now();
    const warning = [expires, Math.floor(left / DAY)].join();
    if (left > Math.min(30 * DAY, (expires - begins) / 5) || warning === this.#lastWarning) return;
    this.#lastWarning = warning;
    log(
      `The certificate in ${this.#directory} ${left < 0 ? "expired" : "expires"} at ${new Date(expires).toISOString()}, ` +
        "which ends its connections. Renew it: riven deploy --renew.",
    );
  }

  /** Unusable files, as in the middle of a rotation, are logged and ignored. */
  #reload(log: Log): void {
    try {
      const files = readFiles(this.#directory);
      const { ca, cert, key } = this.#loaded.options;
      if (files.ca === ca && files.cert === cert && files.key === key) return;
      const loaded = load(files, this.#directory, this.cluster);
      if (!this.identities.every((identity) => loaded.identities.includes(identity)))
        throw new Error(`The new certificate in ${this.#directory} is for ${loaded.identities.join(" and ")}.`);
      [this.#loaded, this.#lastProblem] = [loaded, ""];
      log(`Reloaded the TLS files in ${this.#directory}.`, "info");
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastProblem) log(`${message} The previous TLS files remain in use.`);
      this.#lastProblem = message;
    }
  }
}

type Files = { readonly [name in keyof typeof TLS_FILES]: string };

interface Loaded {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  readonly identities: readonly string[];
  readonly authorities: readonly string[];
  readonly begins: number;
  readonly expires: number;
}

function readFiles(directory: string): Files {
  const read = (name: string): string => {
    try {
      return readFileSync(join(directory, name), "utf8");
    } catch (error) {
      const reason = (error as NodeJS.ErrnoException).code ?? "";
      throw new Error(`${join(directory, name)} cannot be read (${reason}). riven deploy creates the TLS files.`, {
        cause: error,
      });
    }
  };
  return { ca: read(TLS_FILES.ca), cert: read(TLS_FILES.cert), key: read(TLS_FILES.key) };
}

function load(files: Files, directory: string, cluster: string): Loaded {
  const fail = (problem: string): never => {
    throw new Error(`The certificate in ${directory} ${problem}.`);
  };
  const parse = (text: string): readonly X509Certificate[] => {
    try {
      return (text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
        (pem) => new X509Certificate(pem),
      );
    } catch {
      return [];
    }
  };
  const chain = parse(files.cert);
  const own = chain[0] ?? fail("is not in PEM format");
  const [begins, expires] = [Date.parse(own.validFrom), Date.parse(own.validTo)];
  if (expires < Date.now()) fail(`expired on ${own.validTo}; issue a new one`);
  if (begins > Date.now()) fail(`is not valid before ${own.validFrom}; check the clock`);
  const trusted = parse(files.ca);
  const issuers = listIssuers(own, [...chain, ...trusted]).filter((issuer) => trusted.includes(issuer));
  const last = issuers.at(-1) ?? fail(`was not issued by the authority in ${TLS_FILES.ca}`);
  // OpenSSL ends a chain only at a root, and Node's TLS server has no option that changes this.
  if (!issuers.some(({ subject, issuer }) => subject === issuer))
    fail(
      `has no root in ${TLS_FILES.ca}; append the certificate of ${last.issuer.replaceAll("\n", ", ")} to that file`,
    );
  const identities = identitiesOf(own, cluster);
  if (identities.length === 0)
    fail(`does not belong to the cluster ${cluster}: it names ${own.subjectAltName ?? "nothing"}`);
  if (!hasKey(own, files.key)) fail(`does not match ${TLS_FILES.key}`);
  const authorities = trusted.map(({ fingerprint256 }) => fingerprint256);
  // A resumed session would skip the check of the peer's certificate.
  const options = { ...files, minVersion: "TLSv1.3", secureOptions: constants.SSL_OP_NO_TICKET } as const;
  return { options, context: createSecureContext(options), identities, authorities, begins, expires };
}

/** Returns a certificate, and the candidates that have signed it directly or through each other. */
function listIssuers(own: X509Certificate, candidates: readonly X509Certificate[]): readonly X509Certificate[] {
  const reached = new Set([own]);
  for (const certificate of reached)
    for (const candidate of candidates) if (certificate.verify(candidate.publicKey)) reached.add(candidate);
  return [...reached];
}

function hasKey(certificate: X509Certificate, key: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}
