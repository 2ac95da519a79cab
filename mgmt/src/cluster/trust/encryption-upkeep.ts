import { setTimeout as delay } from 'node:timers/promises'
import type { Service } from '../../core/api/ports.ts'
import { ENCRYPTION_LEVEL } from '../../core/secrets/encrypted-store.ts'
import type { HostKeyring } from '../../core/secrets/host-keyring.ts'
import { encryptAgain } from '../../core/secrets/stored-secrets.ts'
import type { Levels } from '../level/levels.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { clusterLevelOf, confirmedLevelOf } from '../records/encryption.ts'

const TICK_MS = 2_000
/** For writes that were in progress when the level or the key changed, and after a failure. */
const REPEAT_MS = 5 * 60_000

/** Encrypts the secrets that were stored before the update was confirmed, or with a key that was retired. */
export function encryptionUpkeep(local: LocalMember, hostKeyring: HostKeyring, levels: Levels): Service {
  const closing = new AbortController()
  const { hostStore, keyring, log } = local
  let running: Promise<void> | undefined

  const encryptAll = async () => {
    if ((await confirmedLevelOf(hostStore)) < ENCRYPTION_LEVEL) return
    await encryptAgain(hostStore, hostKeyring.isRetired)
    hostStore.scrubOnce()
    const copy = local.current?.store
    if (copy?.writable() !== true || (await clusterLevelOf(copy)) < ENCRYPTION_LEVEL) return
    await encryptAgain(copy, keyring.isRetired)
    copy.scrubOnce()
  }
  const run = async () => {
    let last = { situation: '', atMs: 0 }
    while (!closing.signal.aborted) {
      const situation = [
        levels.confirmed.get(),
        levels.current(),
        local.current?.store.cluster(),
        local.writable(),
      ].join()
      if (situation !== last.situation || performance.now() - last.atMs > REPEAT_MS) {
        last = { situation, atMs: performance.now() }
        await encryptAll().catch(error => log.warn({ err: error }, 'secrets could not be encrypted; retrying later'))
      }
      await delay(TICK_MS, undefined, { signal: closing.signal }).catch(() => {})
    }
  }
  return {
    async start() {
      running = run()
    },
    async close() {
      closing.abort()
      await running
    },
  }
}
