import { importSuite } from "./importSuite.ts";

importSuite("core");
