import { hash } from 'node:crypto'
import type { CloudImage } from '../../../mgmt/api-types.ts'
import { fileServer } from '../../../mgmt/src/testing/file-server.ts'
import type { ApiClient } from '../api.ts'
import { reverseProxy } from './reverse-proxy.ts'

/** For clients with `env`, each cloud image is `content`, from a server that the host reaches at `address`. */
export async function localCatalog(api: ApiClient, content: Buffer, address = '127.0.0.1') {
  const sums = Buffer.from(`${hash('sha512', content)}  debian.raw\n`)
  const publisher = await fileServer({ '/debian.raw': { content }, '/sums': { content: sums } })
  const base = `http://${address}:${publisher.port}`
  const local = { url: `${base}/debian.raw`, checksumUrl: `${base}/sums` }
  const { items } = await api.get<{ items: CloudImage[] }>('/api/v1/cloud-images')
  const proxy = await reverseProxy(api, ({ url }, _body, outgoing) => {
    if (!url?.includes('/cloud-images')) return false
    outgoing.setHeader('content-type', 'application/json')
    outgoing.end(JSON.stringify({ items: items.map(each => ({ ...each, ...local })) }))
    return true
  })
  await api.change('PUT', '/api/v1/settings/downloads', { allowPrivateAddresses: true })
  return {
    env: proxy.env,
    async [Symbol.asyncDispose]() {
      proxy[Symbol.dispose]()
      await publisher[Symbol.asyncDispose]()
    },
  }
}
