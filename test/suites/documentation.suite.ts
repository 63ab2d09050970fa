import { importSuite } from "./importSuite.ts";

importSuite("documentation");
