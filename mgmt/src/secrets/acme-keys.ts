import { join } from 'node:path'
import { listNames, modifiedAt } from '../system/files/files.ts'
import type { SecretInfo } from './secrets.schema.ts'

/** They are files beside the key that would encrypt them, and never leave the host. */
export async function acmeKeys(directory: string, hostId: string): Promise<SecretInfo[]> {
  const names = (await listNames(directory)).filter(name => /^(account-\w+\.pem|external-account\.json)$/.test(name))
  return await Promise.all(
    names.map(async (name): Promise<SecretInfo> => {
      const type = name.endsWith('.pem') ? 'acme-account-key' : 'acme-hmac-key'
      const atMs = await modifiedAt(join(directory, name))
      const changedAt = atMs === undefined ? null : new Date(atMs).toISOString()
      return {
        id: `${type}/${hostId}-${name}`,
        type,
        usedBy: null,
        resourceId: null,
        hostId,
        status: 'file',
        changedAt,
      }
    }),
  )
}
