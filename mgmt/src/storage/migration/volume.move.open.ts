import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import type { StorageContext } from '../storage.context.ts'
import { noSpace, spareIn } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import { noteArrival } from './volume.arrival.ts'

/**
 * Moves volumes that a VM has open. Only QEMU can copy those: it writes each change to both places, until the guest is
 * paused for a moment and switched to the copy. The record names the new file before that begins, so that a later
 * service can determine which of the two the guest uses, whatever was interrupted.
 */
export interface OpenMoves {
  /** Whether the result of a move still has to be exchanged with the VM. */
  isUnfinished(record: StoredVolume): boolean
  copy(id: string, poolId: string, power: 'running' | 'paused', task: TaskContext): Promise<void>
  /**
   * To be called after a restart that interrupted the move: completes it when the VM has switched to the copy, or
   * cancels it.
   */
  resume(id: string, task: TaskContext): Promise<void>
}

export function createOpenMoves(context: StorageContext): OpenMoves {
  const { core, pools, records } = context
  const { volumes } = records

  /** Leaves only the name of the old files, or of those of an incomplete copy. */
  const settle = async (id: string) => {
    // Its VM may run on the other host with the copy.
    if (await context.usage().mayHaveLeft(id))
      throw new ApiError('unavailable', 'It is not known yet which host has its VM.')
    const { next } = (await volumes.require(id)).config.leftIn ?? {}
    const used = next === undefined ? [] : await context.usage().filesInUse(id)
    const present = used.find(({ path }) => path === next?.path)
    // A command that timed out may still be carried out: the guest would switch to files that are about to be deleted.
    if (present?.isCurrent === false) throw new ApiError('unavailable', 'The VM has not ended the copy yet.')
    if (present !== undefined) await noteArrival(context, id)
    await volumes.update(id, ({ config: { leftIn, ...config } }) => {
      const file = leftIn?.next ?? leftIn?.file
      return { config: leftIn ? { ...config, leftIn: { poolId: leftIn.poolId, ...(file && { file }) } } : config }
    })
  }

  const run = async (id: string, how: { growTo?: number | undefined; resume: boolean }, task: TaskContext) => {
    const { config } = await volumes.require(id)
    const to = config.leftIn?.next ?? pools.driverOf(config.poolId).currentFile({ id, config })
    const target = pools.driverOf(config.leftIn?.next ? config.leftIn.poolId : config.poolId)
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    const onMoved = () => noteArrival(context, id)
    const move = (signal: AbortSignal) =>
      context.usage().moveOpenVolume(id, { to, ...how, onMoved }, { signal, progress })
    try {
      await aboveReserve(() => target.space(), task.signal, move, { mayHang: true })
    } finally {
      // Without the hypervisor nothing is known: the next check completes it.
      await settle(id).catch(error => core.log.warn({ err: error, volume: id }, 'the end of a move is not known yet'))
    }
  }

  return {
    isUnfinished: ({ config: { leftIn } }) => leftIn?.next !== undefined || leftIn?.wasRunning !== undefined,

    async copy(id, poolId, power, task) {
      const before = await volumes.require(id)
      const [from, to] = [pools.driverOf(before.config.poolId), pools.driverOf(poolId)]
      const info = await from.volumeInfo(before)
      if (info === undefined)
        throw new ApiError('illegal_state', `The file ${from.currentFile(before).path} is missing.`)
      const { virtualSizeBytes, allocatedBytes } = info
      const { provisioning } = before.config
      const neededBytes =
        to.storesZeros || provisioning === 'thick' ? virtualSizeBytes : Math.min(allocatedBytes, virtualSizeBytes)
      const spareBytes = spareIn(await to.space())
      if (neededBytes > spareBytes)
        throw noSpace(neededBytes, spareBytes, 'Shut the VM down to move less, or choose another pool.')

      await to.createVolume(id, virtualSizeBytes, task.signal, provisioning)
      const next = await to.layers.settle({ id })
      const madeBytes = (await to.volumeInfo({ id, config: { file: next } }))?.virtualSizeBytes ?? virtualSizeBytes
      // LVM rounds up, and a copy has exactly the size of the original.
      const growTo = madeBytes > virtualSizeBytes ? await from.makeRoom(before, madeBytes) : undefined
      const leftIn = { poolId, next, wasRunning: power === 'running' }
      const sizeBytes = Math.max(before.config.sizeBytes, growTo ?? 0)
      await volumes.update(id, ({ config }) => ({ config: { ...config, sizeBytes, leftIn } }))
      task.log('The VM copies it while it runs')
      await run(id, { growTo, resume: power === 'running' }, task)
    },

    async resume(id, task) {
      const { config } = await volumes.require(id)
      const { path } = config.leftIn?.next ?? pools.driverOf(config.poolId).currentFile({ id, config })
      const isOn = context.usage().powerForMove(id) !== 'off'
      const goesOn = isOn && (await context.usage().filesInUse(id)).some(used => used.path === path)
      if (!goesOn) return await settle(id)
      task.log('The VM continues on the copy')
      await run(id, { resume: config.leftIn?.wasRunning === true }, task)
    },
  }
}
