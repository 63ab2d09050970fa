import { importSuite } from "./importSuite.ts";

importSuite("samples");
