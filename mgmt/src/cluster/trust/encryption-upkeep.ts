import type { Service } from '../../core/api/ports.ts'
import { ENCRYPTION_LEVEL } from '../../core/secrets/encrypted-store.ts'
import type { HostKeyring } from '../../core/secrets/host-keyring.ts'
import { encryptAgain } from '../../core/secrets/stored-secrets.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { Levels } from '../level/levels.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { clusterLevelOf, confirmedLevelOf } from '../records/encryption.ts'

const PAUSE_MS = 2_000
/** For writes that were in progress when the level or the key changed. */
const REPEAT_MS = 5 * 60_000

/** Encrypts the secrets that were stored before the update was confirmed, or with a key that was retired. */
export function encryptionUpkeep(
  local: LocalMember,
  hostKeyring: HostKeyring,
  levels: Levels,
  parent: Workers,
): Service {
  const workers = parent.group()
  const { hostStore, keyring } = local

  const encryptAll = async () => {
    if ((await confirmedLevelOf(hostStore)) < ENCRYPTION_LEVEL) return
    await encryptAgain(hostStore, hostKeyring.isRetired)
    hostStore.scrubOnce()
    const copy = local.current?.store
    if (copy?.writable() !== true || (await clusterLevelOf(copy)) < ENCRYPTION_LEVEL) return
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
      levels.onChange(wake)
      local.onWritable(wake)
    },
    close: workers.close,
  }
}
