import { openIpmi } from '../../../system/bmc/ipmitool.ts'
import { openRedfish, readFingerprint } from '../../../system/bmc/redfish.ts'
import { readSystemIdentity } from '../../../system/machine/sys.ts'
import type { BmcDriver } from './bmc.driver.ts'
import type { SystemIdentity } from './bmc.schema.ts'
import { compareSystems, endpointOf, withoutPlaceholders } from './identity.rules.ts'

export function createBmcDriver(dmiDirectory?: string): BmcDriver {
  return {
    ownIdentity: async () => withoutPlaceholders(await readSystemIdentity(dmiDirectory)),
    fingerprint: (address, signal) => readFingerprint(endpointOf({ protocol: 'redfish', address }), signal),
    async open(access, wanted, signal) {
      const login = { ...endpointOf(access), user: access.user, password: access.password }
      const isWanted = (found: SystemIdentity) => compareSystems(wanted, withoutPlaceholders(found)) === 'same'
      const session = await (access.protocol === 'ipmi'
        ? openIpmi(login, signal)
        : openRedfish({ ...login, fingerprint: access.fingerprint ?? '' }, isWanted, signal))
      return { ...session, identity: withoutPlaceholders(session.identity) }
    },
  }
}
