import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TLS_FILES } from "../../runtime/index.ts";
import { createAuthority, writeCertificate } from "../../tools/cluster/deploy/certificates.ts";
import type { Tls } from "./sockets.ts";

/** Issues a certificate of the kind that Riven's processes have. Its files remain in `directory`. */
export async function issueCertificate(directory: string): Promise<Tls> {
  await writeCertificate(await createAuthority("hand-written"), ["leader"], directory);
  const read = (file: string): string => readFileSync(join(directory, file), "utf8");
  return { ca: read(TLS_FILES.ca), cert: read(TLS_FILES.cert), key: read(TLS_FILES.key) };
}
