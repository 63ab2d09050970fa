/** Connections on the loopback interface: plain TCP, or mutual TLS as between Riven's processes. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";

/** The authority, the certificate and the key of both ends, in PEM format. Undefined selects plain TCP. */
export type Tls = { readonly ca: string; readonly cert: string; readonly key: string } | undefined;

const HOST = "127.0.0.1";

/** Listens on a free port, and returns it. */
export async function listen(tls: Tls, onConnection: (socket: Socket) => void): Promise<number> {
  const server =
    tls === undefined
      ? createServer({ noDelay: true }, onConnection)
      : createTlsServer({ ...tls, requestCert: true, noDelay: true }, onConnection);
  await once(server.unref().listen(0, HOST), "listening");
  return (server.address() as AddressInfo).port;
}

export async function dial(tls: Tls, port: number): Promise<Socket> {
  // The certificate names a node, and no host.
  const socket =
    tls === undefined
      ? connect({ host: HOST, port })
      : connectTls({ ...tls, host: HOST, port, checkServerIdentity: () => undefined });
  await once(socket, tls === undefined ? "connect" : "secureConnect");
  return socket.setNoDelay();
}
