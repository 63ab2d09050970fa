import { banking } from "../../../runtime/host/banking.ts";

export default banking;
