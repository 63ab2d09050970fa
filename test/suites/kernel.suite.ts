import { importSuite } from "./importSuite.ts";

importSuite("kernel");
