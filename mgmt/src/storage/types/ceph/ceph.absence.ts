import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import { nameOfHost } from './ceph.rules.ts'

/**
 * Sets `noout` for a host during its reboot: otherwise Ceph rebuilds the copies on its disks after ten minutes. Other
 * hosts are not affected.
 */
export async function setPlannedDowntime(hostId: string, isAbsent: boolean): Promise<void> {
  if (!(await daemons.daemonsHere()).some(each => each.startsWith('osd.'))) return
  const prefix = isAbsent ? 'osd set-group' : 'osd unset-group'
  await ceph.command({ configFile: daemons.CONFIG }, { prefix, flags: 'noout', who: [nameOfHost(hostId)] })
}
