/**
 * Holds the directory of a running process through the process itself, because volumes on different machines cannot be
 * mounted together. A hold lasts as long as its connection, so the processes resume if the command dies.
 */
import { type ClusterAccess, type ClusterProcess, type Connection, openCommand } from "../../../runtime/index.ts";
import type { HeldVolume, Volume } from "./volume.ts";

/** A command blocks while it converts data, so the kernels exchange the heartbeats. */
const KEEP_ALIVE_MILLISECONDS = 5000;

interface Request {
  readonly method: keyof Volume;
  readonly args: Parameters<Volume[keyof Volume]>;
}

/** Resolves when the process has stopped serving, and has sealed its logs. */
export async function holdProcess(access: ClusterAccess, process: ClusterProcess): Promise<HeldVolume> {
  const fail = (error: unknown): never => {
    throw new Error(`${process.name}: ${(error as Error).message}`, { cause: error });
  };
  const connection = await openCommand(access, process, { kind: "hold" }).catch(fail);
  connection.socket.setKeepAlive(true, KEEP_ALIVE_MILLISECONDS);
  const receive = async (): Promise<never> => {
    const answer = (await connection.readJson()) as { readonly refused?: string; readonly result: never };
    if (answer.refused === undefined) return answer.result;
    connection.close("refused");
    throw new Error(answer.refused);
  };
  await receive().catch(fail);
  return {
    process: process.name,
    call: (method, ...args) => {
      connection.writeJson({ method, args });
      return receive().catch(fail);
    },
    release: () => connection.close("released"),
  };
}

/** Answers a command's calls until its connection closes. Returns true if it has replaced the data. */
export async function serveVolume(connection: Connection, hold: () => Promise<HeldVolume>): Promise<boolean> {
  connection.socket.setKeepAlive(true, KEEP_ALIVE_MILLISECONDS);
  let volume: HeldVolume | undefined;
  let isReplaced = false;
  try {
    volume = await hold();
    connection.writeJson({});
    for (;;) {
      const { method, args } = (await connection.readJson()) as Request;
      isReplaced ||= method === "install";
      connection.writeJson({ result: await volume.call(method, ...args) });
    }
  } catch (error) {
    connection.writeJson({ refused: (error as Error).message });
    connection.end("refused");
    return isReplaced;
  } finally {
    volume?.release();
  }
}
