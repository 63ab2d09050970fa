/** Maintains a directory with a certificate authority and one set of TLS files for each identity. */
import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { ForeignFileError, isForeign } from "../../../plugin/internal.ts";
import { type ClusterFile, identityOf, OPERATOR, SUFFIX_MARK, TLS_FILES } from "../../../runtime/index.ts";
import { AUTHORITY_SUBJECT, createAuthority, SUBJECT, writeCertificate, type Authority } from "./certificates.ts";

export interface IssueOptions {
  readonly directory: string;
  /** Further clients, as `Role/id`. */
  readonly clients?: readonly string[] | undefined;
  readonly days?: number | undefined;
  /** Replaces existing certificates too. The authority stays the same. */
  readonly renew?: boolean | undefined;
}

/**
 * Like {@link issueCertificates}, for a cluster that may be running, and would not trust a second authority.
 *
 * @returns undefined for a checkout, which has the cluster file and at most the certificates of clients.
 */
export async function updateCertificates(
  file: ClusterFile,
  options: IssueOptions,
): Promise<readonly string[] | undefined> {
  const { directory, clients, renew = false } = options;
  const isCheckout = ["ca.key", OPERATOR].every((name) => !existsSync(join(directory, name)));
  if (renew || !isCheckout) return issueCertificates(file, options);
  if (clients === undefined) return undefined;
  throw new Error(
    `${directory} lacks the cluster's authority. Nothing was changed. ` +
      "Put that directory back, or start a new authority with --renew.",
  );
}

/**
 * Issues the missing certificates of the nodes, the listed clients and the operator.
 *
 * @returns the identities that received one. Each has the subdirectory of that name.
 * @throws Error when a client is not permitted by the cluster file, the authority's key is missing, or a file
 * of the user is in the way.
 */
export async function issueCertificates(file: ClusterFile, options: IssueOptions): Promise<readonly string[]> {
  const { directory, clients = [], days, renew = false } = options;
  const nodes = [
    ...Object.entries(file.roles).flatMap(([role, described]) => described.nodes.map((id) => ({ role, id }))),
    ...Object.entries(file.clients).flatMap(([role, ids]) => (ids === "any" ? [] : ids.map((id) => ({ role, id })))),
    ...clients.map((client) => {
      const [, role = "", id = ""] = /^([^/]+)\/(?!\.\.?$)(.+)$/.exec(client) ?? [];
      if (id.includes(SUFFIX_MARK))
        throw new Error(`The client ${client} must not have "${SUFFIX_MARK}" in its id, because that begins a suffix.`);
      const admitted = Object.hasOwn(file.clients, role) ? file.clients[role] : undefined;
      if (admitted === "any" || admitted?.includes(id) === true) return { role, id };
      const roles = Object.keys(file.clients).join(" or ");
      throw new Error(`The cluster admits no client ${client}. Write Role/id, with the role ${roles}.`);
    }),
  ];
  const identities = [...new Set([...nodes.map(identityOf), OPERATOR])];
  requireDistinctDirectories(directory, identities);
  const missing = identities.filter((identity) => renew || !existsSync(join(directory, identity, "tls.key")));
  if (missing.length === 0) return [];
  const foreign = [
    ...listForeignAuthority(directory),
    ...missing.flatMap((identity) => listForeignFiles(directory, identity)),
  ];
  if (foreign.length > 0) throw new ForeignFileError(foreign);
  const authority = await openAuthority(file.name, directory, [...identities, ...Object.keys(file.clients)]);
  for (const identity of missing) await writeCertificate(authority, [identity], join(directory, identity), days);
  return missing;
}

/** Where file names ignore case, `Client/Ann` would otherwise get the certificate of `Client/ann`. */
function requireDistinctDirectories(directory: string, identities: readonly string[]): void {
  const issued = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: "utf8" }) : [];
  const byLowerCase = new Map(
    issued.map((path) => path.replaceAll(sep, "/")).map((path) => [path.toLowerCase(), path]),
  );
  for (const identity of identities) {
    const other = byLowerCase.get(identity.toLowerCase()) ?? identity;
    if (other !== identity)
      throw new Error(
        `The certificates of ${other} and ${identity} would share a directory where case is ignored. Rename one.`,
      );
    byLowerCase.set(identity.toLowerCase(), identity);
  }
}

function listCertificates(pem: string): readonly string[] {
  return pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

function listSubjects(pem: string): readonly string[] {
  try {
    return listCertificates(pem).map((block) => new X509Certificate(block).subject);
  } catch {
    return [];
  }
}

/** The user may have added other authorities to the file. */
function hasOwnAuthority(pem: string): boolean {
  return listSubjects(pem).some((subject) => subject.startsWith(AUTHORITY_SUBJECT));
}

/** A key does not show its origin, so it counts as Riven's only beside a certificate that does. */
function listForeignPair(certificate: string, key: string, isOwn: (pem: string) => boolean): readonly string[] {
  if (isForeign(certificate, isOwn)) return [certificate];
  return isForeign(key, () => existsSync(certificate)) ? [key] : [];
}

function listForeignAuthority(directory: string): readonly string[] {
  return listForeignPair(join(directory, "ca.crt"), join(directory, "ca.key"), hasOwnAuthority);
}

function listForeignFiles(parent: string, identity: string): readonly string[] {
  const directory = join(parent, identity);
  const common = join(parent, "ca.crt");
  const kept = existsSync(common) ? readFileSync(common, "utf8") : "";
  // The file is replaced with the common one, which must not lose an authority that the user has added only here.
  const isReplaceable = (pem: string): boolean =>
    hasOwnAuthority(pem) && listCertificates(pem).every((block) => hasOwnAuthority(block) || kept.includes(block));
  const trusted = join(directory, TLS_FILES.ca);
  const isIssued = (pem: string): boolean => listSubjects(pem).includes(SUBJECT);
  return [
    ...(isForeign(trusted, isReplaceable) ? [trusted] : []),
    ...listForeignPair(join(directory, TLS_FILES.cert), join(directory, TLS_FILES.key), isIssued),
  ];
}

/** @param holders The subdirectories that show that an authority has existed. */
async function openAuthority(cluster: string, directory: string, holders: readonly string[]): Promise<Authority> {
  const [certificate, key] = [join(directory, "ca.crt"), join(directory, "ca.key")];
  if (existsSync(certificate) && existsSync(key))
    return { cluster, certificate: readFileSync(certificate, "utf8"), key: readFileSync(key, "utf8") };
  if (existsSync(certificate) || holders.some((holder) => existsSync(join(directory, holder)))) {
    throw new Error(
      `${directory} holds certificates, but not their authority (ca.crt and ca.key). Nothing was changed. ` +
        "Put those files back, or start a new authority in an empty directory.",
    );
  }
  const ignored = join(directory, ".gitignore");
  // Any other rule might let the keys be committed.
  if (isForeign(ignored, (text) => text.trim() === "*")) throw new ForeignFileError([ignored]);
  const authority = await createAuthority(cluster);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (!existsSync(ignored)) writeFileSync(ignored, "*\n");
  writeFileSync(key, authority.key, { mode: 0o600 });
  writeFileSync(certificate, authority.certificate);
  return authority;
}
