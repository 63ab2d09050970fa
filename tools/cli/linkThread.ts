/** The thread on which prepareWorker.ts links a program. It receives the arguments of `linkWorker`, and posts the result. */
import { workerData, type MessagePort } from "node:worker_threads";
import { linkWorker } from "../../plugin/link/linkWorker.ts";

const { operands, port } = workerData as { operands: Parameters<typeof linkWorker>; port: MessagePort };
port.postMessage(await linkWorker(...operands));
