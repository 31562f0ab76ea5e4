import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { clientUrlsOf, hostNamesOf } from "../../src/runtime/cluster/client-urls.ts";

const alone = { clientUrls: [], hostNames: [], certFile: "", members: [] };
const members = [
  { peerId: "other", host: "db1.example.com", port: 2380 },
  { peerId: "self", host: "db2.example.com", port: 2380 },
];
const everywhere = { self: "self", host: "0.0.0.0", port: 2379 };

describe("the client URL of a member", () => {
  it("is where it listens, unless the operator names another", () => {
    const place = { ...everywhere, host: "::1" };
    assert.deepEqual(clientUrlsOf({ ...alone, certFile: "a.pem" }, place), ["https://[::1]:2379"]);
    const clientUrls = ["http://db.example.com:12379"];
    assert.deepEqual(clientUrlsOf({ ...alone, clientUrls }, place), clientUrls);
  });

  it("names a reachable host where it listens on all addresses", () => {
    const urls = clientUrlsOf({ ...alone, members }, everywhere);
    assert.deepEqual(urls, ["http://db2.example.com:2379"]);
    assert.match(clientUrlsOf(alone, everywhere).join(), /^http:\/\/[1-9][\d.]+:2379$/);
  });

  it("has a host that HTTP requests may name", () => {
    const settings = { ...alone, members, clientUrls: ["http://db.example.com:12379"] };
    const names = hostNamesOf(settings, "self").filter((name) => name.endsWith("example.com"));
    assert.deepEqual(names, ["db.example.com", "db2.example.com"]);
  });
});
