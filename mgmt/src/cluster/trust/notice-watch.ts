import type { Core, Service } from '../../core/api/ports.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { memberStore } from '../membership/member.store.ts'
import type { RemovalNotices } from './removal-notice.ts'

const EVERY_MS = 10_000

/** Asks for a notice of removal at the members that do not respond, because they may have locked this host out. */
export function noticeWatch(
  core: Pick<Core, 'store' | 'workers'>,
  local: Pick<LocalMember, 'current'>,
  notices: RemovalNotices,
  responds: (hostId: string) => boolean,
): Service {
  const workers = core.workers.group()
  const run = async () => await notices.ask((await memberStore(core.store).list()).filter(({ id }) => !responds(id)))
  return {
    async start() {
      const title = 'Asking whether this host was removed'
      workers.add('removal-notice', { title, everyMs: EVERY_MS, when: () => local.current !== undefined, run })
    },
    close: workers.close,
  }
}
