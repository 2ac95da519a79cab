import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostKeyring } from '../../core/secrets/host-keyring.ts'
import { encryptAgain } from '../../core/secrets/stored-secrets.ts'
import type { GuardKeys } from '../failover/guard/guard.keys.ts'
import { createAuthority, issueCertificate } from '../membership/authority.ts'
import type { LocalActions } from '../membership/local-actions.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { memberStore } from '../membership/member.store.ts'
import type { Peers } from '../peers/index.ts'
import { afterStep } from './key-set.rules.ts'
import { readKeySet, writeKeySet } from './key-set.ts'
import type { KeyStep } from './keys.schema.ts'

const SYNC_MS = 30_000

interface Parts {
  actions: Pick<LocalActions, 'votes' | 'withVoterStopped'>
  hostKeyring: HostKeyring
  peers: Pick<Peers, 'renewKeys'>
  guard: GuardKeys
}

/** This host's part in a rotation. */
export function ownKeys(local: LocalMember, { actions, hostKeyring, peers, guard }: Parts) {
  const { files, keyring, store, hostStore } = local
  const inTurn = inTurns()

  const rotateHostKey = async () => {
    await hostKeyring.rotate()
    await encryptAgain(hostStore, hostKeyring.isRetired)
  }
  const take = async (request: KeyStep) => {
    const before = readKeySet(files)
    const issued = request.step === 'use' ? await issueCertificate(local, request.authority) : before.own
    const keys = afterStep(before, request, issued, new Date().toISOString())
    if (request.step === 'finish') {
      await rotateHostKey()
      return await writeKeySet(files, keys)
    }
    // etcd reads its CAs only when it starts. It stops first, so that no crash leaves it running with the earlier ones.
    await actions.withVoterStopped(async () => {
      await writeKeySet(files, keys).finally(keyring.reload)
      guard.renew()
      await peers.renewKeys()
    })
  }

  return {
    createAuthority,
    rotateHostKey,
    take: (request: KeyStep) => inTurn(() => take(request)),
    async encryptShared(): Promise<void> {
      await local.current?.store.synced(AbortSignal.timeout(SYNC_MS))
      const { id } = await keyring.active()
      await encryptAgain(store, keyId => keyId !== id)
    },
    state(): { incomplete: boolean; rotatedAt: string | null } {
      if (local.current === undefined) return { incomplete: false, rotatedAt: hostKeyring.rotatedAt() }
      const { incomplete, rotatedAt } = readKeySet(files)
      return { incomplete, rotatedAt }
    },
    isReady: async (): Promise<boolean> =>
      local.writable() === true && guard.hasFreshLease() && (await actions.votes(await memberStore(store).list())),
  }
}
export type OwnKeys = ReturnType<typeof ownKeys>
