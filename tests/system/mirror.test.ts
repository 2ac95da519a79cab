import { execFileSync } from 'node:child_process'
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { sha256 } from '../../image/disk-image.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { HostMirror } from '../../mgmt/src/host/mirror/mirror.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostSecurity } from '../../mgmt/src/host/security/security.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { REFRESHED, scraped } from '../lib/scrape.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { foreignDisk } from './foreign-disk.ts'
import { machineDirectory } from './machine.ts'
import { answerDisc, answerMedium, fromMedium, installed, isoAs } from './medium-install.ts'
import { softwareTpm } from './tpm.ts'
import { GOOD, makeGoodBundle } from './update.images.ts'
import {
  compareVolumes,
  expectNotStored,
  expectOpenedByKey,
  expectOpenedByTpm,
  RECOVERY_KEY,
  typeSecrets,
} from './volumes.ts'

const FULL = process.env.FULL === '1'
const NAME = 'mirror'
const PASSWORD = 'chosen in the answer file'
const REBUILD_MS = 600_000
const UNPLUG_MS = 60_000
/** Size of the replacement disks. */
const LARGER = '11G'

const ANSWERS = `version: 1
disks:
  system: { path: /dev/vda }
  mirror: { serial: SECOND }
hostName: twin
administrator: { password: ${PASSWORD} }
encryption: { mode: tpm }
after: power-off
`

interface Start {
  /** More disks, which can be unplugged while the machine runs. */
  beside?: readonly string[]
  /** The one among them that the firmware boots from. */
  from?: string
  /** Keys to type, in a machine without its TPM. */
  typed?: readonly string[]
}

