import { generateKeyPairSync } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { ErrorBody } from '../../mgmt/src/core/api/error-body.ts'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { taskDone, taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { Recorder } from '../powercut/recorder.ts'
import { BootServer } from './boot-server.ts'
import { HOST_NAME, PASSWORD, StageContext } from './context.ts'
import type { EmulatedMachine } from './emulated-machine.ts'
import { onEsp } from './installed-host.ts'
import { killWhen, SERVICE, waitForRestart } from './kill-service.ts'
import { pendingFirewall, pendingHostName } from './pending-changes.ts'
import { powercutStage } from './stages/powercut.ts'
import { type Bundles, GOOD, makeBundles, makeShippedBundle, smallBundle, UNHEALTHY } from './update.images.ts'

const UPLOAD_MS = 600_000
const INSTALL_MS = 400_000
const BOOT_MS = 400_000
/** A kernel is copied, and everything written to the disk. */
const OTHER_MS = 180_000
const FULL = process.env.FULL === '1'
const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id'
/**
 * The setting that the key "d" of the boot menu stores: four bytes of attributes, and the entry that boots from then
 * on.
 */
const chooseInBootMenu = (version: string): string => {
  const bytes = Buffer.concat([Buffer.from([7, 0, 0, 0]), Buffer.from(`limiquantix_${version}.efi\0`, 'utf16le')])
  const escaped = [...bytes].map(byte => `\\${byte.toString(8).padStart(3, '0')}`).join('')
  return `printf '${escaped}' >/sys/firmware/efi/efivars/LoaderEntryPreferred-4a67b082-0a4c-41cf-b6c7-440b29bb8c4f`
}

/** An appliance is updated to other versions, good and bad ones, and keeps its data. */
describe('updates', () => {
  const context = new StageContext()
  let bundles: Bundles
  let machine: EmulatedMachine
  /** Records the writes of the first update, for the power failures afterwards. */
  let recorder: Recorder
  let api: ApiClient
  let path = ''
  let shipped = ''
  let failed = false

  const run = async (command: string): Promise<string> => {
    const { code, output } = await machine.sh(command, 120_000)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const upload = async (bundle: Buffer) =>
    await api.call<HostUpdate & ErrorBody>('POST', `${path}/bundle`, { body: bundle, timeoutMs: UPLOAD_MS })
  const install = async (body: object = {}) => {
    const { taskId } = await api.post<{ taskId: string }>(`${path}/actions/install`, body)
    // Like the page: it sends a request while the boot partition is written to, and gets a response.
    await until(
      'the update was written',
      async () => {
        await api.get<HostUpdate>(path)
        return (await api.get<{ endedAt: string | null }>(`/api/v1/tasks/${taskId}`)).endedAt !== null
      },
      { deadlineMs: INSTALL_MS },
    )
    await taskDone(api, { taskId }, INSTALL_MS)
  }
  /** Selects the other version for the next boot. */
  const chooseOther = async () =>
    (await api.call<HostUpdate>('POST', `${path}/actions/start-other`, { timeoutMs: OTHER_MS })).body
  /** Reboots the host through its API and waits until it responds and is healthy. */
  const restart = async (deadlineMs = BOOT_MS) => {
    const bootId = await run(BOOT_ID)
    await api.post(`${path.replace(/\/update$/, '')}/actions/reboot`, { confirmName: HOST_NAME })
    await until(
      'the host was rebooted and is well',
      async () => {
        const fresh = await ApiClient.connect(machine.url, machine.fingerprint)
        if ((await fresh.call('GET', '/healthz', { timeoutMs: 10_000 })).status !== 200) return false
        const { code, output } = await machine.sh(BOOT_ID, 20_000)
        if (code !== 0 || output.trim() === bootId) return false
        await fresh.login(PASSWORD)
        api = fresh
        context.api = fresh
        return true
      },
      { deadlineMs, everyMs: 2_000 },
    )
  }
  const outcome = async (word: string) =>
    await until(
      `the update has ${word}`,
      async () => {
        const update = await api.get<HostUpdate>(path)
        return update.last?.outcome === word && update
      },
      { deadlineMs: 120_000, everyMs: 2_000 },
    )
  const refused = async (bundle: Buffer, status: number, message: RegExp) => {
    const answer = await upload(bundle)
    expect([answer.status, answer.body.message]).toEqual([status, expect.stringMatching(message)])
    expect(await run('ls -A /var/lib/limiquantix/update 2>/dev/null || true')).not.toContain('incoming')
    expect(await api.get(path)).toMatchObject({ staged: null, running: shipped, next: shipped })
  }

  beforeAll(async () => {
    bundles = await makeBundles()
    recorder = await Recorder.prepare('update')
    machine = await recorder.start('update')
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(PASSWORD)
    const host = (await api.get<{ items: Host[] }>('/api/v1/hosts')).items[0]
    path = `/api/v1/hosts/${host?.id}/update`
    context.machine = machine
    context.api = api
    await recorder.promise(context)
  }, 1_800_000)
  afterEach(({ task }) => {
    failed ||= task.result?.state === 'fail'
  })
  afterAll(async () => {
    if (failed) await machine.saveArtifacts()
    await machine.off()
    if (recorder.isComplete) await recorder.keep()
  }, 120_000)

  it('begins with one version and an empty slot', async () => {
    shipped = await run('. /usr/lib/os-release && echo $IMAGE_VERSION')
    expect(await api.get(path)).toMatchObject({
      running: shipped,
      next: shipped,
      other: null,
      staged: null,
      last: null,
    })
    expect(await run('lsblk -nro PARTLABEL /dev/vda | grep .')).toBe(
      ['esp', 'root-A', 'verity-A', '_empty', '_empty', 'state', 'local'].join('\n'),
    )
  })

  it('refuses files that are no updates, truncated, modified, or signed by others', async () => {
    await refused(Buffer.alloc(4096, 'x'), 422, /not an update/)
    const changed = await readFile(bundles.good)
    await refused(changed.subarray(0, 64), 422, /is truncated/)
    await refused(changed.subarray(0, 40_000_000), 422, /truncated/)
    changed.writeUInt8(changed.readUInt8(100_000) ^ 1, 100_000)
    await refused(changed, 422, /damaged/)
    await refused(await smallBundle({}, generateKeyPairSync('ed25519').privateKey), 422, /another key/)
    await refused(await smallBundle({ architecture: 'arm64' }), 422, /for arm64 machines/)
  }, 900_000)

  it('accepts an older one only after confirmation', async () => {
    const answer = await upload(await smallBundle({ version: '0.0.1' }))
    expect(answer).toMatchObject({ status: 200, body: { staged: { version: '0.0.1', isOlder: true } } })
    const answered = await api.call<ErrorBody>('POST', `${path}/actions/install`, { body: {} })
    expect(answered).toMatchObject({ status: 409, body: { code: 'illegal_state' } })
    expect(answered.body.message).toContain('older')
    expect((await api.call('DELETE', `${path}/bundle`)).status).toBe(204)
    expect(await api.get(path)).toMatchObject({ staged: null })
  }, 400_000)

  it('is downloaded from a URL, and a failed download is reported with the reason', async () => {
    const dir = await mkdtemp(join(tmpdir(), 'lqx-updates-'))
    try {
      await writeFile(join(dir, 'older.lqxupdate'), await smallBundle({ version: '0.0.1' }))
      await using server = await BootServer.listen(dir)
      const fetched = async (name: string) => {
        const { taskId } = await api.post<{ taskId: string }>(`${path}/actions/fetch`, { url: `${server.url}${name}` })
        return await taskEnd(api, taskId)
      }
      expect(await fetched('absent')).toMatchObject({
        status: 'failed',
        error: { message: expect.stringContaining('responded with 404') },
      })
      expect(await api.get(path)).toMatchObject({ staged: null })
      expect(await fetched('older.lqxupdate')).toMatchObject({ status: 'succeeded' })
      expect(await api.get(path)).toMatchObject({ staged: { version: '0.0.1', isOlder: true } })
      expect((await api.call('DELETE', `${path}/bundle`)).status).toBe(204)
    } finally {
      await rm(dir, { recursive: true })
    }
  }, 400_000)

  it('writes a good one into the other slot while everything runs', async () => {
    await recorder.mark('upload')
    expect(await upload(await readFile(bundles.good))).toMatchObject({
      status: 200,
      body: { staged: { version: GOOD, isOlder: false } },
    })
    // A user who selected the running version in the boot menu once can still install updates.
    await run(chooseInBootMenu(shipped))
    await recorder.mark('install')
    await install()
    expect(await api.get(path)).toMatchObject({
      running: shipped,
      next: GOOD,
      staged: null,
      other: { version: GOOD, state: 'on-trial', triesLeft: 3 },
      last: { from: shipped, to: GOOD, outcome: 'pending' },
    })
    const labels = await run('lsblk -nro PARTLABEL /dev/vda')
    expect(labels.split('\n').filter(label => label === `lqx_${GOOD}`)).toHaveLength(2)
  }, 900_000)

  it('boots it, confirms it after the health check, and keeps the configuration', async () => {
    await recorder.mark('reboot')
    await restart()
    const update = await outcome('succeeded')
    await recorder.mark('end')
    expect(update).toMatchObject({ running: GOOD, next: GOOD, other: { version: shipped, state: 'ready' } })
    expect(await run('. /usr/lib/os-release && echo $IMAGE_VERSION')).toBe(GOOD)
    expect(await run('hostname')).toBe(HOST_NAME)
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
    // The disk began with an older boot loader, in both places.
    const loaders = ['EFI/systemd/systemd-bootx64.efi', 'EFI/BOOT/BOOTX64.EFI'].map(path => `/run/esp/${path}`)
    const shippedLoader = '/usr/lib/systemd/boot/efi/systemd-bootx64.efi.signed'
    const same = loaders.map(loader => `cmp ${shippedLoader} ${loader}`).join(' && ')
    await run(`mkdir -p /run/esp && mount -o ro /dev/vda1 /run/esp && ${same} && umount /run/esp`)
  }, 900_000)

  it('returns to the previous version on request, and stays there with the configuration', async () => {
    expect(await chooseOther()).toMatchObject({
      running: GOOD,
      next: shipped,
      other: { version: shipped, state: 'on-trial', triesLeft: 1 },
    })
    await pendingFirewall.begin(context)
    await restart()
    // The boot loader itself would boot the newer one.
    expect(await outcome('succeeded')).toMatchObject({
      running: shipped,
      next: shipped,
      other: { version: GOOD, state: 'ready' },
    })
    expect(await run('. /usr/lib/os-release && echo $IMAGE_VERSION')).toBe(shipped)
    expect(await run('hostname')).toBe(HOST_NAME)
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
    await pendingFirewall.expectReverted(context)
  }, 900_000)

  it.runIf(FULL)(
    'switches to the newer version again, and keeps it after another reboot',
    async () => {
      expect(await chooseOther()).toMatchObject({ running: shipped, next: GOOD })
      await restart()
      expect(await outcome('succeeded')).toMatchObject({ running: GOOD, next: GOOD })
      await restart()
      expect(await api.get(path)).toMatchObject({ running: GOOD, next: GOOD, other: { state: 'ready' } })
    },
    1_500_000,
  )

  it('rolls back automatically from one that never becomes healthy, and says why', async () => {
    const { running } = await api.get<HostUpdate>(path)
    expect(await upload(await readFile(bundles.unhealthy))).toMatchObject({ status: 200 })
    await install()
    expect(await api.get(path)).toMatchObject({ running, next: UNHEALTHY, last: { outcome: 'pending' } })
    // Each failed boot takes as long as a good one: without FULL it only has the last of its three attempts.
    const starts = FULL ? 3 : 1
    const kernel = `EFI/Linux/limiquantix_${UNHEALTHY}`
    if (starts < 3) await run(onEsp(`mv ${kernel}+3-0.efi ${kernel}+${starts}-${3 - starts}.efi`))
    await pendingHostName.begin(context)
    await restart(4 * BOOT_MS)
    // Before any request.
    await until(
      'the screen tells which one was rolled back',
      async () => (await run('cat /run/limiquantix/console.txt')).includes(`Update: ${UNHEALTHY} was rolled back`),
      { deadlineMs: 60_000, everyMs: 2_000 },
    )
    const update = await outcome('failed')
    expect(update).toMatchObject({
      running,
      next: running,
      other: { version: UNHEALTHY, state: 'failed', triesLeft: 0 },
    })
    expect(update.last?.reason).toBe(`Version ${UNHEALTHY} did not become healthy: limiquantixd.service is masked.`)
    expect(await run('wc -l </var/lib/limiquantix/update/failures')).toBe(String(starts))
    await pendingHostName.expectReverted(context)
  }, 2_400_000)

  it.runIf(FULL)(
    'boots that one once more on request, and rolls back again',
    async () => {
      const { running } = await api.get<HostUpdate>(path)
      expect(await chooseOther()).toMatchObject({ running, next: UNHEALTHY, last: { outcome: 'pending' } })
      await restart(2 * BOOT_MS)
      expect(await outcome('failed')).toMatchObject({ running, next: running, other: { state: 'failed' } })
      expect(await run('wc -l </var/lib/limiquantix/update/failures')).toBe('4')
    },
    1_500_000,
  )

  it.runIf(FULL)(
    'completes writing an older one although the service is killed, which then reports it, and boots it',
    async () => {
      const { running } = await api.get<HostUpdate>(path)
      expect(await upload(await readFile(await makeShippedBundle()))).toMatchObject({
        status: 200,
        body: { staged: { version: shipped, isOlder: true } },
      })
      const pid = await run(SERVICE)
      // The writer is paused until the service is back, which takes longer than the remaining writes.
      const writer = (signal: string) => `systemctl kill --signal=${signal} limiquantix-update@install.service`
      const killed = killWhen(context, `lsblk -nro PARTLABEL /dev/vda | grep -qx _empty && ${writer('STOP')}`)
      await api.post(`${path}/actions/install`, { allowOlder: true })
      await killed
      await waitForRestart(context, pid)
      const { items } = await api.get<{ items: Task[] }>('/api/v1/tasks')
      const [task, cut] = items.filter(({ kind }) => kind === 'host.install-update')
      expect(task?.status).toBe('running')
      expect(cut).toMatchObject({ title: task?.title, status: 'failed', error: { code: 'interrupted' } })
      await run(writer('CONT'))
      await taskDone(api, { taskId: task?.id ?? '' }, INSTALL_MS)
      expect(await api.get(path)).toMatchObject({
        running,
        next: shipped,
        staged: null,
        other: { version: shipped, state: 'on-trial', triesLeft: 1 },
        last: { from: running, to: shipped, outcome: 'pending' },
      })
      await restart()
      expect(await outcome('succeeded')).toMatchObject({ running: shipped, next: shipped, other: { version: running } })
    },
    1_500_000,
  )
})

powercutStage()
