import { describe, expect, it } from 'vitest'
import { CloudInitInput } from '../../mgmt/src/model/guest/cloud-init.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { sshKeyOf } from '../../mgmt/src/testing/ssh-keys.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { agentResponds, runInGuest } from '../system/guest-agent.ts'
import { buildGuest } from '../system/guest-images.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { lqxOn } from './lab/lqx.ts'
import { onContainers } from './lab/suite.ts'
import { administratorAt, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

const [ADA, EVE, MAX] = [sshKeyOf('ada'), sshKeyOf('eve'), sshKeyOf('max')]
const USER_DATA = `#cloud-config
write_files:
  - {path: /etc/app.conf, content: first}
runcmd:
  - echo ran >>/root/runs
`
const SLOWLY = { deadlineMs: 600_000, everyMs: 2_000 }

/** Everyday changes to a Debian guest with cloud-init. Each is checked inside it, and so is what must not change. */
onContainers('a Debian guest', { name: 'real-guest', tolerated: QUORUM_FAULTS }, hosts => {
  const built = buildGuest('cloud')
  built.catch(() => {})
  const createSharedPool = sharedPool(hosts)
  const context = Object.assign(new StageContext(), { taskMs: BUSY_MS })
  const requests = new BackupRequests(context)
  const run = async (command: string, name = 'db') => await runInGuest(context, name, command)
  const lqx = (words: string) => context.run(`lqx ${words}`, BUSY_MS)
  const stateOf = async (name = 'db') => (await context.api.get<Vm>(`/api/v1/vms/${name}`)).state
  const edit = (settings: object) =>
    context.api.change('PATCH', '/api/v1/vms/db', { cloudInit: { user: 'ada', hostName: 'db', ...settings } })
  const applied = () => until('nothing is pending', async () => !(await stateOf()).restartRequired, SLOWLY)
  const keys = async () => (await run('cat ~ada/.ssh/authorized_keys')).split('\n')
  const booted = async (name = 'db') => {
    await agentResponds(context, name)
    const result = await until(
      'cloud-init has ended',
      async () => (await run('cat /run/cloud-init/result.json', name)) || undefined,
      SLOWLY,
    )
    expect(JSON.parse(result)).toMatchObject({ v1: { errors: [] } })
  }
  const OWN = 'cat /etc/app.conf /root/runs /etc/machine-id /etc/ssh/*key.pub; grep ^ada: /etc/shadow | cut -d: -f2'
  let own: string
  const expectUnharmed = async (name = 'db') => {
    expect(await run(OWN, name)).toBe(own)
    const isOnTime = async () => (await agentResponds(context, name)).clockOffsetSeconds === 0
    await until('its clock is right', isOnTime, { deadlineMs: 90_000, everyMs: 2_000 })
    if (name === 'db')
      await until('its first adapter leads out', async () => /dev eth0/.test(await run('ip route get 203.0.113.1')))
  }

  describe('with a password and files that have changed since its first boot', { timeout: 1_200_000 }, () => {
    it('is set up', async () => {
      Object.assign(context, { api: hosts.api, machine: hosts.first })
      await hosts.bootAndJoin(BRAVO)
      await lqxOn(hosts.first)
      await createSharedPool(2)
      for (const [name, subnet] of [
        ['front', '10.90.0.0/24'],
        ['back', '10.91.0.0/24'],
      ])
        await requests.post('/networks', { name, config: { type: 'overlay', subnet } })
      await built
      const image = await uploadImage(context.api, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const disk = { sizeGiB: 1, poolId: 'nas', bus: 'virtio' as const }
      await context.createVm({
        name: 'db',
        hostId: HOST_NAME,
        memoryMiB: 512,
        start: true,
        disks: [
          { ...disk, imageId: image.id },
          { ...disk, name: 'plain' },
          { ...disk, name: 'logical' },
        ],
        nics: [{ networkId: 'front', model: 'virtio' }],
        cloudInit: CloudInitInput.parse({
          user: 'ada',
          password: 'the first one',
          sshKeys: [ADA],
          guestAgent: false,
          userData: USER_DATA,
        }),
      })
      await booted()
      await requests.post('/vms/db/guest/actions/set-password', { user: 'ada', password: 'the second one' })
      own = await run(`echo edited >/etc/app.conf; ${OWN}`)
      expect(own).toMatch(/^edited\nran\n\w{32}\n.*\n\$/s)
      expect((await context.vm('db')).config.cloudInit?.hasPassword).toBe(false)
    })

    it('gets a key and an adapter at once', async () => {
      await edit({ sshKeys: [ADA, EVE], guestAgent: false })
      await lqx('vm nic add db --network back')
      await applied()
      expect(await keys()).toEqual([ADA, EVE])
      await until('it has a lease', async () => /inet 10\.91\.0\./.test(await run('ip address show dev eth1')))
      await expectUnharmed()
    })

    it('grows ext4 on a partition and XFS on LVM, and leaves an unknown layout alone', async () => {
      await run('echo , | sfdisk -q --label gpt /dev/vdb && udevadm settle && mke2fs -qt ext4 /dev/vdb1')
      await run(
        'export DM_DISABLE_UDEV=1; vgcreate data /dev/vdc && lvcreate -Zn -l 100%FREE -n one data && mkfs.xfs -q /dev/data/one',
      )
      await run('udevadm trigger -s block; udevadm settle')
      await expect(lqx('vm disk edit db plain --size 2G --extend-file-system')).rejects.toThrow(
        '/dev/vdb1 is not mounted. Nothing was changed.',
      )
      await run('mkdir /plain /logical; mount /dev/vdb1 /plain; mount /dev/data/one /logical')
      await lqx('vm disk edit db plain logical --size 3G --extend-file-system')
      const sizes = await run('df -BG --output=size /plain /logical')
      expect(sizes.match(/\d+G$/gm)).toEqual(['3G', '3G'])
      await expectUnharmed()
    })

    it('reports a file system that is nearly full', async () => {
      await run('fallocate -l 2700M /plain/large')
      const { alert } = await administratorAt(hosts.first)
      expect((await alert('A file system of db is nearly full')).message).toMatch(/^\/plain is 9\d % full/)
      expect(await lqx('vm list --min-file-system-percent 90')).toContain('db')
      await run('rm /plain/large')
    })

    it('has the right time after a revert', async () => {
      await requests.done(requests.post('/vms/db/snapshots', { name: 'before', memory: true }))
      await run('echo lost >/etc/app.conf; sleep 15')
      await requests.done(requests.post('/vms/db/snapshots/before/actions/revert', { discardCurrentState: true }))
      await expectUnharmed()
    })

    it('is cloned with a static address, and answers there', async () => {
      await run('sync')
      await lqx(`vm clone db twin --linked --addresses 10.90.0.50/24 --start`)
      await booted('twin')
      expect(await run('ip route get 203.0.113.1', 'twin')).toContain('via 10.90.0.1 dev eth0 src 10.90.0.50')
      expect(await run("bash -c 'head -c 7 </dev/tcp/10.90.0.50/22'")).toBe('SSH-2.0')
      await requests.removeVm('twin')
    })

    it('is restored as a copy that does not repeat its first boot', async () => {
      await requests.addTarget()
      const copy = await requests.restore(await requests.backUp((await context.vm('db')).id), {
        name: 'copy',
        start: true,
      })
      await booted('copy')
      await expectUnharmed('copy')
      expect(await run('cat /sys/class/net/eth0/address', 'copy')).toBe(copy.config.nics[0]?.mac)
      await requests.removeVm('copy')
    })

    it('applies only its pending edit when another host restarts it', async () => {
      await run('sync')
      await context.virsh('suspend db')
      await edit({ sshKeys: [EVE, MAX], guestAgent: false, hostName: 'ledger' })
      expect(await stateOf()).toMatchObject({ pending: [{ name: 'cloud-init' }] })
      await hosts.first.off()
      const bravo = await administratorAt(hosts.machineOf(BRAVO))
      await bravo.forceQuorum()
      await bravo.recoverVms(HOST_NAME)
      Object.assign(context, { api: bravo.api, machine: hosts.machineOf(BRAVO) })
      await booted()
      expect([await keys(), await run('hostname'), (await stateOf()).pending]).toEqual([[EVE, MAX], 'ledger', []])
      await expectUnharmed()
    })
  })
})
