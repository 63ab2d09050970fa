import { rewrittenBanking } from "../../../runtime/kernel/host/banking.ts";

export default rewrittenBanking;
