/** Issues the certificates of a cluster from its own authority. Any other issuer works too. */
import { KeyObject, randomBytes, webcrypto } from "node:crypto";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TLS_FILES, uriOf } from "../../../runtime/index.ts";

/** A certificate authority, in PEM format. */
export interface Authority {
  readonly cluster: string;
  readonly certificate: string;
  readonly key: string;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
const DAY = 86_400_000;
const AUTHORITY_DAYS = 3650;
export const CERTIFICATE_DAYS = 365;
/** The cluster's name follows. */
export const AUTHORITY_SUBJECT = "CN=Riven cluster ";
export const SUBJECT = "O=Riven";

/** Loads the library only when it is needed, because it is large. */
async function library() {
  await import("reflect-metadata"); // the library expects the global polyfill
  return import("@peculiar/x509");
}

/** Validity begins an hour early, because clocks differ. */
function validity(days: number): { serialNumber: string; notBefore: Date; notAfter: Date } {
  const notAfter = new Date(Date.now() + days * DAY);
  const notBefore = new Date(Math.min(Date.now(), notAfter.getTime()) - DAY / 24);
  return { serialNumber: `1${randomBytes(16).toString("hex").slice(1)}`, notBefore, notAfter };
}

async function generateKeys(): Promise<{ readonly keys: webcrypto.CryptoKeyPair; readonly pem: string }> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  return { keys, pem: KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }) };
}

export async function createAuthority(cluster: string): Promise<Authority> {
  const x509 = await library();
  const { keys, pem } = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...validity(AUTHORITY_DAYS),
    name: `${AUTHORITY_SUBJECT}${cluster.slice(0, 40)}`,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cluster, certificate: `${certificate.toString("pem")}\n`, key: pem };
}

/**
 * Writes `ca.crt`, `tls.crt` and `tls.key` for a new key.
 *
 * @param identities Paths of URIs, such as `Acceptor/acceptor-1` or `operator`.
 */
export async function writeCertificate(
  authority: Authority,
  identities: readonly string[],
  directory: string,
  days = CERTIFICATE_DAYS,
): Promise<void> {
  const x509 = await library();
  const { keys, pem } = await generateKeys();
  const issuer = new x509.X509Certificate(authority.certificate);
  const der = x509.PemConverter.decodeFirst(authority.key);
  const names = [...new Set(identities)].map((identity) => ({
    type: "url" as const,
    value: uriOf(authority.cluster, identity),
  }));
  const certificate = await x509.X509CertificateGenerator.create({
    ...validity(days),
    subject: SUBJECT,
    issuer: issuer.subject,
    publicKey: keys.publicKey,
    signingKey: await webcrypto.subtle.importKey("pkcs8", der, ALGORITHM, false, ["sign"]),
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      new x509.SubjectAlternativeNameExtension(names),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  mkdirSync(directory, { recursive: true });
  const files = { ca: authority.certificate, cert: `${certificate.toString("pem")}\n`, key: pem };
  for (const kind of ["ca", "cert", "key"] as const) {
    const path = join(directory, TLS_FILES[kind]);
    writeFileSync(`${path}.draft`, files[kind], { mode: kind === "key" ? 0o600 : 0o644 });
    renameSync(`${path}.draft`, path);
  }
}
