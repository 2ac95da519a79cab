import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import type { Workers } from '../../core/workers/workers.ts'
import type { EarlyContact } from '../../upgrade/upgrade.port.ts'
import type { Self } from '../membership/forming.ts'
import { localActions } from '../membership/local-actions.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { followMembers } from '../membership/members.ts'
import { createPeerClient } from '../peers/client.ts'

/** Starts this host's voter and a client for the other members. It does not listen, so they still take it for down. */
export async function earlyContact(local: LocalMember, self: Self, parent: Workers): Promise<EarlyContact> {
  const { store, files, hostId, log } = local
  const workers = parent.group()
  const { signal } = workers
  const members = await followMembers(store, { signal, log })
  const [ca, cert, key] = await Promise.all([files.ca, files.cert, files.key].map(path => readFile(path)))
  const secureContext = createSecureContext({ ca, cert, key, minVersion: 'TLSv1.3' })
  const client = createPeerClient({ hostId, members, secureContext, signal })
  const actions = localActions(
    local,
    () => self,
    async () => {},
    workers,
  )
  await actions.resume(members.all())
  return {
    peers: { hostIds: () => members.all().map(({ id }) => id), hostName: client.nameOf, request: client.request },
    isMember: actions.isMember,
    writable: local.writable,
    close: () => actions.close().finally(workers.close),
  }
}