/** A host on two disks survives the loss of either, and gets a new one; a TPM unlocks them, and may be lost too. */
describe('an encrypted host on a mirror', () => {
  let dir: string
  let machine: EmulatedMachine | undefined
  let api: ApiClient
  let host = ''
  let key = ''
  let failed = false

  const disk = (name: string) => join(dir, `${name}.qcow2`)
  const create = (name: string, size: string) =>
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk(name), size])
  /** Disks that can be unplugged while the machine runs. */
  const beside = (names: readonly string[], from?: string) => [
    ...['-device', 'virtio-scsi-pci,id=scsi'],
    ...names.flatMap(name => {
      const isFirst = name === from ? ',bootindex=0' : ''
      return [
        ...['-drive', `if=none,id=${name},format=qcow2,discard=unmap,file=${disk(name)}`],
        ...['-device', `scsi-hd,id=${name}-disk,drive=${name},serial=${name.toUpperCase()}${isFirst}`],
      ]
    }),
  ]
  const run = async (command: string, deadlineMs?: number) => {
    const { code, output } = (await machine?.sh(command, deadlineMs)) ?? { code: 1, output: 'no machine' }
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const stop = async () => {
    if (machine !== undefined) expect(await machine.appliance.stop(240_000)).toBe(true)
    machine = undefined
  }
  const tpm = () => softwareTpm(join(dir, 'tpm'))
  /** Starts a machine with this disk, which the firmware boots from unless specified otherwise. */
  const start = async (first: string, { beside: more = [], from, typed = [] }: Start = {}) => {
    if (failed) throw new Error('an earlier step failed')
    await stop()
    const extraArgs = [...beside(more, from), ...(typed.length === 0 ? tpm() : [])]
    const typing = typed.length === 0 ? undefined : typeSecrets(dir, typed)
    ;[machine] = await Promise.all([EmulatedMachine.boot(NAME, { disk: disk(first), extraArgs }), typing])
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    host = `/api/v1/hosts/${items[0]?.id}`
  }
  const mirror = async () => await api.get<HostMirror>(`${host}/mirror`)
  const security = async () => {
    const found = await api.get<HostSecurity>(`${host}/security`)
    await compareVolumes(found, run)
    return found
  }
  const becomes = async (state: HostMirror['state'], deadlineMs: number) =>
    await until(`the mirror is ${state}`, async () => (await mirror()).state === state, { deadlineMs, everyMs: 1_000 })

  /** The kernel names disks in the order of their detection. */
  const pathOf = async (name: string) =>
    await run(`lsblk --nodeps -nro PATH,SERIAL | awk '$2 == "${name.toUpperCase()}" { print $1 }'`)
  /** The ESP that the boot loader was read from, as it reports itself. */
  const startedFrom = async () => {
    const id = await run('. /usr/lib/limiquantix/esp && variable LoaderDevicePartUUID | tr A-F a-f')
    return await run(`readlink -f /dev/disk/by-partuuid/${id}`)
  }
  const version = async () => await run('. /usr/lib/os-release && echo $IMAGE_VERSION')
  /** The number of different ids of the partitions on both disks: firmware and boot loader find an ESP by its id. */
  const partitionIds = async (other: string) => {
    const ids = await run(`lsblk --nodeps -nro PARTUUID ${other}1 ${other}2 /dev/vda1 /dev/vda2`)
    return new Set(ids.split('\n')).size
  }
  /** The files on a disk that the firmware reads, with their checksums. */
  const bootFiles = async (of: string) => {
    const files = 'find . -type f ! -name random-seed -exec sha256sum {} + | sort -k2'
    return await run(`mount -o ro ${of}1 /mnt && cd /mnt && ${files}; cd / && umount /mnt`)
  }
  /** Unplugs a disk of the running host, which notices it at the next write at the latest. */
  const pull = async (name: string) => {
    await machine?.appliance.monitor('device_del', { id: `${name}-disk` })
    const isFoundOut = async () => {
      await run('date >/srv/local/date && sync')
      return (await mirror()).state === 'degraded'
    }
    await until('the mirror is degraded', isFoundOut, { deadlineMs: UNPLUG_MS, everyMs: 1_000 })
  }

  beforeAll(async () => {
    dir = await machineDirectory(NAME)
    for (const name of ['first', 'second']) create(name, '10G')
    create('third', LARGER)
  })
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await machine?.saveArtifacts()
    await machine?.off()
  }, 300_000)

  it('is installed according to the answer file, and the recovery key is shown once', async () => {
    const medium = await answerMedium(dir, ANSWERS)
    const parts = [...medium, ...beside(['second']), ...tpm()]
    const shown = await fromMedium('mirror-install', disk('first'), dir, parts, installed)
    key = RECOVERY_KEY.exec(shown)?.[0] ?? ''
    expect(shown.split(key)).toHaveLength(2)
    expect(shown).toContain('ERASE /dev/sda and create esp, mirror')
    expect(shown).toContain('mirror /dev/vda and /dev/sda')
    await foreignDisk(disk('second'), disk('foreign'))
  }, 900_000)

  it.runIf(FULL)(
    'is not changed by a live system that is booted beside it from a USB drive',
    async () => {
      /** Partition table and ESP. */
      const beginning = async (name: string) => {
        const [from, to] = [disk(name), join(dir, 'beginning.raw')]
        execFileSync('qemu-img', ['dd', '-f', 'qcow2', '-O', 'raw', 'bs=1M', 'count=513', `if=${from}`, `of=${to}`])
        return await sha256(to)
      }
      const both = async () => [await beginning('first'), await beginning('second')]
      const before = await both()
      // The second entry: one down.
      const medium = { medium: await isoAs('usb', dir), menuKeys: '\x1b[B\r' }
      machine = await EmulatedMachine.boot(NAME, { disk: disk('first'), extraArgs: beside(['second']), ...medium })
      expect(await run('cat /proc/cmdline')).toContain('limiquantix.live')
      expect(await run('cat /proc/mdstat')).toContain('[UU]')
      expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
      // Also requested explicitly.
      await run('/usr/lib/limiquantix/mirror sync')
      await stop()
      expect(await both()).toEqual(before)
    },
    900_000,
  )

  it('boots from both, and does not change the disk of another host', async () => {
    for (const name of ['first', 'second']) execFileSync('qemu-img', ['resize', '-q', disk(name), LARGER])
    // Linux finds the other one first.
    await start('second', { beside: ['foreign', 'first', 'third'], from: 'first' })
    const first = await pathOf('first')
    expect(await startedFrom()).toBe(`${first}1`)
    expect(await mirror()).toMatchObject({
      state: 'healthy',
      missing: 0,
      rebuild: null,
      candidates: [],
      members: [
        { disk: first, serial: 'FIRST', state: 'active' },
        { disk: '/dev/vda', state: 'active' },
      ],
    })
    expect((await run('cat /proc/mdstat')).match(/^md|\[UU\]/gm)).toEqual(['md', '[UU]'])
    expect(await partitionIds(first)).toBe(4)
    expect(await run('hostname')).toBe('twin')
    await expect.poll(() => scraped(api, 'host_mirror_healthy'), REFRESHED).toBe(1)
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
  }, 900_000)

  it('has everything in the array: system, state and pool', async () => {
    const md = await run('readlink -f /dev/md/system')
    for (const place of ['/', '/var', '/srv/local'])
      expect(await run(`lsblk --inverse -nro PATH $(findmnt -no SOURCE ${place})`)).toContain(md)
    await run('echo kept >/srv/local/kept && sync')
  })

  it('uses all of its disks after larger ones were installed', async () => {
    const sizeOf = async (of: string) => Number(await run(`df --output=size -BM ${of} | tr -dc 0-9`))
    // 1.4 GiB of the smaller disks.
    await until('the pool has grown', async () => (await sizeOf('/srv/local')) > 2200, { deadlineMs: 120_000 })
    expect((await mirror()).sizeBytes).toBeGreaterThan(10.4 * 1024 ** 3)
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
  }, 180_000)

  it('was measured during its boot, and its TPM unlocked the volumes of state and pool', async () => {
    await expectOpenedByTpm(await security(), run)
  })

  it('continues without the disk that it was booted from, and reports that', async () => {
    if (failed) throw new Error('an earlier step failed')
    await pull('first')
    const isShown = async () => (await machine?.console())?.includes('Boot mirror: degraded')
    await until('the console says it', isShown, { deadlineMs: 60_000 })
    const [ofAHost, tooSmall] = ['the system of a host', 'too small'].map(text => expect.stringContaining(text))
    expect((await mirror()).candidates).toMatchObject([
      { serial: 'THIRD', holds: null, problem: null },
      { serial: 'FOREIGN', holds: ofAHost, problem: tooSmall },
    ])
    // The content of the boot partition is read from the other disk.
    await run('systemctl start limiquantix-update@status.service')
    expect(await run('cat /run/limiquantix/update/status')).toMatch(/^running (.+)\nkernel limiquantix_\1\.efi$/m)
  }, 300_000)

  it('gets a new disk, which is synchronised while the host runs', async () => {
    if (failed) throw new Error('an earlier step failed')
    const third = await pathOf('third')
    const replace = async (body: object) => await api.call('POST', `${host}/mirror/actions/replace`, { body })
    expect(await replace({ disk: '/dev/vda', confirmName: 'SECOND' })).toMatchObject({ status: 400 })
    expect(await replace({ disk: third, confirmName: 'SECOND' })).toMatchObject({ status: 400 })
    const accepted = await replace({ disk: third, confirmName: 'THIRD' })
    expect(accepted, accepted.bytes.toString()).toMatchObject({ status: 202 })
    const rebuild = async () => (await mirror()).rebuild
    const { totalBytes } = await until('the disk is being copied to', rebuild, { deadlineMs: 120_000, everyMs: 500 })
    expect(totalBytes).toBeGreaterThan(9e9)
    await becomes('healthy', REBUILD_MS)
    // The same task copies the boot partitions.
    const tasks = async () => (await api.get<{ items: Task[] }>('/api/v1/tasks?limit=20')).items
    const isDone = async () =>
      (await tasks()).find(({ kind }) => kind === 'host.replace-mirror-disk')?.status === 'succeeded'
    await until('the task is done', isDone, { deadlineMs: 60_000 })
    expect(await run('cat /proc/mdstat')).toContain('[UU]')
    expect(await partitionIds(third)).toBe(4)
    const files = await bootFiles('/dev/vda')
    expect(files).toMatch(/EFI\/Linux\/limiquantix_/)
    expect(await bootFiles(third)).toBe(files)
    // A file that is missing on one of them exists again after the next boot.
    const copy = (await run('. /usr/lib/limiquantix/esp && own_esp')) === '/dev/vda1' ? third : '/dev/vda'
    await run(`mount ${copy}1 /mnt && rm -r /mnt/EFI/BOOT && umount /mnt`)
    await run('systemctl start limiquantix-esp.service')
    expect(await bootFiles(copy)).toBe(files)
  }, 900_000)

  it.runIf(FULL)(
    'is updated on both disks, neither of which it was booted from',
    async () => {
      const body = await readFile(await makeGoodBundle())
      const uploaded = await api.call('POST', `${host}/update/bundle`, { body, timeoutMs: REBUILD_MS })
      expect(uploaded.status, uploaded.bytes.toString()).toBe(200)
      await taskDone(api, await api.post<{ taskId: string }>(`${host}/update/actions/install`, {}), REBUILD_MS)
      expect(await api.get(`${host}/update`)).toMatchObject({ next: GOOD, other: { version: GOOD, state: 'on-trial' } })
      expect(await bootFiles(await pathOf('third'))).toBe(await bootFiles('/dev/vda'))
    },
    900_000,
  )

  it('is verified from end to end every month, and counts as healthy meanwhile', async () => {
    expect(await run('systemctl is-active limiquantix-mirror-check.timer')).toBe('active')
    await run('systemctl start limiquantix-mirror@check.service')
    await until('it is being read', async () => (await run('cat /proc/mdstat')).includes('check = '), {
      deadlineMs: 30_000,
    })
    expect(await mirror()).toMatchObject({ state: 'healthy', rebuild: null })
  }, 120_000)

  it('continues when a disk is unplugged from the running host during a verification', async () => {
    if (failed) throw new Error('an earlier step failed')
    await pull('third')
    await run('echo later >/srv/local/later && sync && echo 3 >/proc/sys/vm/drop_caches')
    expect(await run('cat /srv/local/kept /srv/local/later')).toBe('kept\nlater')
  }, 300_000)

  it('boots from the second disk alone, without its TPM, asks for the recovery key, and reports the problems', async () => {
    await start('second', { beside: ['foreign'], typed: ['wrong-key-wrong-key', key] })
    if (FULL) {
      expect(await version()).toBe(GOOD)
      const isKept = async () => (await run('systemctl is-active systemd-bless-boot.service')) === 'active'
      await until('the version is kept', isKept, { deadlineMs: 300_000, everyMs: 1_000 })
    }
    const { state, missing, members } = await mirror()
    expect({ state, missing, members: members.map(member => member.disk) }).toEqual({
      state: 'degraded',
      missing: 1,
      members: ['/dev/vda'],
    })
    await expect.poll(() => scraped(api, 'host_mirror_healthy'), REFRESHED).toBe(0)
    await expectOpenedByKey(await security(), run)
    expect(await run('cat /srv/local/kept /srv/local/later')).toBe('kept\nlater')
    const refused = await api.call('POST', `${host}/security/actions/bind-tpm`, { body: { secret: key } })
    expect(refused.status).toBe(409)
  }, 900_000)

  it('has stored the key nowhere else', async () => {
    await expectNotStored(key, await machine?.console(), run)
  })

  it.runIf(FULL)(
    'boots from the first disk, which missed an update, and uses nothing else from it',
    async () => {
      await start('second', { beside: ['first'], from: 'first' })
      expect(await startedFrom()).toBe('/dev/sda1')
      expect(await version()).not.toBe(GOOD)
      expect((await mirror()).members).toMatchObject([{ disk: '/dev/vda', state: 'active' }])
      expect(await run('cat /srv/local/kept /srv/local/later')).toBe('kept\nlater')
      // The next boot uses the newer version again, from either disk.
      await run('systemctl start limiquantix-esp.service')
      const files = await bootFiles('/dev/vda')
      expect(files).toContain(`limiquantix_${GOOD}.efi`)
      expect(await bootFiles('/dev/sda')).toBe(files)
    },
    900_000,
  )

  it.runIf(FULL)(
    'boots from the disk that was added',
    async () => {
      await start('third')
      expect(await version()).toBe(GOOD)
      expect(await mirror()).toMatchObject({ state: 'degraded', missing: 1 })
      expect(await run('cat /srv/local/kept')).toBe('kept')
    },
    900_000,
  )

  it.runIf(FULL)(
    'is repaired by the installer, on both disks, and keeps its data',
    async () => {
      await stop()
      for (const name of ['first', 'second']) await rm(disk(name))
      create('second', LARGER)
      await start('third', { beside: ['second'] })
      const task = await api.post<{ taskId: string }>(`${host}/mirror/actions/replace`, {
        disk: '/dev/sda',
        confirmName: 'SECOND',
      })
      await taskDone(api, task, REBUILD_MS)
      await stop()
      const medium = await answerMedium(
        dir,
        ANSWERS.replace('{ serial: SECOND }', '{ serial: SECOND }\n  wipe: repair'),
      )
      const more = [...medium, ...beside(['second']), ...tpm()]
      const shown = await fromMedium('mirror-repair', disk('third'), dir, more, installed)
      expect(shown).toContain('STATE AND VM DISKS ARE KEPT')
      await start('third', { beside: ['second'] })
      expect(await mirror()).toMatchObject({ state: 'healthy' })
      expect(await run('cat /srv/local/kept')).toBe('kept')
    },
    2_400_000,
  )

  it.runIf(FULL)(
    'is repaired with a single remaining disk, and keeps its data',
    async () => {
      await stop()
      const medium = await answerDisc(dir, ANSWERS.replace('mirror: { serial: SECOND }', 'wipe: repair'))
      const shown = await fromMedium('mirror-half', disk('third'), dir, [...medium, ...tpm()], installed)
      expect(shown).toContain('STATE AND VM DISKS ARE KEPT')
      await start('third')
      expect(await mirror()).toMatchObject({ state: 'degraded', missing: 1 })
      expect(await run('cat /srv/local/kept')).toBe('kept')
    },
    1_500_000,
  )
})
