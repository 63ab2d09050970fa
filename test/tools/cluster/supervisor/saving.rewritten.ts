import { partitionedSaving } from "../../../runtime/durable/durability/vault.ts";

export default partitionedSaving;
