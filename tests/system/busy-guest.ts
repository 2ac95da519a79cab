import { expect } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import type { VmMoveOptions } from '../../mgmt/src/vms/migration/migration.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from './context.ts'
import { guestConsole } from './guest-console.ts'
import type { Machine } from './machine.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon, type ThreeHosts } from './three-hosts.ts'

/** Two files in memory change places again and again, so one outdated page spoils both. */
const FILL = 'cd /tmp; for f in a b; do dd if=/dev/urandom of=$f bs=1M count=6; done 2>/dev/null'
const SWAP = [
  'cd /tmp; rm -f end ended; copy() { dd if=$1 of=$2 bs=1M conv=notrunc; }',
  '(until [ -e end ]; do copy a c; copy b a; copy c b; done; touch ended) >/dev/null 2>&1 & echo swaps=$((1))',
].join('; ')
const CHECKSUM = 'echo sum=$( (md5sum </tmp/a; md5sum </tmp/b) | sort | md5sum)'
const REST = 'touch /tmp/end; until [ -e /tmp/ended ]; do sleep 1; done'

/** The guest rewrites its 18 MiB faster than this. */
export const SLOW_MIB = 4

export interface Side {
  id: string
  name: string
  machine: Machine
}

/** A VM on shared storage between two hosts, whose guest can change its memory faster than a slow link carries it. */
export async function busyGuest(hosts: ThreeHosts, { source }: NfsExport) {
  const sideOf = async (name: string, machine: Machine) => ({ ...(await hosts.named<Host>('hosts', name)), machine })
  const [alpha, bravo] = [await sideOf(HOST_NAME, hosts.first), await sideOf(BRAVO.name, hosts.machineOf(BRAVO))]
  await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source }), BUSY_MS)
  const isShared = ({ state }: Pool) => state.hosts?.filter(({ status }) => status === 'online').length === 2
  const pool = await until('both use the pool', async () => (await hosts.list<Pool>('pools')).find(isShared), soon)
  const context = Object.assign(new StageContext(), { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
  const { id: imageId } = await uploadImage(hosts.api, { name: 'busy', kind: 'disk', path: GUESTS.disk })
  const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: pool.id }]
  const vm = await context.createVm({ name: 'busy', hostId: alpha.id, memoryMiB: 128, disks, start: true })
  const path = `/api/v1/vms/${vm.id}`

  const inGuest = async (command: string, expected: RegExp) => {
    using serial = await guestConsole(context, vm)
    return (await serial.command(`sh ${command}`, expected, BUSY_MS))[1]
  }
  const checksumAfter = (command: string) => inGuest(`${command}; ${CHECKSUM}`, /sum=([0-9a-f]{32})/)
  const on = async ({ machine }: Side, command: string) => (await machine.sh(command, BUSY_MS)).output.trim()
  const stateOn = (side: Side) => on(side, 'virsh -q domstate --reason busy 2>/dev/null')
  let checksum: string | undefined

  const guest = {
    id: vm.id,
    source: alpha as Side,
    target: bravo as Side,
    on,
    stateOn,

    async fill() {
      checksum = await checksumAfter(FILL)
    },
    work: () => inGuest(SWAP, /swaps=(1)/),
    /** Ends its work. */
    expectSameMemory: async () => expect(await checksumAfter(REST)).toBe(checksum),

    limit: (bandwidthMiBPerSecond: number) =>
      hosts.api.change('PATCH', '/api/v1/cluster/migration', { bandwidthMiBPerSecond }),
    migrate: (postCopy = true) =>
      hosts.api.post<{ taskId: string }>(`${path}/actions/migrate`, { hostId: guest.target.id, live: true, postCopy }),

    async untilLogged(pattern: RegExp) {
      const isLogged = async () =>
        (await hosts.list<Task>('tasks')).some(
          ({ endedAt, log }) => endedAt === null && log.some(({ message }) => pattern.test(message)),
        )
      await until(`a task logs ${pattern}`, isLogged, { ...soon, everyMs: 300 })
    },

    /** Leaves it in post-copy for about a minute, or until the limit is lifted. */
    async migrateUntilPostCopy(mibPerSecond = SLOW_MIB) {
      await guest.work()
      await guest.limit(mibPerSecond)
      const accepted = await guest.migrate()
      await guest.untilLogged(/Switching to post-copy/)
      await guest.limit(0.2)
      await until('it runs on the target', async () => (await stateOn(guest.target)) === 'running (post-copy)', soon)
      expect(await stateOn(guest.source)).toBe('paused (post-copy)')
      return accepted
    },

    /** Waits until one host has it, and nothing is left of the migration. That host becomes `source`. */
    async settled(): Promise<Side> {
      const owner = async () => {
        const { state } = await hosts.api.get<Vm>(path)
        if (state.taskId !== null || state.power !== 'running') return undefined
        const [here, there] = state.hostName === HOST_NAME ? [alpha, bravo] : [bravo, alpha]
        const left =
          'find /run/limiquantix/migrate /run/limiquantix/tunnels -mindepth 1 2>/dev/null; pgrep -f "d [t]unnel"'
        for (const side of [here, there]) if (await on(side, left)) return undefined
        const [other] = (await hosts.api.get<VmMoveOptions>(`${path}/move-options`)).hosts
        const isIdle = (await hosts.list<Task>('tasks')).every(({ endedAt }) => endedAt !== null)
        return isIdle && other?.problem === null && (await stateOn(there)) === '' ? here : undefined
      }
      guest.source = await until('the migration is settled', owner, soon)
      guest.target = guest.source === alpha ? bravo : alpha
      return guest.source
    },
  }
  await guest.fill()
  return guest
}
export type BusyGuest = Awaited<ReturnType<typeof busyGuest>>
