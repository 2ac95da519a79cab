import { afterAll, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { busyGuest } from './busy-guest.ts'
import { onHosts } from './on-hosts.ts'
import { BRAVO, BUSY_MS, type NfsExport } from './three-hosts.ts'

onHosts(
  'post-copy between two appliances',
  hosts => {
    let nfs: NfsExport | undefined
    afterAll(async () => await nfs?.stop())

    it('moves a busy guest whose QEMU is confined by AppArmor', { timeout: 6 * BUSY_MS }, async () => {
      await hosts.bootAndJoin(BRAVO)
      nfs = await hosts.startNfs('post-copy')
      const guest = await busyGuest(hosts, nfs)
      const { target } = guest
      const accepted = await guest.migrateUntilPostCopy(2.5)
      const qemu = '$(cat /run/libvirt/qemu/busy.pid)'
      expect(await guest.on(target, `cat /proc/${qemu}/attr/current`)).toBe(`libvirt-${guest.id} (enforce)`)
      expect(await guest.on(target, `stat -c %U /proc/${qemu}`)).toBe('libvirt-qemu')
      await guest.limit(0)
      await taskDone(hosts.api, accepted, BUSY_MS)
      expect(await guest.settled()).toBe(target)
      await guest.expectSameMemory()
    })
  },
  { slowdown: 3 },
)
