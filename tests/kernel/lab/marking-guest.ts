import { spawnSync } from 'node:child_process'
import { expect } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../../system/context.ts'
import { countOn, keepsCounting, startCountingGuest } from '../../system/counting-guest.ts'

const BLOCK = 64 * 1024
/** Behind the slots into which the guest counts. */
const FIRST_BLOCK = 80
const FIRST_LETTER = 'A'.charCodeAt(0)

/** Whether a file contains the first mark of a guest in plain text. */
export function hasMark(file: string): boolean {
  const { status, stderr } = spawnSync('grep', ['--quiet', '--fixed-strings', 'A'.repeat(512), file])
  expect(status, String(stderr)).toBeLessThan(2)
  return status === 0
}

/** A counting guest, whose QEMU also writes marks that are never overwritten: a lost one stays lost. */
export class MarkingGuest {
  readonly vm: Vm
  marks = 0

  private constructor(vm: Vm) {
    this.vm = vm
  }

  static async start(context: StageContext, name: string, poolId: string, hostId?: string): Promise<MarkingGuest> {
    const guest = new MarkingGuest(await startCountingGuest(context, name, { poolId, ticks: 9, hostId }))
    await guest.mark(context)
    return guest
  }

  private readonly range = (mark: number) => `-q -P ${FIRST_LETTER + mark} ${(FIRST_BLOCK + mark) * BLOCK} ${BLOCK}`

  /** `context` is that of the host on which it runs. */
  async mark(context: StageContext): Promise<void> {
    const device = `/machine/peripheral/ua-disk-${this.vm.config.disks[0]?.id}/virtio-backend`
    for (const command of [`write ${this.range(this.marks)}`, 'flush'])
      expect(await context.virsh(`qemu-monitor-command ${this.vm.id} --hmp 'qemu-io -d ${device} "${command}"'`)).toBe(
        '',
      )
    this.marks += 1
  }

  /** Expects that it runs and writes, and that its disks have all marks and a state that it was in. */
  async expectData(context: StageContext): Promise<void> {
    const { id, config } = this.vm
    const deadline = { deadlineMs: context.taskMs, everyMs: 2_000 }
    await until('it runs', async () => (await context.virsh(`domstate ${id}`)) === 'running', deadline)
    const written = await keepsCounting(context, this.vm)
    await context.virsh(`suspend ${id}`)
    const volumeIds = config.disks.map(({ volumeId }) => volumeId)
    expect(await until('its volumes are read', () => countOn(context, volumeIds), deadline)).toBeGreaterThanOrEqual(
      written,
    )
    const { state } = await context.api.get<Volume>(`/api/v1/volumes/${volumeIds[0]}`)
    const reads = Array.from({ length: this.marks }, (_, mark) => `-c 'read ${this.range(mark)}'`).join(' ')
    expect(await context.run(`qemu-io -r -U -n ${reads} -f ${state.format} ${state.files[0]}`)).toBe('')
    await context.virsh(`resume ${id}`)
  }
}
