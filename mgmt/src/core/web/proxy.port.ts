import type { HttpProxy } from '../../system/network/http-client.ts'

export interface ProxyPort {
  /** The proxy through which this URL is downloaded; undefined for a direct connection. */
  proxyFor(url: URL): Promise<HttpProxy | undefined>
}

export const NO_PROXY: ProxyPort = { proxyFor: async () => undefined }
