import type { AddressInfo, Server } from "node:net";

/** All processes of a run are on one machine. */
export const HOST = "127.0.0.1";

/**
 * Starts listening and returns the bound port.
 *
 * @param port The port, or 0 for any free port.
 * @throws Error when the port is in use or privileged.
 */
export function listenOn(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => {
      reject(explainListenError(error, port));
    });
    server.listen(port, HOST, () => {
      resolve((server.address() as AddressInfo).port);
    });
  });
}

function explainListenError(error: NodeJS.ErrnoException, port: number): Error {
  const where = `${HOST}:${String(port)}`;
  switch (error.code) {
    case "EADDRINUSE":
      return new Error(
        `The port ${where} is in use. Stop the process that listens on it, choose another base port, or omit the base port to use free ports.`,
      );
    case "EACCES":
      return new Error(
        `Permission to listen on ${where} was denied: ports below 1024 need privileges. Choose another base port.`,
      );
    default:
      return new Error(`Cannot listen on ${where}: ${error.message}.`);
  }
}
