import { importSuite } from "./importSuite.ts";

importSuite("runtime");
