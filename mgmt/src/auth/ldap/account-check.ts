import type { Worker, Workers } from '../../core/workers/workers.ts'
import type { LdapService } from './ldap.service.ts'

const EVERY_MS = 5 * 60_000
/** The directory may itself be a VM, which a script has to start with its token. */
const GRACE_MS = 24 * 3_600_000

/** Keeps asking the directory about `holders`, the users with a token or a session, because neither needs a login there. */
export function accountCheck(
  workers: Pick<Workers, 'add'>,
  ldap: Pick<LdapService, 'isOn' | 'onChange' | 'refresh'>,
  holders: () => string[],
  now: () => number = () => performance.now(),
) {
  let checkedAt = now()
  let worker: Worker | undefined
  ldap.onChange(() => worker?.wake())
  return {
    isOverdue: (): boolean => now() - checkedAt > GRACE_MS,
    start(): void {
      worker = workers.add('ldap-accounts', {
        title: 'Checking the accounts of LDAP users',
        everyMs: EVERY_MS,
        retryMs: 10_000,
        atOnce: true,
        mayHang: true,
        when: ldap.isOn,
        async run() {
          await ldap.refresh(new Set(holders()))
          checkedAt = now()
        },
      })
    },
  }
}
