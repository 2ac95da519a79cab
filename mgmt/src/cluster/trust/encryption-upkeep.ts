import type { Service } from '../../core/api/ports.ts'
import type { HostKeyring } from '../../core/secrets/host-keyring.ts'
import { encryptAgain } from '../../core/secrets/stored-secrets.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { LocalMember } from '../membership/local-member.ts'

const PAUSE_MS = 2_000
/** For writes that were in progress when the key changed. */
const REPEAT_MS = 5 * 60_000

/** Encrypts the secrets that older data has unencrypted, and those whose key was retired. */
export function encryptionUpkeep(local: LocalMember, hostKeyring: HostKeyring, parent: Workers): Service {
  const workers = parent.group()
  const { hostStore, keyring } = local

  const encryptAll = async () => {
    await encryptAgain(hostStore, hostKeyring.isRetired)
    hostStore.scrubOnce()
    const copy = local.current?.store
    if (copy?.writable() !== true) return
    await encryptAgain(copy, keyring.isRetired)
    copy.scrubOnce()
  }
  return {
    async start() {
      const { wake } = workers.add('secret-encryption', {
        title: 'Encrypting stored secrets',
        everyMs: REPEAT_MS,
        pauseMs: PAUSE_MS,
        atOnce: true,
        run: encryptAll,
      })
      local.onWritable(wake)
    },
    close: workers.close,
  }
}
