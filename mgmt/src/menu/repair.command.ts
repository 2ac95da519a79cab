import { join } from 'node:path'
import { STORE } from '../core/state/files.rules.ts'
import { blockingFiles, discardFiles } from '../core/state/files.ts'
import { freeUpSpace, shortageOf } from '../core/state/space.ts'
import { monitorsIn } from '../storage/types/ceph/config.rules.ts'
import * as daemons from '../system/ceph/daemons.ts'
import { listNames, readText } from '../system/files/files.ts'
import { retireDefinitions } from '../system/libvirt/former-domains.ts'
import type { Dependents, RepairPorts } from './repair.menu.ts'

const STATE_DIR = '/var/lib/limiquantix'

async function cephHere(): Promise<Dependents['ceph']> {
  const poolId = await daemons.ownerHere()
  if (poolId === undefined) return undefined
  const hasMonitor = (await daemons.daemonsHere()).some(daemon => daemon.startsWith('mon.'))
  return { poolId, hasOnlyMonitor: hasMonitor && monitorsIn((await readText(daemons.CONFIG)) ?? '').length <= 1 }
}

/** The state partition of this machine. */
export const statePorts: RepairPorts['state'] = {
  dependents: async () => ({
    ceph: await cephHere(),
    unlockedPoolIds: await listNames(join(STATE_DIR, 'pool-keys')),
  }),
  shortage: () => shortageOf('/var'),
  freeUp: () => freeUpSpace('/var'),
  blockingFiles: () => blockingFiles(STATE_DIR),
  async discard(names) {
    if (names.includes(STORE)) await retireDefinitions()
    discardFiles(STATE_DIR, names)
  },
}
