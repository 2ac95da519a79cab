import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { iscsiDisks } from '../system/iscsi-disks.ts'
import { pathOfMachine } from '../system/machine.ts'
import { poolRequests } from '../system/pool-requests.ts'
import { processOf } from '../system/protected-vms.ts'
import { BRAVO } from '../system/three-hosts.ts'
import { guestInSharedPool, patiently } from './lab/encrypted-pool.ts'
import { onKernelHosts } from './lab/suite.ts'

const [PASSPHRASE, NEW_PASSPHRASE] = ['the passphrase of the pool', 'another passphrase of it']

onKernelHosts('an encrypted shared disk', { name: 'encrypted-san', others: [BRAVO], guestCpuPercent: 35 }, hosts => {
  const site = guestInSharedPool(hosts, 'vault')
  const connectDisk = iscsiDisks(hosts)
  const requests = () => poolRequests(site.on(HOST_NAME))
  let disk: string
  const device = () => `/dev/disk/by-id/${disk}`

  it('is created by one host, and found by the other', async () => {
    await hosts.joinNew(BRAVO)
    disk = await connectDisk('vault', 2048)
    const source = { type: 'shared-disk', disk, encrypted: true }
    expect((await requests().send('/pools', { name: 'vault', source })).status).toBe(400)
    await site.run('pools', { name: 'vault', source, passphrase: PASSPHRASE })
  })

  site.starts()
  site.failsOver()

  it('takes a new passphrase', async () => {
    const { act, done } = requests()
    await done(act('vault', 'change-passphrase', { passphrase: PASSPHRASE, newPassphrase: NEW_PASSPHRASE }))
    expect((await act('vault', 'unlock', { passphrase: PASSPHRASE })).status).toBe(422)
    expect((await act('vault', 'set-automatic-unlock', { passphrase: NEW_PASSPHRASE, enabled: false })).status).toBe(
      409,
    )
  })

  it('keeps its guest when the header is damaged, and gets that back from a copy, as the manual says', async () => {
    const sh = (command: string) => site.on(HOST_NAME).run(command)
    const qemu = () => processOf(hosts.first, site.guest().vm)
    const before = await qemu()
    await sh(`dd if=/dev/zero of=${device()} bs=1M count=4 oflag=direct`)
    await sh(`! cryptsetup isLuks ${device()}`)
    await sh(`udevadm trigger --settle ${device()}`)
    await requests().until('vault', 'reports its header', ({ headerProblem }) => headerProblem?.includes('damaged'))
    expect((await site.pool()).state.hosts?.map(({ status }) => status)).toEqual(['online', 'online'])
    await site.guest().mark(site.on(HOST_NAME))
    const copy = `/var/lib/limiquantix/pool-headers/${(await site.pool()).id}`
    await sh(`cryptsetup --batch-mode luksHeaderRestore --header-backup-file ${copy} ${device()}`)
    await sh(`udevadm trigger --settle ${device()}`)
    expect((await requests().act('vault', 'unlock', { passphrase: NEW_PASSPHRASE })).status).toBe(200)
    await requests().until('vault', 'has its header', ({ headerProblem }) => headerProblem === undefined)
    expect(await qemu()).toBe(before)
  })

  site.returns()
  site.hidesData(() => [join(pathOfMachine('iscsi-vault'), 'blank.raw')], '/dev/mapper/lqx-*')

  it('is erased when it is removed, and locked on both hosts', async () => {
    const { vm } = site.guest()
    await hosts.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: false })
    await site.run(`vms/${vm.id}/actions/stop`)
    await site.on(HOST_NAME).deleteVm(vm.id)
    for (const { id } of await hosts.list<{ id: string }>('volumes'))
      await hosts.longTaskDone(await hosts.api.change('DELETE', `/api/v1/volumes/${id}`), patiently.deadlineMs)
    await hosts.api.call('PUT', `/api/v1/pools/${(await site.pool()).id}/fencing`, { body: { enabled: false } })
    await until(
      'it is removed',
      () =>
        requests()
          .remove('vault')
          .then(() => true),
      patiently,
    )
    const [host] = await hosts.list<{ id: string }>('hosts')
    const left = 'ls /dev/mapper /var/lib/limiquantix/pool-headers | grep "^lqx-\\|^01"'
    for (const each of hosts.all) await expect.poll(async () => (await each.sh(left)).output).toBe('')
    await site.on(HOST_NAME).run(`! cryptsetup isLuks ${device()}`)
    expect((await hosts.list<HostDisk>(`hosts/${host?.id}/disks`)).find(({ id }) => id === disk)?.usedBy).toBeNull()
  })
})
