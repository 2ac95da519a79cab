import type { Readable } from 'node:stream'
import type { MemberPort } from '../../core/api/peers.ts'
import type { ExtensionName } from './extension.schema.ts'

/** The extensions on other hosts of the cluster, from which this host can copy those that it lacks. */
export interface ExtensionPeers {
  hostIds(): string[]
  /** Undefined when that host has none for this version. Rejects when it does not respond. */
  open(hostId: string, name: ExtensionName, version: string): Promise<Readable | undefined>
}

export const extensionPeers = (peers: () => MemberPort): ExtensionPeers => ({
  hostIds: () => peers().hostIds(),
  async open(hostId, name, version) {
    const query = new URLSearchParams({ version })
    const path = `/api/v1/hosts/${hostId}/extensions/${name}/content?${query}`
    const response = await peers().request(hostId, { path })
    if (response.statusCode === 200) return response
    response.resume()
    return undefined
  },
})
