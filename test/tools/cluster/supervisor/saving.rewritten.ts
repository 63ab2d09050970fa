import { partitionedSaving } from "../../../runtime/durability/vault.ts";

export default partitionedSaving;
