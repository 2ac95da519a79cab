import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { expect } from 'vitest'
import { consoleFacts } from '../../../image/qemu/serial.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { VmMoveOptions } from '../../../mgmt/src/vms/migration/migration.schema.ts'
import { GUESTS, inRepo } from '../../lib/paths.ts'
import type { Release } from '../../lib/releases.ts'
import { releasedService } from '../../lib/service-bundle.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../../system/context.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { COMPARE_SO_FAR, writeEvery } from '../../system/guest-writes.ts'
import { setUp } from '../../system/saved-host.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import { type Container, SHARED } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

export const often = { deadlineMs: 240_000, everyMs: 1_000 }
const DROP_IN = '/run/systemd/system/limiquantixd.service.d/release.conf'

export async function run(host: Container, command: string): Promise<string> {
  const { code, output } = await host.sh(command, BUSY_MS)
  expect(code, `${command}\n${output}`).toBe(0)
  return output.trim()
}

/**
 * Sets the first host up again, with the service of a release. That reports the version of the image, whose
 * QEMU it uses: running VMs are never sent to an older one.
 */
export async function installRelease(hosts: ContainerHosts, release: Release): Promise<void> {
  const { first } = hosts
  copyFileSync(process.execPath, join(SHARED, 'node'))
  const script = relative(inRepo('.'), await releasedService(release))
  const { version } = (await hosts.named<Host>('hosts', HOST_NAME)).state
  writeFileSync(join(SHARED, 'version.cjs'), `globalThis.LIMIQUANTIX_VERSION = ${JSON.stringify(version)}`)
  const unit = `[Service]\nExecStart=\nExecStart=/lab/shared/node -r /lab/shared/version.cjs /lab/repository/${script} serve`
  await run(first, `systemctl stop limiquantixd && rm /var/lib/limiquantix/*.db* /run/limiquantix/console.txt`)
  await run(first, `mkdir -p $(dirname ${DROP_IN}) && echo '${unit}' >${DROP_IN}`)
  await run(first, 'systemctl daemon-reload && systemctl start limiquantixd')
  first.setupCode = consoleFacts(await run(first, 'cat /run/limiquantix/console.txt')).setupCode ?? ''
  await setUp(first)
  await hosts.logIn()
}

export async function updateFirstHost({ first }: ContainerHosts): Promise<void> {
  await run(first, `rm ${DROP_IN} && systemctl daemon-reload && systemctl restart limiquantixd`)
}

/** Two hosts, and a guest that writes the same blocks to its memory and its disk while it migrates between them. */
export async function startPair(hosts: ContainerHosts) {
  const sideOf = async (name: string, host: Container) => {
    const { id } = await hosts.named<Host>('hosts', name)
    const poolId = (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === id)?.id
    const follow = 'stdbuf -oL virsh -k0 event --event lifecycle --loop'
    await run(host, `systemd-run --property=StandardOutput=file:/lab/shared/${name}.events ${follow}`)
    return {
      id,
      host,
      poolId,
      /** How often QEMU has let the guest run here. */
      resumes: () => readFileSync(join(SHARED, `${name}.events`), 'utf8').split(': Resumed').length - 1,
      state: async () => (await host.sh('virsh -q domstate --reason mover 2>/dev/null')).output.trim(),
    }
  }
  const [alpha, bravo] = [await sideOf(HOST_NAME, hosts.first), await sideOf(BRAVO.name, hosts.machineOf(BRAVO))]
  type Side = typeof alpha

  const context = new StageContext()
  context.machine = hosts.first
  context.api = hosts.api
  const { id: imageId } = await uploadImage(hosts.api, { name: 'mover', kind: 'disk', path: GUESTS.disk })
  const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
  const vm = await context.createVm({ name: 'mover', hostId: alpha.id, memoryMiB: 128, disks, start: true })
  {
    using serial = await guestConsole(context, vm)
    await serial.command(`${writeEvery(5)} echo writes=$((1))`, /writes=1/, BUSY_MS)
  }
  const path = `/api/v1/vms/${vm.id}`
  let sharedPoolId: string | undefined

  const pair = {
    source: alpha,
    target: bravo,

    migrate: () =>
      hosts.api.post<{ taskId: string }>(`${path}/actions/migrate`, {
        hostId: pair.target.id,
        poolId: sharedPoolId ?? pair.target.poolId,
        live: true,
      }),

    /** Waits until only one host has the VM, owns it, and can migrate it again. That host becomes `source`. */
    async settled(): Promise<Side> {
      const owner = async () => {
        const { state } = await hosts.api.get<Vm>(path)
        if (state.taskId !== null || state.power !== 'running') return undefined
        const [here, there] = state.hostName === HOST_NAME ? [alpha, bravo] : [bravo, alpha]
        for (const { host } of [here, there]) if (await run(host, 'ls /run/limiquantix/migrate')) return undefined
        const [other] = (await hosts.api.get<VmMoveOptions>(`${path}/move-options`)).hosts
        const isIdle = (await hosts.list<Task>('tasks')).every(({ endedAt }) => endedAt !== null)
        return isIdle && other?.problem === null && (await there.state()) === '' ? here : undefined
      }
      pair.source = await until('the migration is settled', owner, often)
      pair.target = pair.source === alpha ? bravo : alpha
      return pair.source
    },

    /** Resolves with the log. */
    async expectToMigrate(): Promise<string> {
      const { target } = pair
      const { log } = await taskDone(hosts.api, await pair.migrate(), BUSY_MS)
      expect(await pair.settled()).toBe(target)
      return log.map(({ message }) => message).join('\n')
    },

    async expectNoLostWrite(): Promise<void> {
      using serial = await guestConsole(context, vm)
      const [, result, blocks] = await serial.command(COMPARE_SO_FAR, /(same|differs)=(-?\d+)\s/, BUSY_MS)
      expect([result, Number(blocks) > 0]).toEqual(['same', true])
    },

    /** The next migration moves the disk there. */
    async addSharedPool(): Promise<void> {
      const { source } = await hosts.startNfs()
      await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source }), BUSY_MS)
      const isShared = ({ state }: Pool) => state.hosts?.filter(({ status }) => status === 'online').length === 2
      sharedPoolId = (await until('both use it', async () => (await hosts.list<Pool>('pools')).find(isShared), often))
        .id
    },
  }
  return pair
}
export type Pair = Awaited<ReturnType<typeof startPair>>
