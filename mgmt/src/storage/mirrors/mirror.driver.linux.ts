import { inspectJoinedDisks } from '../../../../installer/execute/serving.ts'
import { parseArray } from '../../host/mirror/array.rules.ts'
import { readArray, stopArray } from '../../system/disks/md.ts'
import * as mdadm from '../../system/disks/mdadm.ts'
import { wipe } from '../../system/disks/wipefs.ts'
import type { PoolMirrorDriver } from './mirror.driver.ts'

/** This machine, with mdadm. */
export const linuxPoolMirrors: PoolMirrorDriver = {
  disks: async () => (await inspectJoinedDisks()).disks,
  members: mdadm.listMemberDisks,
  memberId: mdadm.memberUuidOf,
  async read(arrayUuid) {
    const name = await mdadm.arrayWithUuid(arrayUuid)
    const files = name === undefined ? undefined : await readArray(name)
    if (files === undefined) return undefined
    const members = files.members.filter(({ disk }) => disk !== undefined)
    return { ...parseArray({ ...files, members }), device: `/dev/${name}` }
  },
  create: mdadm.createMirror,
  assemble: mdadm.assemble,
  removeFailed: mdadm.removeFailed,
  add: mdadm.addSpare,
  scrub: mdadm.startScrub,
  stop: stopArray,
  erase: wipe,
}
