import { hash } from 'node:crypto'
import { CLOUD_IMAGES } from '../../../mgmt/src/storage/download/cloud-images.ts'
import { fileServer, type ServedFile } from '../../../mgmt/src/testing/file-server.ts'
import type { ApiClient } from '../api.ts'

/** Points the whole catalogue at a server that the host reaches at `address`. It has only Debian 13, which is `content`. */
export async function localCatalog(api: ApiClient, content: Buffer, address = '127.0.0.1') {
  const image: ServedFile = { content }
  const sums = Buffer.from(`${hash('sha512', content)}  debian-13.raw\n`)
  const publisher = await fileServer({ '/debian-13.raw': image, '/sums': { content: sums } })
  const base = `http://${address}:${publisher.port}`
  const cloudImages = CLOUD_IMAGES.map(each => ({
    ...each,
    url: `${base}/${each.name}.raw`,
    checksumUrl: `${base}/sums`,
  }))
  await api.change('PUT', '/api/v1/settings/downloads', { allowPrivateAddresses: true, cloudImages })
  return {
    ...publisher,
    image,
    downloads: () => publisher.asked.filter(path => path.startsWith('/debian-13.raw')).length,
  }
}
