/** The thread on which prepareWorker.ts links a program. It receives the arguments of `linkWorker`, and posts the result. */
import { parentPort, workerData } from "node:worker_threads";
import { linkWorker } from "../../plugin/link/linkWorker.ts";

parentPort?.postMessage(await linkWorker(...(workerData as Parameters<typeof linkWorker>)));
