import { rewrittenBanking } from "../../../runtime/host/banking.ts";

export default rewrittenBanking;
