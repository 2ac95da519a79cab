import type { IncomingHttpHeaders } from 'node:http'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { forwardedBy } from '../../core/http/forwarded.ts'
import { storeRevision } from '../../core/kinds/raw-records.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { Store } from '../../core/store/store.ts'

/** The revision of the sender's copy of the store, in forwarded requests and their responses. */
export const REVISION_HEADER = 'x-lqx-revision'

const CATCH_UP_MS = 2_000
/** A watch would miss the revisions that change no record. */
const POLL_MS = 2

/** Lets a client read its own writes, although each host reads from a copy of the store that may lag. */
export interface Revisions {
  header(): Promise<Record<string, string>>
  /** Waits until this host's copy is as new as that of the sender, or has turned out to be stuck. */
  catchUp(headers: IncomingHttpHeaders): Promise<void>
}

export function revisionsOf(store: Store): Revisions {
  // A store that cannot be read must not fail the requests that do not need it.
  const current = () => storeRevision(store).catch(() => 0)
  /** Only the first requests wait for a copy that has stopped, for example on a full disk. */
  let stuckAt: number | undefined
  return {
    header: async () => ({ [REVISION_HEADER]: String(await current()) }),
    async catchUp(headers) {
      const wanted = Number(headers[REVISION_HEADER] ?? 0)
      let at = 0
      const isCurrent = async () => {
        at = await current()
        return !(at < wanted) || at === stuckAt
      }
      if (!(await pollUntil(isCurrent, { everyMs: POLL_MS, forMs: CATCH_UP_MS }))) stuckAt = at
    },
  }
}

/** The side of the host that serves a forwarded request. */
export function exchangeRevisions(app: FastifyInstance, { header, catchUp }: Revisions): void {
  const hasRevision = ({ raw, headers }: FastifyRequest) => forwardedBy(raw) !== undefined && REVISION_HEADER in headers
  app.addHook('onRequest', (request, _reply, done) => {
    if (!hasRevision(request)) return done()
    catchUp(request.headers).then(() => done(), done)
  })
  app.addHook('onSend', (request, reply, _payload, done) => {
    if (!hasRevision(request)) return done()
    header().then(own => {
      reply.headers(own)
      done()
    }, done)
  })
}
