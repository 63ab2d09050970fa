import { banking } from "../../../runtime/kernel/host/banking.ts";

export default banking;
