/** Connects an application to a cluster. */
import { randomBytes } from "node:crypto";
import type { RoleClass } from "../../../decorators/binding.ts";
import type { Client } from "../../client/clientTypes.ts";
import { roleOf } from "../../wire/routing/roleHandlers.ts";
import { SUFFIX_MARK } from "../cluster/clusterFile.ts";
import type { ClusterAccess } from "../transport/clusterAccess.ts";
import { Clients, type ClientsOptions } from "./clients.ts";

/** The options of {@link connect}. */
export interface ConnectOptions extends ClientsOptions {
  /**
   * The client's id: the id in its certificate, optionally followed by `~` and a suffix. Two clients cannot use one id
   * at the same time.
   *
   * @defaultValue The certificate's id if the cluster file lists it, and otherwise that id with a random suffix.
   */
  readonly id?: string | undefined;
}

/** Implements `connect` of `riven/runtime`, which documents it. */
export async function connect<C extends object>(role: RoleClass<C>, options: ConnectOptions): Promise<Client<C>> {
  const { name } = roleOf(role);
  const { members } = await Clients.connect({ ...options, isApplication: true }, (access) => [
    { role: name, id: options.id ?? defaultId(name, access) },
  ]);
  return members[0] as unknown as Client<C>;
}

/** Returns the id that the certificate has in a role, if any, or a stand-in on plain TCP. */
export function certifiedId(role: string, { security }: ClusterAccess): string | undefined {
  if (security === "insecure-loopback") return "local";
  const prefix = `${encodeURIComponent(role)}/`;
  const identity = security.identities.find((certified) => certified.startsWith(prefix));
  return identity && decodeURIComponent(identity.slice(prefix.length));
}

function defaultId(role: string, access: ClusterAccess): string {
  const id = certifiedId(role, access);
  if (id === undefined)
    throw new Error(`The certificate is not for a node of ${role}. Issue one: riven deploy --client ${role}/<id>.`);
  return access.file.clients[role] === "any" ? id + SUFFIX_MARK + randomBytes(6).toString("hex") : id;
}
