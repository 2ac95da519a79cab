import { expect } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from './backup-requests.ts'
import type { StageContext } from './context.ts'

/**
 * A guest that is only a boot sector. It counts, and writes each number into the next of 128 slots, which alternate
 * between two disks and are 64 KiB apart. So the highest number tells what all other slots must have.
 */

const SLOTS = 128
const SLOT_BYTES = 64 * 1024

/** It waits `ticks` of 55 ms after each write, and hangs after an I/O error. */
function bootSector(ticks: number): Buffer {
  const code = [
    '31ff 8edf 31ed', // di = ds = bp = 0
    'b442 e82600', // scan: read slot di to 0x8000
    '3b2e0080 0f422e0080', // bp = the highest number so far
    '47 81ff8000 72eb 89ef', // after all slots, di = bp
    '47 893e0080 b80043 e80900', // count: write ++di to its slot
    `b9${ticks.toString(16).padStart(2, '0')}00 fb f4 e2fd ebec`, // halt for the ticks, and count again
    '89fa 80e201 80ca80', // access: the drive is 0x80 + di % 2…
    '89fb 83e37e 83c302 c1e306', // …and the sector ((di & 126) + 2) * 64
    'be007d 895c08 cd13 72fe c3', // call the BIOS with the request at 0x7d00
  ]
  const sector = Buffer.alloc(512)
  sector.write(code.join('').replaceAll(' ', ''), 'hex')
  // The request: one sector, at 0x8000.
  sector.write('100001000080', 0x100, 'hex')
  sector.writeUInt16BE(0x55aa, 510)
  return sector
}

export const runTask = (context: StageContext, path: string, body?: object) => {
  const requests = new BackupRequests(context)
  return requests.done(requests.post(path, body))
}

/** As arguments of qemu-img and qemu-io. */
export async function fileOf({ api }: StageContext, volumeId: string | undefined): Promise<string> {
  const { state } = await api.get<Volume>(`/api/v1/volumes/${volumeId}`)
  return `-f ${state.format} ${state.files[0]}`
}

export async function startCountingGuest(
  context: StageContext,
  name: string,
  { poolId = 'local', ticks = 2, sizeMiB = 8, hostId = undefined as string | undefined } = {},
): Promise<Vm> {
  const disks = []
  for (const letter of 'ab') {
    const { id } = await runTask(context, '/volumes', {
      name: `${name}-${letter}`,
      poolId,
      sizeBytes: sizeMiB * 2 ** 20,
    })
    disks.push({ volumeId: id, bus: 'virtio' as const })
  }
  const write = `qemu-io -c 'write -q -s /run/${name}.boot 0 512' ${await fileOf(context, disks[0]?.volumeId)}`
  await context.run(
    `echo ${bootSector(ticks).toString('base64')} | base64 -d >/run/${name}.boot && ${write}`,
    context.taskMs,
  )
  return await context.createVm({ name, memoryMiB: 64, disks, start: true, ...(hostId && { hostId }) })
}

/** The number that the guest is writing, or has written last. */
export const countOf = async (context: StageContext, vm: Vm): Promise<number> =>
  Number((await context.virsh(`qemu-monitor-command ${vm.id} --hmp 'xp /1hu 0x8000'`)).split(':')[1])

/** Waits for further writes, and returns a number that is on the disks. */
export async function keepsCounting(context: StageContext, vm: Vm): Promise<number> {
  const goal = (await countOf(context, vm)) + 5
  await until('the guest writes', async () => (await countOf(context, vm)) > goal, {
    deadlineMs: context.taskMs,
    everyMs: 500,
  })
  return goal
}

/** Expects that two volumes are in a state of the guest, and returns its number. */
export async function countOn(context: StageContext, volumeIds: string[]): Promise<number> {
  const slots: number[] = []
  for (const [disk, volumeId] of volumeIds.entries()) {
    const reads = `seq -f 'read -v %.0f 2' ${SLOT_BYTES} ${SLOT_BYTES} ${(SLOTS / 2) * SLOT_BYTES}`
    const dump = await context.run(
      `${reads} | qemu-io -r -U -n ${await fileOf(context, volumeId)} | grep -o '0000:  .. ..'`,
      context.taskMs,
    )
    for (const [at, [, low, high]] of [...dump.matchAll(/: +(\w\w) (\w\w)/g)].entries())
      slots[2 * at + disk] = Number(`0x${high}${low}`)
  }
  const count = Math.max(...slots)
  expect(slots).toEqual(
    Array.from({ length: SLOTS }, (_, slot) => Math.max(0, count - ((count - slot + SLOTS) % SLOTS))),
  )
  return count
}

export const stateOf = async ({ api }: StageContext, id: string) =>
  (await api.get<Replication>(`/api/v1/replications/${id}`)).state

/** The same for a replica, whose logs a test applies. */
export async function countOnReplica(target: StageContext, id: string): Promise<number> {
  const { taskId } = await new BackupRequests(target).post(`/standby-vms/${id}/actions/test`, {})
  const afterStart = async () => {
    const task = await target.api.get<Task>(`/api/v1/tasks/${taskId}`)
    return (task.endedAt !== null || task.log.some(({ message }) => message.startsWith('Starting'))) && task
  }
  expect((await until('the test has begun', afterStart, { deadlineMs: target.taskMs, everyMs: 1000 })).error).toBeNull()
  const { state } = await target.api.get<StandbyVm>(`/api/v1/standby-vms/${id}`)
  const count = await countOn(
    target,
    state.disks.map(({ volumeId }) => volumeId),
  )
  await runTask(target, `/standby-vms/${id}/actions/end-test`)
  return count
}
