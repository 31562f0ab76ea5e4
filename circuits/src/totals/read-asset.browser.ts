export async function readAsset(url: URL): Promise<Uint8Array> {
  const response = await fetch(url);
  if (response.ok) return new Uint8Array(await response.arrayBuffer());
  throw new Error(`${url.href} cannot be loaded: HTTP status ${response.status}`);
}
