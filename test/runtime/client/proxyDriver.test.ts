import { On, Role } from "../../../decorators/index.ts";
import { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { deployProxies } from "../../../runtime/client/proxyDriver.ts";
import { ALL_PARTS } from "../../../runtime/embedded/allParts.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances } from "../../../runtime/system/declareSystem.ts";

@Role()
class Server {
  @On() ping(): void {
    return undefined;
  }
}

/** Issues operations as a generated driver does, so that `request` can be a message. */
@Role({ external: true })
class Client {
  issueOperation(): undefined {
    return undefined;
  }

  request(): undefined {
    return undefined;
  }
}

it("relays for a driver that issues operations with issueOperation", () => {
  const fail = (): never => {
    throw new Error("Unexpected call.");
  };
  const deployment = deployProxies({
    deployment: deploy({ name: "relayed", roles: [instances(Server, 1)], clients: { driver: Client } }),
    nextRelayed: () => ({ to: { role: "Server", id: "server-1" }, handler: "ping", payload: undefined }),
    onMessage: fail,
  });
  const instance = deployment.instances.find(({ role }) => role === "Client") ?? fail();
  const emit = jest.fn();
  new ComponentHost({ parts: ALL_PARTS, deployment, instance, emit, onFailure: fail, onDeadLetter: fail }).request(0);
  expect(emit).toHaveBeenCalledWith([expect.objectContaining({ handler: "ping" })]);
});
