import { plan } from "riven";
import { Acceptor, Proposer, Replica } from "./protocol.ts";

export default [
  plan(Proposer, {
    broadcaster: {
      moves: ["request -> Acceptor.p2a", "p1b -> Acceptor.p2a", "upkeep -> Acceptor.p2a"],
      into: 3,
    },
    collector: { moves: ["p2b", "votesOverdue"], by: "slot", into: 3 },
  }),
  plan(Acceptor, { main: { by: "slot", into: 3 } }),
  plan(Replica, {
    executor: { moves: ["resume", "save", "report", "executed", "saved", "store", "sessions", "written", "active"] },
  }),
];

// Ballots and slots order the messages of Paxos.
export const network = "unordered";
