/** A plain service stores nothing, but a directory that it is given may hold the data of an earlier version. */
import { CALLER_PARTS } from "../../embedded/callerParts.ts";
import type { DataDirectory } from "../../parts/durable/durability/dataDirectory.ts";
import { defaultRoutes, MAIN } from "../../system/defaultRouting.ts";
import { layOut } from "../../system/layOut.ts";
import type { ServiceStart } from "../serviceStart.ts";
import type { PlainDescription } from "./describePlain.ts";

/** Locks the directory. Its claim then refuses stored fields that the class has lost. */
export async function holdDirectory(
  data: string,
  { id, partitions }: ServiceStart,
  { role, name, schema, service }: PlainDescription,
): Promise<DataDirectory> {
  const components = { [MAIN]: { partitions: 1, partitioned: service.isWhole !== true } };
  const routing = { roles: { [name]: { ...defaultRoutes(role), components } } };
  const deployment = layOut({
    system: { name, roles: [] },
    members: [{ roleClass: role, ids: [id], configurations: new Map(), isOpen: false }],
    rewritten: { components: { [name]: { [MAIN]: role } }, routing },
    clients: 1,
    schema,
    partitions,
    validation: undefined,
  });
  return (await CALLER_PARTS.storage.load()).holdDataDirectory(deployment, data);
}
