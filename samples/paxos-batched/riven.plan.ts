import { plan } from "riven";
import { Acceptor, Proposer, Replica } from "./protocol.ts";

export default [
  plan(Proposer, {
    broadcaster: {
      moves: ["flush -> Acceptor.p2a", "p1b -> Acceptor.p2a", "upkeep -> Acceptor.p2a"],
      into: 3,
    },
    collector: { moves: ["p2b", "votesOverdue"], by: "slot", into: 3 },
  }),
  plan(Acceptor, { main: { by: "slot", into: 3 } }),
  plan(Replica, {
    executor: { moves: ["resume", "save", "report", "executed", "saved", "store", "sessions", "written", "active"] },
  }),
];
