import { createHmac, timingSafeEqual } from 'node:crypto'
import { z } from 'zod'
import { openRecords } from '../../core/kinds/record-store.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { httpRequest, readResponse } from '../../system/network/http-client.ts'
import { connectUnverified } from '../../system/network/pinned-https.ts'
import { Leftover } from '../failover/vm-failover.kind.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { type Member, memberStore } from '../membership/member.store.ts'
import { readKeySet } from './key-set.ts'
import { NOTICE_PATH, RemovalNotice, type RemovalNoticeQuery } from './keys.schema.ts'
import { removedHostRecord } from './removed-host.kind.ts'

/**
 * A host that is locked out learns of its removal on the management port of a member. Both sides sign with the key of
 * the CA that the host still uses. Members sign only with keys that they have retired, which no member uses any more.
 */

const TIMEOUT_MS = 2_000
const MAX_BYTES = 1024 ** 2

const Content = z.strictObject({ generation: z.number().int(), taken: z.array(Leftover) })

function sign(key: string, ...parts: string[]): string {
  return createHmac('sha256', key).update(parts.join('\n')).digest('hex')
}
function isSigned(signature: string, key: string, ...parts: string[]): boolean {
  const [given, right] = [Buffer.from(signature), Buffer.from(sign(key, ...parts))]
  return given.length === right.length && timingSafeEqual(given, right)
}

/** The response of a member. It is the same for every caller who is not a removed host. */
export async function noticeFor(
  { current, store, files }: Pick<LocalMember, 'current' | 'store' | 'files'>,
  { host, proof }: RemovalNoticeQuery,
): Promise<RemovalNotice> {
  const note = current && (await openRecords(store, removedHostRecord).get(host))
  if (note === undefined || (await memberStore(store).get(host))) return { notice: null }
  const key = readKeySet(files).retired.find(each => isSigned(proof, each, 'question', host))
  if (key === undefined) return { notice: null }
  const content = JSON.stringify({ generation: note.value.generation, taken: note.value.taken })
  return { notice: { content, signature: sign(key, 'notice', host, content) } }
}

async function fetchNotice(address: string, port: number, query: RemovalNoticeQuery): Promise<RemovalNotice> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const socket = await connectUnverified(address, port, signal)
  try {
    const url = new URL(`https://member/api/v1${NOTICE_PATH}?${new URLSearchParams(query)}`)
    const response = await httpRequest(url, { headers: {}, signal, via: { createConnection: () => socket } })
    return parseStored(RemovalNotice, JSON.parse((await readResponse(response, MAX_BYTES)).body.toString()))
  } finally {
    socket.destroy()
  }
}

export interface RemovalNotices {
  /** Resolves with whether this host has a notice, from one of these members or from before. */
  ask(members: readonly Member[]): Promise<boolean>
  /** With a notice for the current membership: the VMs that the cluster has taken from this host. */
  received(): { taken: Leftover[] } | undefined
}

export function removalNotices(local: Pick<LocalMember, 'current' | 'files' | 'hostId'>): RemovalNotices {
  const { hostId } = local
  const notices = new WeakMap<object, { taken: Leftover[] }>()
  const received = () => local.current && notices.get(local.current)
  return {
    received,
    async ask(members) {
      const { current } = local
      const others = members.filter(({ id }) => id !== hostId)
      if (current === undefined || others.length === 0 || received()) return received() !== undefined
      const { key } = readKeySet(local.files).active
      // Anyone could sign with a key that is lost.
      if (!key.includes('PRIVATE KEY')) return false
      const askAt = async (address: string, port: number) => {
        const { notice } = await fetchNotice(address, port, { host: hostId, proof: sign(key, 'question', hostId) })
        if (notice === null || !isSigned(notice.signature, key, 'notice', hostId, notice.content))
          throw new Error('it has no notice')
        const { generation, taken } = parseStored(Content, JSON.parse(notice.content))
        // After a forced quorum, this host may have changed them too, so a user decides.
        notices.set(current, { taken: generation === current.membership.generation ? taken : [] })
      }
      await Promise.any(others.flatMap(({ addresses, port }) => addresses.map(each => askAt(each, port)))).catch(
        () => {},
      )
      return received() !== undefined
    },
  }
}
