/** Maintains a directory with a certificate authority and one set of TLS files for each identity. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterFile, identityOf, OPERATOR, SUFFIX_MARK } from "../../../runtime/index.ts";
import { createAuthority, writeCertificate, type Authority } from "./certificates.ts";

export interface IssueOptions {
  readonly directory: string;
  /** Further clients, as `Role/id`. */
  readonly clients?: readonly string[] | undefined;
  readonly days?: number | undefined;
  /** Replaces existing certificates too. The authority stays the same. */
  readonly renew?: boolean | undefined;
}

/**
 * Issues the missing certificates of the nodes, the listed clients and the operator.
 *
 * @returns the identities that received one. Each has the subdirectory of that name.
 * @throws Error when a client is not permitted by the cluster file, or the authority's key is missing.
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
  const missing = identities.filter((identity) => renew || !existsSync(join(directory, identity, "tls.key")));
  if (missing.length === 0) return [];
  const authority = await openAuthority(file.name, directory, identities);
  for (const identity of missing) await writeCertificate(authority, [identity], join(directory, identity), days);
  return missing;
}

async function openAuthority(cluster: string, directory: string, identities: readonly string[]): Promise<Authority> {
  const [certificate, key] = [join(directory, "ca.crt"), join(directory, "ca.key")];
  if (existsSync(certificate) && existsSync(key))
    return { cluster, certificate: readFileSync(certificate, "utf8"), key: readFileSync(key, "utf8") };
  if (identities.some((identity) => existsSync(join(directory, identity)))) {
    throw new Error(
      `${directory} holds certificates, but not their authority (ca.crt and ca.key). Nothing was changed. ` +
        "Put those files back, or start a new authority in an empty directory.",
    );
  }
  const authority = await createAuthority(cluster);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, ".gitignore"), "*\n");
  writeFileSync(key, authority.key, { mode: 0o600 });
  writeFileSync(certificate, authority.certificate);
  return authority;
}
