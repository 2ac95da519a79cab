import { createReadStream } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD, type StageContext, TASK_MS } from '../../system/context.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { rebooted, requestReboot } from '../../system/host-reboot.ts'
import { killWhen, SERVICE, waitForRestart } from '../../system/kill-service.ts'
import { plugDisk } from '../../system/plugged-disk.ts'
import { poolRequests } from '../../system/pool-requests.ts'
import { kernelHost } from '../lab/kernel-host.ts'

const FIRST = 'open sesame at night, twice over'
const SECOND = 'close sesame at dawn, once again'
const MARK = 'written-by-the-guest'
const SUM = /\b([0-9a-f]{64})\b/
const GIB = 1024 ** 3
/** Serial numbers of the disks. */
const DISKS = ['enc-files', 'enc-thin', 'enc-more'] as const
const POOLS = ['files', 'thin'] as const
const MAPPINGS = "ls /dev/mapper | grep -c '^lqx-' || true"

async function contains(file: string, text: string): Promise<boolean> {
  for await (const chunk of createReadStream(file, { highWaterMark: 2 ** 24 })) if (chunk.includes(text)) return true
  return false
}

/** A pool of each type that can be encrypted, with a guest that writes to both. */
export function encryptedPoolsStage(context: StageContext): void {
  const { act, disk, done, itemsOf, pool, remove, send, ...pools } = poolRequests(context)
  const sources = async () => ({
    files: { type: 'disk', disk: (await disk('enc-files')).id, encrypted: true },
    thin: { type: 'lvm-thin', disks: [(await disk('enc-thin')).id], encrypted: true },
  })
  const enlarge = async (name: string, sizeGiB: number) => {
    await kernelHost(context.machine).plugDisk(name, sizeGiB * 1024)
    await context.run(`echo 1 >/sys/class/block/${(await disk(name)).path.slice(5)}/device/rescan`)
  }
  const guestSum = async () => {
    using serial = await guestConsole(context, await context.vm('secret'))
    const read = 'sh echo 3 >/proc/sys/vm/drop_caches; for d in a b; do head -c 4194304 /dev/vd$d; done | sha256sum'
    return (await serial.command(read, SUM, TASK_MS))[1]
  }
  const expectBlank = async () => {
    expect(await context.run(MAPPINGS)).toBe('0')
    expect(await context.run('grep -c CRYPT /etc/lvm/devices/system.devices || true')).toBe('0')
    for (const name of DISKS) expect(await disk(name)).toMatchObject({ contents: null, usedBy: null })
  }

  describe('pools with a passphrase', () => {
    let written: string | undefined

    it('leave nothing behind when the service is killed during their creation', async () => {
      for (const name of DISKS) await plugDisk(context, name, 3072)
      const [pid, { thin: source }] = [await context.run(SERVICE), await sources()]
      const killed = killWhen(context, 'pgrep -f "^[^ ]*lvm lvcreate" >/dev/null')
      expect((await send('/pools', { name: 'thin', source, passphrase: FIRST })).status).toBe(202)
      await killed
      await waitForRestart(context, pid)
      await until('the pool is gone', async () => (await itemsOf('/pools')).length === 1, { deadlineMs: TASK_MS })
      await expectBlank()
    }, 900_000)

    it('are created, and the host keeps no key', async () => {
      const all = await sources()
      const automatic = { name: 'files', source: all.files, passphrase: FIRST, unlockAutomatically: true }
      expect((await send('/pools', automatic)).status).toBe(409)
      for (const name of POOLS) {
        await done(send('/pools', { name, source: all[name], passphrase: FIRST }, { 'idempotency-key': name }))
        expect((await pool(name)).state).toMatchObject({
          status: 'online',
          encrypted: true,
          unlocksAutomatically: false,
        })
      }
      expect((await pool('local')).state.encrypted).toBe(false)
      expect(await context.run('dmsetup table --target crypt | grep -c allow_discards')).toBe('2')
    }, 900_000)

    it('store what a guest writes so that it is not found on their disks', async () => {
      const { id: cdromImageId } = await context.image('guest-iso')
      const ids = [(await pool('files')).id, (await pool('thin')).id]
      const disks = ids.map(poolId => ({ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId }))
      const vm = { name: 'secret', memoryMiB: 128, cdromImageId, disks, start: true, autostart: true }
      {
        using serial = await guestConsole(context, await context.createVm(vm))
        const write = `sh for d in a b; do yes ${MARK} | head -c 4194304 >/dev/vd$d; done; sync; echo filled`
        await serial.command(write, /\nfilled/, TASK_MS)
      }
      written = await guestSum()
      expect(await context.run('head -c 20 /dev/limiquantix-*/*.raw')).toBe(MARK)
      expect(await context.run(`grep -rlF ${MARK} /run/limiquantix-pools | wc -l`, TASK_MS)).toBe('1')
      for (const name of DISKS.slice(0, 2)) {
        const file = kernelHost(context.machine).fileOf(name)
        expect([await contains(file, 'lqx-'), await contains(file, MARK)]).toEqual([true, false])
      }
    }, 900_000)

    it('grow with their disk, and by another one', async () => {
      const more = { disks: [(await disk('enc-more')).id] }
      expect((await act('thin', 'add-disks', { ...more, passphrase: SECOND })).status).toBe(422)
      await done(act('thin', 'add-disks', { ...more, passphrase: FIRST }))
      await pools.until('thin', 'is larger', state => state.capacityBytes > 5 * GIB)
      for (const name of DISKS.slice(0, 2)) await enlarge(name, 5)
      await pools.until('files', 'is larger', state => state.capacityBytes > 4 * GIB)
      await pools.until('thin', 'is larger again', state => state.capacityBytes > 7 * GIB)
    }, 900_000)

    it('raise an alert while they cannot grow, and grow when the cause is gone', async () => {
      const alerts = async () => JSON.stringify(await itemsOf('/alerts'))
      expect(await alerts()).not.toContain('cannot expand')
      await context.run('mount --bind /usr/bin/false /usr/sbin/xfs_growfs')
      try {
        await enlarge('enc-files', 7)
        await pools.until('files', 'cannot grow', state => state.status === 'online' && Boolean(state.growthProblem))
        await expect.poll(alerts, { timeout: 300_000, interval: 5_000 }).toContain('cannot expand the pool files')
      } finally {
        await context.run('umount --lazy /usr/sbin/xfs_growfs')
      }
      await pools.until('files', 'has grown', state => state.capacityBytes > 6 * GIB && !state.growthProblem)
    }, 900_000)

    it('finish growing when the service is killed after LVM has resized the disk', async () => {
      const pid = await context.run(SERVICE)
      const tags = () => context.run('lvm vgs --noheadings -o vg_tags')
      await enlarge('enc-thin', 7)
      await killWhen(context, 'pgrep -f "^[^ ]*lvm lvextend" >/dev/null')
      await waitForRestart(context, pid)
      await pools.until('thin', 'has grown', state => state.capacityBytes > 9 * GIB)
      await expect.poll(tags, { timeout: TASK_MS, interval: 2_000 }).not.toContain('growing')
    }, 900_000)

    it('get another passphrase, and neither is stored or logged', async () => {
      await done(act('thin', 'change-passphrase', { passphrase: FIRST, newPassphrase: SECOND }))
      // As a pattern, so that the question itself is no finding.
      const either = "'sesame at (night|dawn)'"
      expect(await context.run(`journalctl --no-pager -o export | grep -acE ${either} || true`, TASK_MS)).toBe('0')
      expect(await context.run(`grep -rlsE ${either} /var /run || true`, TASK_MS)).toBe('')
    }, 900_000)

    it('are locked after a reboot', async () => {
      await context.act((await context.vm('secret')).id, 'stop')
      await rebooted(context, await requestReboot(context))
      await context.api.login(PASSWORD)
      for (const name of POOLS)
        await pools.until(name, 'is locked', state => state.locked && state.status === 'offline')
      expect(await context.run(MAPPINGS)).toBe('0')
      expect((await context.vm('secret')).state.power).toBe('off')
    }, 1_200_000)

    it('are unlocked by their passphrase only, and the guest starts with its data', async () => {
      expect((await act('thin', 'unlock', { passphrase: FIRST })).status).toBe(422)
      expect((await act('thin', 'unlock', { passphrase: SECOND })).status).toBe(200)
      expect((await act('files', 'unlock', { passphrase: FIRST })).body).toMatchObject({ state: { status: 'online' } })
      await context.expectPower(await context.vm('secret'), 'running', TASK_MS)
      expect(await guestSum()).toBe(written)
      const { id } = await context.vm('secret')
      await context.act(id, 'stop')
      await context.deleteVm(id)
    }, 900_000)

    it('are unlocked again after their disk was disconnected', async () => {
      const host = kernelHost(context.machine)
      const [id] = DISKS
      await host.pullDisk(id)
      await pools.until('files', 'misses its disk', state => state.problem?.includes('missing'))
      await host.plugDisk(id)
      await pools.until('files', 'is locked', state => state.locked)
      expect((await act('files', 'unlock', { passphrase: FIRST })).body).toMatchObject({ state: { status: 'online' } })
    }, 600_000)

    it('are used again with their passphrase by a host that does not know them', async () => {
      for (const name of POOLS)
        await done(send('/volumes', { name, sizeBytes: 2 ** 24, poolId: (await pool(name)).id }))
      const pid = await context.run(SERVICE)
      const lock =
        'for each in /dev/mapper/lqx-*; do lvm lvmdevices -y --deldev $each; cryptsetup close $each || exit; done'
      await context.run('systemctl stop limiquantixd && umount /run/limiquantix-pools/* && vgchange -an', TASK_MS)
      await context.run(`(${lock}) && systemctl start --no-block limiquantixd`, TASK_MS)
      await waitForRestart(context, pid)
      for (const name of POOLS) await remove(name, '?forget=true')
      expect(await itemsOf('/volumes')).toEqual([])

      const [files, thin, more] = [await disk('enc-files'), await disk('enc-thin'), await disk('enc-more')]
      const onDisk = { type: 'disk', disk: files.id, encrypted: true, fileSystem: files.formerEncryptedPool?.id }
      const inGroup = {
        type: 'lvm-thin',
        disks: [thin.id, more.id],
        encrypted: true,
        formerPool: thin.formerEncryptedPool?.id,
      }
      expect((await send('/pools', { name: 'files', source: onDisk, passphrase: SECOND })).status).toBe(422)
      await done(send('/pools', { name: 'files', source: onDisk, passphrase: FIRST }))
      await done(send('/pools', { name: 'thin', source: inGroup, passphrase: SECOND }))
      await until('both volumes are listed', async () => (await itemsOf('/volumes')).length === 2, {
        deadlineMs: TASK_MS,
      })
      for (const { id } of await itemsOf<Volume>('/volumes'))
        await done(context.api.call('DELETE', `/api/v1/volumes/${id}`, { headers: { 'if-match': '*' } }))
      for (const name of POOLS) await remove(name)
      expect(await context.run(MAPPINGS)).toBe('0')
    }, 1_200_000)

    it('leave blank disks without keys when they are removed', async () => {
      const [host] = await itemsOf<{ id: string }>('/hosts')
      for (const name of DISKS) {
        const { id } = await disk(name)
        await done(send(`/hosts/${host?.id}/disks/${id}/actions/wipe`, { confirm: id }))
      }
      const all = await sources()
      for (const name of POOLS) {
        await done(send('/pools', { name, source: all[name], passphrase: FIRST }))
        // An offline pool would keep its data.
        await pools.until(name, 'is online', state => state.status === 'online')
        await remove(name)
      }
      await expectBlank()
      // The description of each key names its derivation.
      for (const name of DISKS.slice(0, 2))
        expect(await context.run(`head -c 32768 ${(await disk(name)).path} | grep -ac argon2 || true`)).toBe('0')
    }, 900_000)
  })
}
