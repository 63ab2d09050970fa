import { importSuite } from "./importSuite.ts";

importSuite("host");
